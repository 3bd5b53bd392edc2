import type { AclVerdict, Visible } from './access-rule.js';
import { Answer, type Call } from './call.js';
import type { AnswerMetadata } from './envelope.js';
import { isList, ListParts, ownLongList } from './long-answer.js';
import type { Turns } from './turns.js';

/** Decides how long answers are cut. */
export interface PartOptions {
  readonly turns: Turns;
  /** Largest weight of a part. */
  readonly partWeightMax: number;
}

/** The result of an endpoint, before anything is left out for the caller. */
export interface Found {
  readonly value: unknown;
  /**
   * Gives the same value again, since a list may only be readable once. Absent if nothing is ever
   * left out of it.
   */
  readonly again?: () => unknown;
  readonly metadata: AnswerMetadata;
}

/**
 * The answer with only those parts that the caller may see. Lists that are too large for this turn
 * of the event loop are sent in parts. The header that reports hidden items is sent first, so the
 * whole list is searched for such items beforehand.
 */
export async function showAnswer(
  call: Call,
  { value, again, metadata }: Found,
  { may, parts }: { readonly may: AclVerdict; readonly parts: PartOptions },
): Promise<Answer> {
  const { endpoint } = call;
  const show = (part: unknown): Visible<unknown> => endpoint.rule.show(part, may);
  const isTold = toldOf(call, may, show);
  const marked = (isTrimmed: boolean): AnswerMetadata =>
    isTrimmed ? { ...metadata, isTrimmed } : metadata;
  if (!isList(value)) {
    const shown = show(value);
    return Answer.ofValue(endpoint, shown.value, marked(isTold(shown, value)));
  }
  const { turns, partWeightMax } = parts;
  const rest = new ListParts(value, partWeightMax);
  const first = rest.take();
  const shown = show(first);
  const isTrimmed = isTold(shown, first);
  if (rest.isDone) return Answer.ofValue(endpoint, shown.value, marked(isTrimmed));
  const isMarked =
    isTrimmed ||
    (isNamed(may) &&
      again !== undefined &&
      (await isAnyPart(new ListParts(again() as Iterable<unknown>, partWeightMax), turns, (part) =>
        isTold(show(part), part),
      )));
  const list = ownLongList({
    codec: endpoint.response,
    first,
    rest,
    show: (part) => show(part).value as readonly unknown[],
    turns,
  });
  return Answer.ofParts(endpoint, list, marked(isMarked));
}

/**
 * Makes the test of whether to tell the caller that items were hidden from a part. The caller must
 * have sent a token, and its filter must match a hidden item. Without the second condition, filters
 * would reveal what the caller may not see.
 */
function toldOf(
  { endpoint, options }: Call,
  may: AclVerdict,
  show: (part: unknown) => Visible<unknown>,
): (shown: Visible<unknown>, part: unknown) => boolean {
  if (!isNamed(may)) return () => false;
  const { filter = '' } = options;
  const isNarrowed = endpoint.kind === 'read' && filter !== '' && endpoint.narrow !== undefined;
  if (!isNarrowed) return ({ isTrimmed }) => isTrimmed;
  return ({ isTrimmed }, part) => isTrimmed && show(endpoint.narrow?.(part, filter)).isTrimmed;
}

function isNamed({ bearer }: AclVerdict): boolean {
  return bearer !== undefined && !bearer.isAnonymous;
}

async function isAnyPart(
  list: ListParts,
  turns: Turns,
  test: (part: readonly unknown[]) => boolean,
): Promise<boolean> {
  for (;;) {
    if (test(list.take())) return true;
    if (list.isDone) return false;
    await turns.next();
  }
}
