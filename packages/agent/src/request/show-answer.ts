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
  // Ignore the caller's `?filter=` here. If only hidden items that match it counted, a caller could
  // find out their contents by trying filters.
  const isTold = ({ isTrimmed }: Visible<unknown>): boolean => isTrimmed && isNamed(may);
  const marked = (isTrimmed: boolean): AnswerMetadata =>
    isTrimmed ? { ...metadata, isTrimmed } : metadata;
  if (!isList(value)) {
    const shown = show(value);
    return Answer.ofValue(endpoint, shown.value, marked(isTold(shown)));
  }
  const { turns, partWeightMax } = parts;
  const rest = new ListParts(value, partWeightMax);
  const first = rest.take();
  const shown = show(first);
  const isTrimmed = isTold(shown);
  if (rest.isDone) return Answer.ofValue(endpoint, shown.value, marked(isTrimmed));
  const isMarked =
    isTrimmed ||
    (isNamed(may) &&
      again !== undefined &&
      (await isAnyPart(new ListParts(again() as Iterable<unknown>, partWeightMax), turns, (part) =>
        isTold(show(part)),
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
