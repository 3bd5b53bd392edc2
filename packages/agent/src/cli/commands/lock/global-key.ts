import type { ApiErrorCode, QueryOf } from '@konsul/client/fetch';
import { AgentError } from '../../../errors.js';
import { apiErrorOf } from '../../attempt.js';
import type { LockWorld } from './lock-session.js';

/** The time that the program has to exit after SIGTERM, before it is killed. */
export const KILL_AFTER_MS = 5000;
const TTL_MS = 20_000;
/**
 * How long the program may run undisturbed after the last successful renewal was sent. It is dead
 * within nine tenths of the TTL; the rest allows for clocks that run at different speeds.
 */
const LEASE_MS = 0.9 * TTL_MS - KILL_AFTER_MS;
const RENEWAL_MS = 2000;
const RETRY_MS = 500;
const CALL_TIMEOUT_MS = 4000;
/**
 * An agent retries for its `rpc_hold_timeout`, and its last attempt waits 5 s for the primary. Only then
 * does it say why it cannot answer. This leaves room for three times the default of 7 s.
 */
const READ_TIMEOUT_MS = 30_000;

/** The answers of a datacenter that stands alone, and of Consul. */
const WITHOUT_GLOBAL_LOCKS: readonly (ApiErrorCode | undefined)[] = [
  'NOT_FEDERATED',
  'NOT_FOUND',
  'UNSUPPORTED',
];

/** Repeats a call that fails for a reason which passes, such as an election of the primary. */
export async function outlasting<Result>(
  { host, signal }: LockWorld,
  call: () => Promise<Result>,
  onRetry?: (error: unknown) => void,
): Promise<Result> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (signal.aborted || !isPassing(error)) throw error;
      onRetry?.(error);
    }
    await host.pause(RETRY_MS, signal);
  }
}

function isPassing(error: unknown): boolean {
  const { status, code } = apiErrorOf(error) ?? {};
  if (status === undefined) return error instanceof AgentError && error.code === 'UNREACHABLE';
  if (WITHOUT_GLOBAL_LOCKS.includes(code)) return false;
  return status >= 500 || status === 429 || code === 'RIGHTS_UNKNOWN';
}

/** Whether the primary knows a global lock on a key. Undefined if the key takes a session's lock. */
export async function isLockedGlobally(
  world: LockWorld,
  key: string,
  onRetry?: (error: unknown) => void,
): Promise<boolean | undefined> {
  if (!key.startsWith('global/')) return undefined;
  const options = { params: { key }, timeoutMs: READ_TIMEOUT_MS, signal: world.signal };
  try {
    const read = () => world.client.call('GET /v1/global/lock/*key', options);
    return (await outlasting(world, read, onRetry)).Held;
  } catch (error) {
    if (WITHOUT_GLOBAL_LOCKS.includes(apiErrorOf(error)?.code)) return undefined;
    throw error;
  }
}

/** The global lock on one key, for one holder and one term. */
export class GlobalKey {
  readonly #world: LockWorld;
  readonly #key: string;
  readonly #holder: string;
  #fencingToken = 0;
  #endsAtMs = 0;
  #onLost: () => void = () => undefined;
  /** Resolves when the program must be ended, so that it is dead before the lock can pass on. */
  readonly lost: Promise<void> = new Promise((resolve) => {
    this.#onLost = resolve;
  });

  constructor(world: LockWorld, key: string, holder: string) {
    this.#world = world;
    this.#key = key;
    this.#holder = holder;
  }

  get fencingToken(): number {
    return this.#fencingToken;
  }

  /** Tries once, and renews an acquired lock until the command ends. @returns whether it was free. */
  async acquire(flags: bigint): Promise<boolean> {
    const query = { acquire: this.#holder, ttl: `${TTL_MS}ms`, flags };
    const { sentAtMs, fencingToken } = await outlasting(this.#world, () => this.#send(query));
    if (fencingToken === 0) return false;
    this.#fencingToken = fencingToken;
    this.#endsAtMs = sentAtMs + LEASE_MS;
    void this.#keepRenewing().then(this.#onLost);
    void this.#untilEnd().then(this.#onLost);
    return true;
  }

  /** Outlasts an election, so that the next holder need not wait for the TTL. */
  async release(): Promise<void> {
    const { host, signal } = this.#world;
    const untilMs = host.nowMs() + LEASE_MS;
    for (;;) {
      try {
        await this.#send({ release: this.#holder });
        return;
      } catch (error) {
        if (host.nowMs() >= untilMs || !isPassing(error)) throw error;
      }
      await host.pause(RETRY_MS, signal);
    }
  }

  async #keepRenewing(): Promise<void> {
    const { host, signal } = this.#world;
    for (let pauseMs = RENEWAL_MS; ;) {
      await host.pause(pauseMs, signal);
      if (signal.aborted) return;
      const renewal = await this.#send({ renew: this.#holder }).catch(() => undefined);
      if (host.nowMs() >= this.#endsAtMs) return;
      pauseMs = renewal === undefined ? RETRY_MS : RENEWAL_MS;
      if (renewal === undefined) continue;
      if (renewal.fencingToken !== this.#fencingToken) return;
      this.#endsAtMs = renewal.sentAtMs + LEASE_MS;
    }
  }

  async #untilEnd(): Promise<void> {
    const { host, signal } = this.#world;
    while (!signal.aborted && host.nowMs() < this.#endsAtMs) {
      await host.pause(this.#endsAtMs - host.nowMs(), signal);
    }
  }

  async #send(
    query: QueryOf<'PUT /v1/global/lock/*key'>,
  ): Promise<{ readonly sentAtMs: number; readonly fencingToken: number }> {
    const { client, host, signal } = this.#world;
    const sentAtMs = host.nowMs();
    const options = { params: { key: this.#key }, query, timeoutMs: CALL_TIMEOUT_MS, signal };
    const { FencingToken } = await client.call('PUT /v1/global/lock/*key', options);
    return { sentAtMs, fencingToken: FencingToken };
  }
}
