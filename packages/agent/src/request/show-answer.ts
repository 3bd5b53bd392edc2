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

/** The report of hidden items. */
type Mark = Pick<AnswerMetadata, 'isTrimmed' | 'isByRegion'>;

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
  const markOf = (part: unknown, { isTrimmed }: Visible<unknown>): Mark | undefined => {
    if (!isTrimmed) return undefined;
    const granted = may.withheld?.granted;
    const isByRegion = granted !== undefined && !endpoint.rule.show(part, granted).isTrimmed;
    if (isByRegion) return { isTrimmed, isByRegion };
    return isTold(may) ? { isTrimmed } : undefined;
  };
  const marked = (mark: Mark | undefined): AnswerMetadata =>
    mark === undefined ? metadata : { ...metadata, ...mark };
  if (!isList(value)) {
    const shown = show(value);
    return Answer.ofValue(endpoint, shown.value, marked(markOf(value, shown)));
  }
  const { turns, partWeightMax } = parts;
  const rest = new ListParts(value, partWeightMax);
  const first = rest.take();
  const shown = show(first);
  const firstMark = markOf(first, shown);
  if (rest.isDone) return Answer.ofValue(endpoint, shown.value, marked(firstMark));
  const laterMark = async (): Promise<Mark | undefined> => {
    if (!isTold(may) && may.withheld === undefined) return undefined;
    // Never search `value` itself unless it is an array: that would use up the answer.
    const copy = Array.isArray(value) ? value : again?.();
    if (!isList(copy)) return undefined;
    return await findMark(new ListParts(copy, partWeightMax), turns, (part) =>
      markOf(part, show(part)),
    );
  };
  const mark = firstMark ?? (await laterMark());
  const list = ownLongList({
    codec: endpoint.response,
    first,
    rest,
    show: (part) => show(part).value as readonly unknown[],
    turns,
  });
  return Answer.ofParts(endpoint, list, marked(mark));
}

/** Whether the caller may know that its token lacks the right on some items. */
function isTold({ bearer, withheld }: AclPermissions): boolean {
  return bearer === undefined ? withheld !== undefined : !bearer.isAnonymous;
}

async function findMark(
  list: ListParts,
  turns: Turns,
  markOf: (part: readonly unknown[]) => Mark | undefined,
): Promise<Mark | undefined> {
  for (;;) {
    const mark = markOf(list.take());
    if (mark !== undefined || list.isDone) return mark;
    await turns.next();
  }
}
