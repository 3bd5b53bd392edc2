import { structuredPatch } from 'diff';

/** A line of a text, and whether a change removes, adds or keeps it. A gap stands for omitted lines. */
export interface ChangedLine {
  readonly kind: 'removed' | 'added' | 'same' | 'gap';
  readonly text: string;
}

/** Unchanged lines that are shown before and after a change. */
const CONTEXT_COUNT = 2;
/** The cost of a comparison grows with the square of the changed lines, and an editor makes one at each keystroke. */
const CHANGED_COUNT_MAX = 1000;

const KINDS: Readonly<Record<string, ChangedLine['kind']>> = { '-': 'removed', '+': 'added' };

/** The lines that differ between two texts, with some lines around them. */
export function differenceOf(before: string, after: string): readonly ChangedLine[] {
  const patch = structuredPatch('', '', withEnd(before), withEnd(after), '', '', {
    context: CONTEXT_COUNT,
    maxEditLength: CHANGED_COUNT_MAX,
  });
  if (patch === undefined) {
    return [
      { kind: 'gap', text: 'Too many lines differ, so both values are shown whole.' },
      ...wholeAs('removed', before),
      ...wholeAs('added', after),
    ];
  }
  return patch.hunks.flatMap(({ lines }, at): ChangedLine[] => [
    ...(at === 0 ? [] : [{ kind: 'gap', text: '…' } as const]),
    ...lines.map((line) => ({ kind: KINDS[line.charAt(0)] ?? 'same', text: line.slice(1) })),
  ]);
}

/** A patch would have a remark in place of a missing line end. */
function withEnd(text: string): string {
  return text === '' ? '' : `${text}\n`;
}

function wholeAs(kind: ChangedLine['kind'], text: string): readonly ChangedLine[] {
  return text === '' ? [] : text.split('\n').map((line) => ({ kind, text: line }));
}
