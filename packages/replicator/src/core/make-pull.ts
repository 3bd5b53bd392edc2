import type { CommittedData } from './answer-pull.js';
import { claimOf } from './claim.js';
import { syncedVersionOf } from './history.js';
import type { ItemIndex } from './item-index.js';
import type { PullQuery } from './messages.js';
import type { SentPull } from './read-answer.js';
import { type CatchUp, seenBy } from './role-state.js';
import type { Version } from './version.js';

/**
 * The most buckets that one request may list. That many bucket numbers still make a small request,
 * while their items usually fill several answers.
 */
const BUCKETS_PER_PULL = 4_096;
/** A request lists no further buckets once it has this many item digests, which take 64 KiB. */
const KEYS_PER_PULL = 8_192;

/** The inputs of `makePull`, other than the datacenter's committed data. */
export interface PullStep {
  readonly number: number;
  readonly waitMs: number;
  /**
   * The progress of an unfinished comparison. If undefined, the request asks for the changes since
   * the last complete version.
   */
  readonly progress: CatchUp | undefined;
  /** Whether to compare all data, beginning with the digests. */
  readonly mustCompare: boolean;
  /**
   * Whether the source may be unable to list the changes since our position. The request then also
   * carries digests, which saves a second request for a comparison.
   */
  readonly isDoubtful: boolean;
  /**
   * Set when a future primary merges another datacenter's data: the versions that the source has
   * reported, and the source's revision when it sent the first part.
   */
  readonly merge:
    | { readonly seen: readonly Version[]; readonly revision: number | undefined }
    | undefined;
}

/**
 * Builds the next request for the data that this datacenter lacks. Returns undefined if it belongs
 * to no federation.
 */
export function makePull(data: CommittedData, step: PullStep): SentPull | undefined {
  const { state, index } = data;
  const { record, line } = state;
  if (record === undefined) return undefined;
  const { progress, merge } = step;
  const position = progress?.position ?? (merge === undefined ? syncedVersionOf(line) : undefined);
  const isComparing = step.mustCompare || position === undefined;
  const query: PullQuery = isComparing
    ? { type: 'digests', nodes: index.nodeDigests() }
    : queryFor(index, step);
  return {
    pull: {
      type: 'pull',
      federation: record.id,
      claim: claimOf(record),
      number: step.number,
      isRecovery: merge !== undefined,
      position,
      by: progress?.by,
      last: line.at(-1),
      seen: merge?.seen ?? seenBy(state),
      revision: merge?.revision,
      wish: query,
      waitMs: step.waitMs,
      ...(state.voter && { voterId: state.voter.id }),
    },
    todo: progress?.todo ?? [],
  };
}

function queryFor(index: ItemIndex, { progress, isDoubtful }: PullStep): PullQuery {
  if (progress === undefined || progress.todo.length === 0) {
    return { type: 'changes', nodes: isDoubtful ? index.nodeDigests() : undefined };
  }
  const { todo, after } = progress;
  const buckets: number[] = [];
  for (let keyCount = 0; keyCount < KEYS_PER_PULL && buckets.length < BUCKETS_PER_PULL;) {
    const bucket = todo[buckets.length];
    if (bucket === undefined) break;
    keyCount += index.liveKeys(bucket).length;
    buckets.push(bucket);
  }
  const isLast = buckets.length === todo.length;
  return { type: 'buckets', buckets, after, known: index.itemDigests(buckets), isLast };
}
