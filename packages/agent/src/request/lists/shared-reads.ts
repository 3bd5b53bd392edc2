import { type Cancel, type Metrics, turnsOf } from '@konsul/runtime/internal';
import { filteredOut, filterMap } from '../../store/filtered.js';
import type { State } from '../../store/state.js';
import { ignoredWatches } from '../../store/watch-set.js';
import type { AclPermissions } from '../access-rule.js';
import type { Answer } from '../answer.js';
import type { Authorizer } from '../authorizer.js';
import type { Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import type { AnswerMetadata } from '../envelope.js';
import { timed } from '../load/job.js';
import { type StateRead, type WaitingWorld, waitForFire } from '../local-read.js';
import { ListParts } from '../long-answer.js';
import type { ServerRole } from '../server-role.js';
import { type Found, type PartOptions, showAnswer } from '../show-answer.js';
import type { ChunkedList, ContentId } from './chunked-list.js';
import { GivenAnswers } from './given-answers.js';
import { SharedLists } from './shared-lists.js';
import { Hidden, type ListSumming } from './sharing.js';
import { showList, type WholeReason } from './show-list.js';
import { noticeIfSlow } from './slow-answer.js';

/**
 * A query that was woken for nothing looks at its list again only at the next multiple of this time.
 * So a table that changes all the time costs little, and all callers share that work.
 */
export const RECHECK_MS = 200;

export interface SharedReadsOptions {
  readonly parts: PartOptions;
  /** The bound of the lists in memory. */
  readonly bytesMax: number;
  /** The present rights of a caller. Throws if it may not make its request. */
  readonly judge: (call: Call) => AclPermissions;
  readonly authorizer: Authorizer;
  readonly metrics?: Metrics | undefined;
}

/** The first read of a call. */
export interface FirstRead extends StateRead<unknown> {
  readonly metadata: AnswerMetadata;
  /** The caller's rights in that state, if they are known. */
  readonly may: AclPermissions | undefined;
}

/** A blocking query that waits on, since its caller has the present items already. */
export class Unchanged {
  readonly index: number;
  readonly contentId: ContentId;
  /** The end of the wait from here on. */
  readonly untilMs: number;

  constructor({ index, contentId }: Omit<Unchanged, 'untilMs'>, untilMs: number) {
    this.index = index;
    this.contentId = contentId;
    this.untilMs = untilMs;
  }
}

/** A blocking query that may wait on: at first only its end, and later what it has last seen. */
export type Waiting = Pick<Unchanged, 'untilMs'> & Partial<Unchanged>;

/** Answers the reads of endpoints whose lists are shared. */
export class SharedReads {
  readonly #role: ServerRole;
  readonly #world: WaitingWorld;
  readonly #options: SharedReadsOptions;
  readonly #lists: SharedLists;
  readonly #given = new GivenAnswers();

  constructor(role: ServerRole, world: WaitingWorld, options: SharedReadsOptions) {
    this.#role = role;
    this.#world = world;
    this.#options = options;
    this.#lists = new SharedLists(role, world.clock, options.parts, options.bytesMax);
  }

  /** Answers a short list from the first read, and any other from the shared lists. */
  answer(
    endpoint: SharedEndpoint,
    call: Call,
    first: FirstRead,
    waiting?: Waiting,
  ): Promise<Answer | Unchanged> {
    const { sharing } = endpoint;
    if (sharing.isUnwatched?.(call.request) === true) {
      return this.#stream(endpoint, call, first, 'order');
    }
    const { metadata } = first;
    const isSelective = sharing.isSelective?.(call.request) === true;
    const share = (isShort = false): Promise<Answer | Unchanged> => {
      if (!isSelective) return this.#share(endpoint, call, { metadata });
      return noticeIfSlow(call, { clock: this.#world.clock, metadata }, (slow) =>
        this.#share(endpoint, slow, { metadata, isShort, waiting }),
      );
    };
    // A short list is worth sharing only if later queries will be compared with it.
    const isFollowed = waiting !== undefined || call.onValidator || call.options.subscriber;
    if (sharing.summing || (isSelective && isFollowed)) {
      return share(this.#isShort(endpoint, call, first));
    }
    return this.#lists.isLong(call) ? share() : this.#show(endpoint, call, first, share);
  }

  /** Delays a query that was woken for nothing. `wait` may reject, as for any blocking query. */
  async pause(
    call: Call,
    { untilMs }: Unchanged,
    wait: typeof waitForFire = waitForFire,
  ): Promise<void> {
    const { clock } = this.#world;
    const nextMs = (Math.floor(clock.nowMs() / RECHECK_MS) + 1) * RECHECK_MS;
    const onFire = (wake: () => void): Cancel => clock.schedule(nextMs, wake);
    await wait({ onFire }, { untilMs, signal: call.signal, clock });
    await turnsOf(clock).admit();
  }

  /** A short list does not wait in the queue of long answers. */
  #isShort({ sharing }: SharedEndpoint, call: Call, { state, value }: FirstRead): boolean {
    if (sharing.summing !== undefined) return sharing.summing.isShort(state);
    if (this.#lists.isLong(call)) return false;
    const parts = new ListParts(value as Iterable<unknown>, this.#options.parts.partWeightMax);
    parts.take();
    return parts.isDone;
  }

  /**
   * Its rights, index and items come from one state, which may be newer than that of the first read.
   * A watch on that read has then fired, if the difference matters.
   */
  async #share(
    endpoint: SharedEndpoint,
    call: Call,
    first: {
      readonly metadata: AnswerMetadata;
      readonly isShort?: boolean;
      readonly waiting?: Waiting | undefined;
    },
  ): Promise<Answer | Unchanged> {
    const { judge, parts } = this.#options;
    const asked = { endpoint, call, may: judge(call) };
    // All work for a group takes the group's turns, so that it counts against its share.
    if (call.job?.isOfGroup === true) await call.job.next();
    else if (first.isShort !== true && !this.#lists.isKnown(asked)) await call.job?.admit();
    // The callers resume in one turn, since a change between two turns would begin another build. So
    // nothing before `present` may walk the list.
    await this.#lists.outdatedBuild(asked);
    const { state } = this.#role;
    const may = judge(call);
    const { index, value } = endpoint.read(state, call.request, ignoredWatches);
    const metadata = { ...first.metadata, index };
    const list = await this.#lists.present({ endpoint, call, may, isQuickToRead: first.isShort });
    if (list === undefined) {
      return await this.#stream(endpoint, call, { state, index, value, metadata, may }, 'size');
    }
    const { contentId } = list;
    const { waiting } = first;
    const { minIndex } = call.options;
    const nowMs = this.#world.clock.nowMs();
    if (waiting !== undefined && nowMs < waiting.untilMs && index > (waiting.index ?? minIndex)) {
      const isKnown = contentId === waiting.contentId || this.#isHeld(call, may, list);
      const delayMs = endpoint.sharing.indexDelayMsMax?.(call.request) ?? Infinity;
      if (isKnown)
        return new Unchanged({ contentId, index }, Math.min(waiting.untilMs, nowMs + delayMs));
    }
    if (endpoint.sharing.isSelective?.(call.request) === true) {
      this.#given.add(call, may, { list, index });
    }
    const onWhole = (reason: WholeReason): void => this.#countWhole(call, reason);
    return await timed(call, () => showList(call, { list, metadata, may, onWhole }, parts));
  }

  /**
   * Whether the caller is known to have got this list with the index that it waits on. If its rights
   * have changed since, it may hold another one from a read that was not remembered.
   */
  #isHeld(call: Call, may: AclPermissions, list: ChunkedList): boolean {
    const { token, minIndex: index } = call.options;
    if (!this.#given.has(call, may, { list, index })) return false;
    return (this.#options.authorizer.rightsIndexOf?.(token) ?? 0) <= index;
  }

  async #stream(
    endpoint: SharedEndpoint,
    call: Call,
    read: FirstRead,
    reason: WholeReason,
  ): Promise<Answer> {
    const answer = await this.#show<never>(endpoint, call, read);
    if (answer.long !== undefined) this.#countWhole(call, reason);
    return answer;
  }

  #show<Shared>(
    endpoint: SharedEndpoint,
    call: Call,
    { state, value, metadata, may }: FirstRead,
    share?: () => Promise<Shared>,
  ): Promise<Answer | Shared> {
    const { judge, parts } = this.#options;
    const again = (): unknown => endpoint.read(state, call.request, ignoredWatches).value;
    return timed(call, () => {
      const rights = may ?? judge(call);
      const { summing } = endpoint.sharing;
      if (summing !== undefined) {
        const found = { metadata, ...readSums(summing, state, call, rights) };
        return showAnswer<Shared>(call, found, { may: rights, parts });
      }
      // The route of a caller in this process applies the filter in any case. With `share`, only a
      // short list is answered here.
      const isOwn = share !== undefined && call.longAnswerUse === 'parts';
      const filter = isOwn ? undefined : endpoint.sharing.filtering?.compile(call.request);
      const found = { value, again, metadata, share, filter };
      return showAnswer(call, found, { may: rights, parts });
    });
  }

  /** A caller in this process needs no bytes, and one that fetches after a notice was counted. */
  #countWhole({ longAnswerUse, endpoint }: Call, reason: WholeReason): void {
    if (longAnswerUse === 'parts' || longAnswerUse === 'known-long') return;
    this.#options.metrics?.increment('rpc.lists.whole', 1, { op: endpoint.name, reason });
  }
}

/**
 * Reads a list of sums for one answer. The endpoint's `read` would apply the request's filter to rows
 * that the caller may not see. The report of those precedes the items, so it goes by the rights alone.
 */
function readSums(
  summing: ListSumming<unknown, unknown>,
  state: State,
  { request }: Call,
  may: AclPermissions,
): Pick<Found, 'value' | 'hidden'> {
  const items = summing.readAs(state, request, may, { results: new WeakMap(), bytes: 0 });
  const readsAll = (rights: AclPermissions): boolean =>
    summing.demands.every((demand) => rights(demand));
  return {
    value: filterMap(items, (item) => (item instanceof Hidden ? filteredOut : item)),
    hidden: readsAll(may) ? undefined : Hidden.from(may, readsAll),
  };
}
