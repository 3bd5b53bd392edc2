import type { CancelSignal } from '@konsul/runtime';
import type { AccessRule, AclPermissions, Visible } from './access-rule.js';
import { Answer, type Call } from './call.js';
import type { AnswerMetadata } from './envelope.js';
import { cancelled } from './local-read.js';
import { isList, ListParts, ownLongList } from './long-answer.js';
import type { TurnSource } from './turns.js';

/** Options for splitting a long answer into parts. */
export interface PartOptions {
  readonly turns: TurnSource;
  /** Maximum weight (approximate size in bytes) of one part. */
  readonly partWeightMax: number;
}

/** The options for the work of one call, which takes its turns from the call's job. */
export function partOptionsOf({ job }: Call, options: PartOptions): PartOptions {
  return job === undefined ? options : { turns: job, partWeightMax: options.partWeightMax };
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
  /** Gives the answer instead, if the value turns out to be a long list. */
  readonly share?: (() => Promise<Answer>) | undefined;
}

/** The report of hidden items. */
export type Mark = Pick<AnswerMetadata, 'isTrimmed' | 'isByRegion'>;

/**
 * Builds the answer, with only those items that the caller may see. A list that is too large for
 * one turn of the event loop is sent in parts. The header that reports hidden items precedes the
 * first part, so the whole list is searched for hidden items beforehand.
 */
export async function showAnswer(
  call: Call,
  { value, again, metadata, share }: Found,
  { may, parts }: { readonly may: AclPermissions; readonly parts: PartOptions },
): Promise<Answer> {
  const { endpoint } = call;
  const show = (part: unknown): Visible<unknown> => endpoint.rule.show(part, may);
  const markIn = (part: unknown, { isTrimmed }: Visible<unknown>): Mark | undefined =>
    isTrimmed ? markOf(endpoint.rule, part, may) : undefined;
  const marked = (mark: Mark | undefined): AnswerMetadata =>
    mark === undefined ? metadata : { ...metadata, ...mark };
  if (!isList(value)) {
    const shown = show(value);
    return Answer.ofValue(endpoint, shown.value, marked(markIn(value, shown)));
  }
  const { turns, partWeightMax } = partOptionsOf(call, parts);
  const rest = new ListParts(value, partWeightMax);
  const first = rest.take();
  if (!rest.isDone && share !== undefined) return await share();
  const shown = show(first);
  const firstMark = markIn(first, shown);
  if (rest.isDone) return Answer.ofValue(endpoint, shown.value, marked(firstMark));
  const laterMark = async (): Promise<Mark | undefined> => {
    if (!isTold(may) && may.withheld === undefined) return undefined;
    // Never search `value` itself unless it is an array: that would use up the answer.
    const copy = Array.isArray(value) ? value : again?.();
    if (!isList(copy)) return undefined;
    return await findMark(new ListParts(copy, partWeightMax), turns, call.signal, (part) =>
      markIn(part, show(part)),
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

/**
 * The report for a value of which the rule hides something. It ignores the caller's `?filter=`: if
 * only hidden items that match were reported, a caller could find out their contents by trying filters.
 */
export function markOf(
  rule: AccessRule<unknown, unknown>,
  value: unknown,
  may: AclPermissions,
): Mark | undefined {
  const granted = may.withheld?.granted;
  const isByRegion = granted !== undefined && !rule.show(value, granted).isTrimmed;
  if (isByRegion) return { isTrimmed: true, isByRegion };
  return isTold(may) ? { isTrimmed: true } : undefined;
}

/** Whether the caller may know that its token lacks the right on some items. */
function isTold({ bearer, withheld }: AclPermissions): boolean {
  return bearer === undefined ? withheld !== undefined : !bearer.isAnonymous;
}

async function findMark(
  list: ListParts,
  turns: TurnSource,
  signal: CancelSignal | undefined,
  markIn: (part: readonly unknown[]) => Mark | undefined,
): Promise<Mark | undefined> {
  for (;;) {
    const mark = markIn(list.take());
    if (mark !== undefined || list.isDone) return mark;
    await turns.next();
    if (signal?.aborted === true) throw cancelled();
  }
}
