import { ignoredWatches } from '../store/watch-set.js';
import type { AclPermissions } from './access-rule.js';
import type { Answer } from './answer.js';
import { isTimelyLeader } from './answering-server.js';
import type { Authorizer } from './authorizer.js';
import type { AnswerTracker } from './cache/answer-tracker.js';
import { Audiences, seesAll } from './cache/audiences.js';
import type { CacheValidator } from './cache/cache-validator.js';
import { EncodedAnswers } from './cache/encoded-answers.js';
import { type ReadWatch, readWatched, type WatchedRead } from './cache/watched-read.js';
import { type Call, isKeepable } from './call.js';
import { isShared, type ReadEndpoint } from './endpoint.js';
import type { AnswerMetadata } from './envelope.js';
import {
  type FirstRead,
  SharedReads,
  type SharedReadsOptions,
  Unchanged,
  type Waiting,
} from './lists/shared-reads.js';
import { timed } from './load/job.js';
import { readLocally, readPresent, type WaitingWorld, waitForFire } from './local-read.js';
import type { ServerRole } from './server-role.js';
import { showAnswer } from './show-answer.js';
import { jitteredWaitMs } from './wait-time.js';

/** The bound of the tenants' lists, as a share of that of all other lists. */
const TENANT_LISTS_SHARE = 1 / 4;

const NEVER_FIRES = { onFire: () => () => undefined };

const ignoreRights = (): number => Infinity;

type ReadToCache = WatchedRead & { readonly tracking?: Partial<AnswerMetadata> };

/** The time for which a blocking query has waited before its last read. */
interface Hold {
  readonly sinceMs: number;
  heldMs: number;
}

export interface StateReadsOptions extends SharedReadsOptions {
  readonly tracker: AnswerTracker;
  readonly validatorOf: (call: Call, watch: ReadWatch) => CacheValidator;
  /** How a call waits for a change, if not by `waitForFire`. */
  readonly waitOf: (call: Call) => typeof waitForFire | undefined;
  readonly metadataOf: (call: Call, index: number) => AnswerMetadata;
}

/** Answers reads from this server's state, at once or after a change. */
export class StateReads {
  readonly #role: ServerRole;
  readonly #world: WaitingWorld;
  readonly #options: StateReadsOptions;
  readonly #lists: SharedReads;
  /** Apart from the others, so that a tenant's filters push none of those out of the cache. */
  readonly #tenantLists: SharedReads;
  readonly #audiences: Audiences;
  readonly #encoded = new EncodedAnswers();

  constructor(role: ServerRole, world: WaitingWorld, options: StateReadsOptions) {
    this.#role = role;
    this.#world = world;
    this.#options = options;
    this.#lists = new SharedReads(role, world, options);
    const bytesMax = options.bytesMax * TENANT_LISTS_SHARE;
    this.#tenantLists = new SharedReads(role, world, { ...options, bytesMax });
    this.#audiences = new Audiences({
      judge: options.judge,
      watchRights: options.authorizer.watchRights ?? ignoreRights,
      createWatchSet: () => role.createWatchSet('cache'),
      clock: world.clock,
    });
  }

  /** A read that does not block is one synchronous step, so that the scheduler sees its time. */
  async answer(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    judged: AclPermissions | undefined,
  ): Promise<Answer> {
    if (call.options.minIndex > 0) return await this.#readBlocking(endpoint, call);
    const isForAll = call.mayShare && judged !== undefined && seesAll(call, judged);
    const { watchRights } = this.#options.authorizer;
    const cached =
      watchRights && this.#readToCache(endpoint, call, isForAll ? ignoreRights : watchRights);
    const read = cached ?? readPresent(endpoint, call.request, this.#role.state);
    const metadata = Object.assign(this.#options.metadataOf(call, read.index), cached?.tracking);
    const { index, value, state } = read;
    const first = { index, value, state, metadata, may: judged };
    if (isForAll && cached !== undefined)
      return await this.#showToAll(endpoint, call, first, cached.watch);
    const show = (): Promise<Answer> => this.#show(endpoint, call, first) as Promise<Answer>;
    // The shared lists must see each selective read, to know which items its caller has got.
    const isReusable =
      call.origin !== 'here' &&
      judged !== undefined &&
      seesAll(call, judged) &&
      endpoint.sharing?.isSelective?.(call.request) !== true;
    return await (isReusable ? this.#encoded.answer(call, first, show) : show());
  }

  /**
   * A long list is put together in later turns, with the permissions that its caller has by then. If
   * those have changed, it may lack items, so it gets no audience and counts as changed.
   */
  async #showToAll(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    first: FirstRead,
    watch: ReadWatch,
  ): Promise<Answer> {
    const audience = this.#audiences.of(call);
    let isWhole = true;
    const stopWatching = audience.watch(call.options.token, () => {
      isWhole = false;
    });
    try {
      const answer = (await this.#show(endpoint, call, first)) as Answer;
      if (isWhole) answer.audience = audience;
      else watch.release();
      return answer;
    } catch (error) {
      watch.release();
      throw error;
    } finally {
      stopWatching();
    }
  }

  #listsOf({ options }: Call): SharedReads {
    return options.tenant === undefined ? this.#lists : this.#tenantLists;
  }

  async #readBlocking(endpoint: ReadEndpoint<unknown, unknown>, call: Call): Promise<Answer> {
    const { clock, rng } = this.#world;
    const untilMs = clock.nowMs() + jitteredWaitMs(call.options.waitMs, rng);
    const hold =
      call.options.isJoinable === true ? { sinceMs: clock.nowMs(), heldMs: 0 } : undefined;
    for (let waiting: Waiting = { untilMs }; ;) {
      const result = await this.#awaitIndex(endpoint, call, waiting, hold);
      if (!(result instanceof Unchanged)) return result;
      await this.#listsOf(call).pause(call, result, this.#options.waitOf(call));
      waiting = result;
    }
  }

  /** Apart from `#readBlocking`, so that a query keeps no former state in memory while it waits on. */
  async #awaitIndex(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    waiting: Waiting,
    hold: Hold | undefined,
  ): Promise<Answer | Unchanged> {
    const read = await readLocally(endpoint, call.request, {
      role: this.#role,
      world: this.#world,
      group: call.options.tenant,
      wait: hold === undefined ? this.#options.waitOf(call) : this.#joinableWait(call, hold),
      minIndex: waiting.index ?? call.options.minIndex,
      isOwnIndex: waiting.index !== undefined,
      untilMs: waiting.untilMs,
      signal: call.signal,
      // Check the rights again: the token may have expired or been deleted while the caller waited.
      onWake: () => void this.#options.judge(call),
    });
    const first = { metadata: this.#options.metadataOf(call, read.index), may: undefined, ...read };
    if (hold !== undefined) Object.assign(first.metadata, { heldMs: hold.heldMs });
    return await this.#show(endpoint, call, first, waiting);
  }

  /**
   * Callers have joined such a query since its arrival, and must see the writes before theirs. So a
   * follower shows again that its state is current, as it does when a default read's time is up.
   */
  #joinableWait(call: Call, hold: Hold): typeof waitForFire {
    const defaultWait = this.#options.waitOf(call);
    return async (watch, options) => {
      const isFired = await (defaultWait ?? waitForFire)(watch, options);
      const untilMs = Math.min(options.untilMs, options.clock.nowMs());
      if (isFired && !isTimelyLeader(this.#role))
        await defaultWait?.(NEVER_FIRES, { ...options, untilMs });
      hold.heldMs = Math.max(0, Math.floor(untilMs - hold.sinceMs));
      return isFired;
    };
  }

  #show(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    first: FirstRead,
    waiting?: Waiting,
  ): Promise<Answer | Unchanged> {
    if (isShared(endpoint)) return this.#listsOf(call).answer(endpoint, call, first, waiting);
    const { state, value, metadata } = first;
    const again = (): unknown => endpoint.read(state, call.request, ignoredWatches).value;
    return timed(call, () => {
      const may = first.may ?? this.#options.judge(call);
      return showAnswer(call, { value, again, metadata }, { may, parts: this.#options.parts });
    });
  }

  /**
   * Reads on behalf of a caller that wants to cache the answer. A local caller receives the watch
   * on the answer; for a remote caller, the `AnswerTracker` keeps it. Returns undefined, without
   * reading, if the answer is not to be cached.
   */
  #readToCache(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    watchRights: NonNullable<Authorizer['watchRights']>,
  ): ReadToCache | undefined {
    const { onValidator, options } = call;
    const isWanted = onValidator !== undefined || Boolean(options.subscriber || options.follower);
    if (!isWanted || !isKeepable(call)) return undefined;
    const read = readWatched(endpoint, call, { role: this.#role, watchRights });
    if (onValidator === undefined)
      return { tracking: this.#options.tracker.track(call, read.watch), ...read };
    onValidator(this.#options.validatorOf(call, read.watch));
    return read;
  }
}
