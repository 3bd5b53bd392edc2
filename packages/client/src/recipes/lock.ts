import type { OptionNames } from '@konsul/runtime/core/internal';
import { type OptionRules, option } from '@konsul/runtime/internal';
import type { KvPair } from '../api/kv.js';
import type { Answer } from '../calls/answer.js';
import { linkedController, sleepUntil } from '../calls/timers.js';
import { RETRY_MS_MIN } from '../core/query-pace.js';
import { isApiError } from '../errors.js';
import {
  CALL_MS_MAX,
  type Context,
  checkedOptions,
  type DurationOption,
  durationRule,
  millisecondsOf,
  refuse,
  signalRule,
} from './context.js';
import { acquireGlobalLock, releaseGlobalLock, takesGlobalLock } from './global-lock.js';
import { keyOf } from './key-value.js';
import { leaderSignals } from './leader-writes.js';
import { Lease } from './lease.js';
import { OVERLOAD_STATUSES, outlastOverload, RetryPolicy } from './retry.js';
import { readAttempts } from './watch.js';

export interface LockOptions {
  /**
   * The lock survives an outage of the agent or the servers of about seven tenths of this time, and
   * of at most 42 s. After the holder's process has died, the next holder follows within three
   * times this time. Default `10s`, the servers' default for `session_ttl_min`. It is the session's
   * TTL, and its lock delay up to `60s`, and must not be below that setting.
   */
  readonly ttl?: DurationOption | undefined;
  /** The value of the key while the lock is held, such as the holder's address. Default empty. */
  readonly value?: string | Uint8Array | undefined;
  /** Ends the wait for the lock. */
  readonly signal?: AbortSignal | undefined;
}

/** The right to act as the only holder of a lock. */
export interface Term {
  /** Aborted before another process can get the lock, unless this process is paused. */
  readonly signal: AbortSignal;
  /**
   * Higher than that of every earlier holder of the key in this datacenter, or for a global key in
   * the federation. Send it with each write, and let the receiver refuse a token below the highest
   * that it has seen: that stops a paused holder.
   */
  readonly fencingToken: number;
  /** The session that holds the key, for a transaction's `check-session`. */
  readonly sessionId: string;
}

/** A lock that this process has acquired. It does not keep the process running. */
export interface Lock extends Term, AsyncDisposable {
  /**
   * Aborts the signal, and lets the next holder in at once. Call it only when the work has ended.
   *
   * @returns false if the servers could not be told. The lock then ends with its session.
   */
  release(): Promise<boolean>;
}

/** The `Flags` by which Consul's clients and `konsul lock` mark a key as a lock. */
const LOCK_FLAGS = 0x2ddccbc058a50c18n;

/** A key counts as one that cannot be locked after so many refusals by servers that work. */
const REFUSAL_COUNT_MAX = 5;

export const LOCK_RULES: OptionRules<LockOptions> = {
  required: {},
  optional: {
    ttl: durationRule,
    value: option.rule(
      'a string or a Uint8Array',
      (value) => typeof value === 'string' || value instanceof Uint8Array,
    ),
    signal: signalRule,
  },
};

const OWN_DATACENTER =
  'a lock is taken in the datacenter of the agent, or in all for a key below global/';
export const LOCK_NAMES: Omit<OptionNames, 'known'> = {
  call: 'a lock',
  aliases: { ttlMs: 'ttl', sessionTTL: 'ttl' },
  refused: {
    dc: OWN_DATACENTER,
    datacenter: OWN_DATACENTER,
    timeout: 'use signal: AbortSignal.timeout(ms)',
    timeoutMs: 'use signal: AbortSignal.timeout(ms)',
    lockWaitTime: 'use signal: AbortSignal.timeout(ms)',
  },
};

/** A key, and whether it is locked in the whole federation or by a session of one datacenter. */
interface LockedKey {
  readonly key: string;
  readonly isGlobal: boolean;
}

/** Acquires one key, as often as it is asked to. */
export class Contender {
  readonly #context: Context;
  readonly #key: string;
  readonly #options: LockOptions;
  readonly #policy: RetryPolicy;
  /** Never becomes false again, because a session's fencing token would be lower. */
  #isGlobal = false;
  /** The last session that has asked for the key. Its release may not have reached the servers. */
  #askedBy = '';

  /** @throws ApiError `INVALID_ARGUMENT`. */
  constructor(context: Context, key: string, options: LockOptions) {
    this.#options = options;
    this.#context = context;
    this.#key = keyOf(key);
    this.#policy = new RetryPolicy(context);
  }

  /**
   * Waits for the lock, with a new session whenever one is lost. Call it only when the work under
   * the last lock has ended.
   *
   * @throws a final error, or the signal's reason.
   */
  async acquire(signal: AbortSignal): Promise<HeldLock> {
    const request = {
      name: `Lock on ${this.#key}`,
      ttlMs: millisecondsOf(this.#options.ttl ?? '10s'),
      signal,
    };
    for (;;) {
      const lease = await this.#policy.repeat(signal, () => Lease.create(this.#context, request));
      const waiting = linkedController(signal, lease.signal);
      try {
        const fencingToken = await this.#waitForKey(lease, waiting.signal);
        if (lease.check() && !signal.aborted)
          return new HeldLock(this.#context, this.#locked, lease, fencingToken);
      } catch (error) {
        if (!waiting.signal.aborted) {
          await giveUp(this.#context, lease, this.#locked);
          throw error;
        }
      } finally {
        waiting.abort();
      }
      // A request may have taken the lock, but no work has begun under it.
      await giveUp(this.#context, lease, this.#locked);
    }
  }

  get #locked(): LockedKey {
    return { key: this.#key, isGlobal: this.#isGlobal };
  }

  /** @returns the fencing token. For a session's lock that is the key's index while it is held. */
  async #waitForKey(lease: Lease, signal: AbortSignal): Promise<number> {
    const { clock, logger } = this.#context;
    await this.#policy.repeat(signal, () => this.#chooseKind(lease, signal));
    for (let refusalCount = 0; ;) {
      const pair = await this.#waitUntilFree(lease, signal);
      if (!this.#isGlobal && pair?.Session === lease.sessionId) return pair.ModifyIndex;
      try {
        // The datacenter may have been federated or upgraded during the wait.
        await this.#chooseKind(lease, signal);
        if (this.#isGlobal) {
          const fencingToken = await this.#askPrimary(lease, pair, signal);
          if (fencingToken !== undefined) return fencingToken;
        } else if (await this.#askWithSession(lease, signal)) continue;
        refusalCount = 0;
        this.#policy.onSuccess();
      } catch (error) {
        if (signal.aborted || isApiError(error, 'TOO_LARGE')) throw error;
        this.#policy.onFailure(error);
        logger.debug('a lock was not acquired', { key: this.#key, error });
        // These codes also stand for a session that has just ended, and for some outages of Consul.
        const isRefusal =
          isApiError(error, 'INVALID') || (isApiError(error, 'INTERNAL') && !this.#isGlobal);
        refusalCount = isRefusal && (await lease.renew()) ? refusalCount + 1 : 0;
        if (refusalCount === REFUSAL_COUNT_MAX) throw error;
      }
      // No blocking query wakes at the end of a lock delay.
      await sleepUntil(clock, clock.nowMs() + RETRY_MS_MIN, signal);
    }
  }

  async #chooseKind(lease: Lease, signal: AbortSignal): Promise<void> {
    if (this.#isGlobal) return;
    this.#isGlobal = await takesGlobalLock(this.#context, this.#key, { signal, ...lease.limits });
    if (!this.#isGlobal || this.#askedBy !== lease.sessionId) return;
    // An unanswered request may have locked the key by this session, which would then wait for itself.
    lease.end('the key takes a global lock');
    signal.throwIfAborted();
  }

  /** The next read shows the outcome, also if the answer is lost. */
  #askWithSession(lease: Lease, signal: AbortSignal): Promise<boolean> {
    this.#askedBy = lease.sessionId;
    return this.#context.api.call('PUT /v1/kv/*key', {
      params: { key: this.#key },
      query: { acquire: lease.sessionId, flags: LOCK_FLAGS },
      body: this.#options.value,
      signal,
      ...lease.limits,
    });
  }

  async #askPrimary(
    lease: Lease,
    pair: KvPair | undefined,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const key = this.#key;
    const holder = pair?.Session;
    if (holder && holder !== lease.sessionId) {
      await releaseGlobalLock(this.#context, { key, holder }, { signal, ...lease.limits });
    }
    this.#askedBy = lease.sessionId;
    const body = this.#options.value;
    return await acquireGlobalLock(this.#context, lease, { key, body, signal });
  }

  /** @returns the key as soon as no other contender holds it. */
  async #waitUntilFree(lease: Lease, signal: AbortSignal): Promise<KvPair | undefined> {
    // A lock that a failover has kept from being released would block all for another TTL.
    const own = this.#isGlobal ? [lease.sessionId, this.#askedBy] : [lease.sessionId];
    for await (const attempt of readKey(this.#context, this.#locked, signal)) {
      if (attempt.type === 'error') {
        this.#policy.onFailure(attempt.error);
        continue;
      }
      const [pair] = attempt.answer.status === 404 ? [] : attempt.answer.json();
      if (pair !== undefined && pair.Flags !== LOCK_FLAGS) {
        refuse(`the key "${this.#key}" exists and is not a lock; delete it, or take another key`);
      }
      if (!pair?.Session || own.includes(pair.Session)) return pair;
      this.#policy.onSuccess();
    }
    throw signal.reason;
  }
}

/** A lock that is held until its lease ends. */
export class HeldLock implements Lock {
  readonly fencingToken: number;
  readonly sessionId: string;
  readonly signal: AbortSignal;
  readonly #context: Context;
  readonly #locked: LockedKey;
  readonly #lease: Lease;
  #ending: Promise<boolean> | undefined;
  #onEnded: () => void = () => undefined;
  /** Resolves when `release` or `abandon` has finished. */
  readonly ended: Promise<void> = new Promise((resolve) => {
    this.#onEnded = resolve;
  });

  constructor(context: Context, locked: LockedKey, lease: Lease, fencingToken: number) {
    this.fencingToken = fencingToken;
    this.sessionId = lease.sessionId;
    this.signal = lease.signal;
    this.#context = context;
    this.#locked = locked;
    this.#lease = lease;
    // The copy of a global key may be behind, but the renewals of its lock report a deletion.
    if (locked.isGlobal) return;
    this.#watch().catch(() => lease.end('the answer about its key cannot be read'));
  }

  release(): Promise<boolean> {
    this.#ending ??= giveUp(this.#context, this.#lease, this.#locked).finally(this.#onEnded);
    return this.#ending;
  }

  /** Ends the session without a release, so that the lock delay protects work that may still run. */
  abandon(): Promise<boolean> {
    this.#ending ??= giveUp(this.#context, this.#lease, undefined).finally(this.#onEnded);
    return this.#ending;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  /** Notices an operator who deletes the key. Failed reads change nothing: the lease limits the term. */
  async #watch(): Promise<void> {
    for await (const attempt of readKey(this.#context, this.#locked, this.signal)) {
      if (attempt.type === 'error') continue;
      const [pair] = attempt.answer.status === 404 ? [] : attempt.answer.json();
      if (pair?.Session !== this.sessionId) this.#lease.end('its key was deleted or released');
    }
  }
}

/**
 * Reads of a session's lock are consistent, because a server that is behind may not know the holder.
 * Those of a global lock only tell when to ask the primary.
 */
function readKey(
  context: Context,
  { key, isGlobal }: LockedKey,
  signal: AbortSignal,
): ReturnType<typeof readAttempts<'GET /v1/kv/*key'>> {
  return readAttempts(context, 'GET /v1/kv/*key', {
    params: { key },
    query: isGlobal ? {} : { consistent: true },
    signal,
  });
}

/** Ends a lease and its session. The key is released first, if one is given, which avoids the lock delay. */
function giveUp(context: Context, lease: Lease, locked: LockedKey | undefined): Promise<boolean> {
  const { api, clock, logger } = context;
  const id = lease.sessionId;
  const limits = { ...lease.limitsOf('release'), accepts: OVERLOAD_STATUSES };
  const untilMs = clock.nowMs() + CALL_MS_MAX;
  const release = ({ key, isGlobal }: LockedKey): Promise<Answer<unknown>> => {
    if (isGlobal) return releaseGlobalLock(context, { key, holder: id }, limits);
    const query = { release: id, flags: LOCK_FLAGS };
    return api.request('PUT /v1/kv/*key', { params: { key }, query, ...limits });
  };
  const send = async (): Promise<boolean> => {
    try {
      if (locked !== undefined) {
        await outlastOverload(context, untilMs, () => release(locked)).catch((error: unknown) => {
          // A token that may not write the key has never locked it, but its session must end.
          if (!isApiError(error) || error.status !== 403) throw error;
        });
      }
      await outlastOverload(context, untilMs, () =>
        api.request('PUT /v1/session/destroy/*id', { params: { id }, ...limits }),
      );
      return true;
    } catch (error) {
      logger.warn('a session was not ended, and will expire', { id, error });
      return false;
    }
  };
  lease.end('it was released');
  return context.keepAlive(send());
}

/** Waits for a lock. */
export async function acquireLock(
  context: Context,
  key: string,
  options: LockOptions,
): Promise<Lock> {
  const given = checkedOptions(options, LOCK_RULES, LOCK_NAMES);
  const contender = new Contender(context, key, given);
  const waiting = linkedController(given.signal, context.closing, ...leaderSignals());
  const acquiring = contender.acquire(waiting.signal).finally(() => waiting.abort());
  const forget = context.onClose(() =>
    acquiring.then(
      async (lock) => void (await lock.abandon()),
      () => undefined,
    ),
  );
  try {
    const lock = await acquiring;
    void lock.ended.then(forget);
    return lock;
  } catch (error) {
    forget();
    throw error;
  }
}
