import type { AclPermissions, Visible } from './access-rule.js';
import { Answer, type Call } from './call.js';
import type { AnswerMetadata } from './envelope.js';
import { isList, ListParts, ownLongList } from './long-answer.js';
import type { Turns } from './turns.js';

/** Options for splitting a long answer into parts. */
export interface PartOptions {
  readonly turns: Turns;
  /** Maximum weight (approximate size in bytes) of one part. */
  readonly partWeightMax: number;
}

/** The result of an endpoint, before the items that the caller may not see are removed. */
export interface Found {
  readonly value: unknown;
  /**
   * Produces the value a second time, since an iterator can only be read once. Without it, only
   * the first part of an iterator is searched for hidden items.
   */
  readonly again?: () => unknown;
  readonly metadata: AnswerMetadata;
}

/**
 * Builds the answer, with only those items that the caller may see. A list that is too large for
 * one turn of the event loop is sent in parts. The header that reports hidden items precedes the
 * first part, so the whole list is searched for hidden items beforehand.
 */
export async function showAnswer(
  call: Call,
  { value, again, metadata }: Found,
  { may, parts }: { readonly may: AclPermissions; readonly parts: PartOptions },
): Promise<Answer> {
  const { endpoint } = call;
  const show = (part: unknown): Visible<unknown> => endpoint.rule.show(part, may);
  // Report hidden items without regard to the caller's `?filter=`. If only hidden items that match
  // the filter were reported, a caller could find out their contents by trying filters.
  const isReported = ({ isTrimmed }: Visible<unknown>): boolean => isTrimmed && isTold(may);
  const marked = (isTrimmed: boolean): AnswerMetadata =>
    isTrimmed ? { ...metadata, isTrimmed } : metadata;
  if (!isList(value)) {
    const shown = show(value);
    return Answer.ofValue(endpoint, shown.value, marked(isReported(shown)));
  }
  const { turns, partWeightMax } = parts;
  const rest = new ListParts(value, partWeightMax);
  const first = rest.take();
  const shown = show(first);
  const isTrimmed = isReported(shown);
  if (rest.isDone) return Answer.ofValue(endpoint, shown.value, marked(isTrimmed));
  const hidesAny = async (): Promise<boolean> => {
    // Never search `value` itself unless it is an array: that would use up the answer.
    const copy = Array.isArray(value) ? value : again?.();
    if (!isList(copy)) return false;
    return await isAnyPart(new ListParts(copy, partWeightMax), turns, (part) =>
      isReported(show(part)),
    );
  };
  const isMarked = isTrimmed || (isTold(may) && (await hidesAny()));
  const list = ownLongList({
    codec: endpoint.response,
    first,
    rest,
    show: (part) => show(part).value as readonly unknown[],
    turns,
  });
  return Answer.ofParts(endpoint, list, marked(isMarked));
}

/** Whether the caller may know that items are hidden. Without tokens, only regions hide any. */
function isTold({ bearer, withheld }: AclPermissions): boolean {
  return bearer === undefined ? withheld !== undefined : !bearer.isAnonymous;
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
