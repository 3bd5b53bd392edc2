import type { Metrics } from '@konsul/runtime';
import { ignoredWatches } from '../../store/watch-set.js';
import type { AclPermissions } from '../access-rule.js';
import type { Answer, Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import type { AnswerMetadata } from '../envelope.js';
import { timed } from '../load/job.js';
import { type StateRead, type WaitingWorld, waitForFire } from '../local-read.js';
import type { ServerRole } from '../server-role.js';
import { type PartOptions, showAnswer } from '../show-answer.js';
import type { Content } from './cut-list.js';
import { SharedLists } from './shared-lists.js';
import { showList, type WholeReason } from './show-list.js';
import { noticeIfSlow } from './slow-answer.js';

/**
 * A list whose watch fires all the time, although its items stay the same, is looked at only at
 * multiples of this time. All of its callers then share that work.
 */
export const RECHECK_MS = 200;

export interface SharedReadsOptions {
  readonly parts: PartOptions;
  /** The bound of the lists in memory. */
  readonly bytesMax: number;
  /** The present rights of a caller. Throws if it may not make its request. */
  readonly judge: (call: Call) => AclPermissions;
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
  readonly content: Content;
  readonly atMs: number;

  constructor(index: number, content: Content, atMs: number) {
    this.index = index;
    this.content = content;
    this.atMs = atMs;
  }
}

/** A blocking query that may wait on. */
export interface Waiting {
  readonly untilMs: number;
  readonly last: Unchanged | undefined;
}

/** Answers the reads of endpoints whose lists are shared. */
export class SharedReads {
  readonly #role: ServerRole;
  readonly #world: WaitingWorld;
  readonly #options: SharedReadsOptions;
  readonly #lists: SharedLists;

  constructor(role: ServerRole, world: WaitingWorld, options: SharedReadsOptions) {
    this.#role = role;
    this.#world = world;
    this.#options = options;
    this.#lists = new SharedLists(role, world, options.parts, options.bytesMax);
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
    const share = (asked: Call = call): Promise<Answer | Unchanged> =>
      this.#share(endpoint, asked, metadata, waiting);
    if (sharing.isSelective?.(call.request) === true) {
      return noticeIfSlow(call, { clock: this.#world.clock, metadata }, share);
    }
    return this.#lists.isLong(call) ? share() : this.#show(endpoint, call, first, share);
  }

  /** Delays a query that was woken for nothing twice within a short time. */
  async pause(call: Call, { untilMs, last }: Waiting, { atMs }: Unchanged): Promise<void> {
    if (last === undefined || atMs - last.atMs > 2 * RECHECK_MS) return;
    const nextMs = Math.min(untilMs, (Math.floor(atMs / RECHECK_MS) + 1) * RECHECK_MS);
    const wait = { untilMs: nextMs, signal: call.signal, clock: this.#world.clock };
    await waitForFire({ onFire: () => () => {} }, wait);
  }

  /**
   * Its rights, index and items come from one state, which may be newer than that of the first read.
   * A watch on that read has then fired, if the difference matters.
   */
  async #share(
    endpoint: SharedEndpoint,
    call: Call,
    first: AnswerMetadata,
    waiting: Waiting | undefined,
  ): Promise<Answer | Unchanged> {
    const { judge, parts } = this.#options;
    const asked = { endpoint, call, may: judge(call) };
    if (!this.#lists.isKnown(asked)) await call.job?.admit();
    // The callers resume in one turn, since a change between two turns would begin another cut. So
    // nothing before `present` may walk the list.
    await this.#lists.outdatedCut(asked);
    const { state } = this.#role;
    const may = judge(call);
    const { index, value } = endpoint.read(state, call.request, ignoredWatches);
    const metadata = { ...first, index };
    const list = await this.#lists.present({ endpoint, call, may });
    if (list === undefined) {
      return await this.#stream(endpoint, call, { state, index, value, metadata, may }, 'size');
    }
    const { content } = list;
    const nowMs = this.#world.clock.nowMs();
    if (waiting !== undefined && nowMs < waiting.untilMs && !endpoint.sharing.reportsEachIndex) {
      const { minIndex } = call.options;
      const isKnown = content === waiting.last?.content || content.wasAt(minIndex);
      if (isKnown && index > (waiting.last?.index ?? minIndex)) {
        return new Unchanged(index, content, nowMs);
      }
    }
    content.noteAnswer(index);
    const onWhole = (reason: WholeReason): void => this.#countWhole(call, reason);
    return await timed(call, () => showList(call, { list, metadata, may, onWhole }, parts));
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
      const filter = endpoint.sharing.filtering?.compile(call.request);
      const found = { value, again, metadata, share, filter };
      return showAnswer(call, found, { may: may ?? judge(call), parts });
    });
  }

  /** A caller in this process needs no bytes, and one that fetches after a notice was counted. */
  #countWhole({ longAnswerUse, endpoint }: Call, reason: WholeReason): void {
    if (longAnswerUse === 'parts' || longAnswerUse === 'known-long') return;
    this.#options.metrics?.increment('rpc.lists.whole', 1, { op: endpoint.name, reason });
  }
}
