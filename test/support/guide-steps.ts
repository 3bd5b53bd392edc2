import { basename } from 'node:path';

/** A step of a guide: a file to save, commands to type, the expected output, or Ctrl-C. */
export type Step =
  | { readonly type: 'file'; readonly name: string; readonly text: string }
  | { readonly type: 'type' | 'terminal' | 'output'; readonly text: string }
  | { readonly type: 'interrupt' };

const STEP =
  /<!-- (examples\/guides\/\S+) -->\n```\w+\n([\s\S]*?)```|```(sh|text)\n([\s\S]*?)```|^.*\bCtrl-C\b.*$/gm;

/** The steps of a guide, in order. Commands after "in a terminal of its own" keep running. */
export function stepsOf(page: string): Step[] {
  const steps: Step[] = [];
  let end = 0;
  for (const match of page.matchAll(STEP)) {
    const before = page.slice(end, match.index);
    end = match.index + match[0].length;
    const [, path, file = '', kind, text = ''] = match;
    if (path !== undefined) steps.push({ type: 'file', name: basename(path), text: file });
    else if (kind === 'text') steps.push({ type: 'output', text });
    else if (kind === undefined) steps.push({ type: 'interrupt' });
    else steps.push({ type: /terminal of its own/.test(before) ? 'terminal' : 'type', text });
  }
  return steps;
}

/** Whether an output has all the lines that a guide shows. */
export function hasLines(text: string, wanted: readonly string[]): boolean {
  const lines = text.split('\n').map((line) => line.trimEnd());
  return wanted.every((line) => lines.includes(line.trimEnd()));
}
