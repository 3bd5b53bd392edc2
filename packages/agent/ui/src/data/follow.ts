import type { ResponseOf } from '@konsul/client/api';
import {
  type Answer,
  blockingQuery,
  type CallOptions,
  type JsonRouteName,
  type Timers,
} from '@konsul/client/fetch/internal';
import { useEffect, useState } from 'preact/hooks';
import { client, isDenied, storedToken } from './api';

/** The shortest time between the starts of two requests, however much happens in the cluster. */
const PACE_MS = 1000;
const RETRY_MS = 2000;
/** The time between two questions for the leader while a blocking query waits. */
const LEADER_POLL_MS = 2000;
/**
 * The pause before a request that was denied is repeated. It is long because permissions seldom
 * change.
 */
const DENIED_RETRY_MS = 30_000;

const clock: Timers = {
  nowMs: () => performance.now(),
  schedule(atMs, callback) {
    const timer = setTimeout(callback, atMs - performance.now());
    return () => clearTimeout(timer);
  },
};

const rng = { uint32: (): number => crypto.getRandomValues(new Uint32Array(1))[0] ?? 0 };

/** Why an answer may be stale or incomplete. */
export type Caveat = 'leaderless' | 'anonymous' | 'filtered' | 'region';

/** The latest answer to a read, and the outcome of the last attempt. */
export interface Live<T> {
  /** Undefined before the first answer, and if there is no such object. */
  readonly value: T | undefined;
  /** The error of the last attempt; undefined if it succeeded. */
  readonly error: Error | undefined;
  /** When the value was last known to be current, in milliseconds since 1970. */
  readonly asOfMs: number;
  readonly caveat?: Caveat | undefined;
}

/**
 * Keeps the answer to a read up to date with blocking queries, one at a time.
 *
 * When the options change, the old answer stays until the new one is there.
 *
 * @param waitSeconds - the longest wait of a query. Use a short one for values whose changes do not
 * wake a blocking query.
 */
export function useLive<Name extends JsonRouteName>(
  name: Name,
  options: CallOptions<Name>,
  waitSeconds = 50,
): Live<ResponseOf<Name>> {
  const [live, setLive] = useState<Live<ResponseOf<Name>>>({
    value: undefined,
    error: undefined,
    asOfMs: 0,
  });
  useEffect(() => {
    const end = new AbortController();
    void whileVisible(end.signal, (signal) =>
      follow({ name, options, waitSeconds, signal, show: setLive }),
    );
    return () => end.abort();
  }, [name, JSON.stringify(options), waitSeconds, storedToken()]);
  return live;
}

interface Following<Name extends JsonRouteName> {
  readonly name: Name;
  readonly options: CallOptions<Name>;
  readonly waitSeconds: number;
  readonly signal: AbortSignal;
  readonly show: (change: (before: Live<ResponseOf<Name>>) => Live<ResponseOf<Name>>) => void;
}

/** Shows the outcome of every read, until the signal is aborted. */
export async function follow<Name extends JsonRouteName>({
  name,
  options,
  waitSeconds,
  signal,
  show,
}: Following<Name>): Promise<void> {
  let knownLeader: string | undefined;
  const attempts = blockingQuery(
    async (blocking, reading) => {
      const reads = [client.read(name, options, blocking, reading)];
      // An election wakes no blocking query, so read again if the header would be different.
      if (blocking.wait !== undefined && knownLeader !== undefined) {
        const change = leaderChange(knownLeader === 'true', reading);
        reads.push(change.then(() => client.read(name, options, {}, reading)));
      }
      const answer = await Promise.race(reads);
      knownLeader = answer.header('X-Consul-Knownleader');
      const value = answer.status === 404 ? undefined : answer.json();
      return { position: answer.position, value, caveat: caveatOf(answer, storedToken() !== '') };
    },
    { signal, clock, rng, waitMs: waitSeconds * 1000, intervalMs: PACE_MS, retryMsMax: RETRY_MS },
  );
  for await (const attempt of attempts) {
    if (attempt.type === 'answer') {
      const { value, caveat } = attempt.answer;
      show(() => ({ value, error: undefined, asOfMs: Date.now(), caveat }));
    } else {
      show((before) => ({ ...before, error: attempt.error as Error }));
      if (isDenied(attempt.error)) await pause(DENIED_RETRY_MS, signal);
    }
  }
}

/** Waits until the datacenter has lost its leader or has one again. Rejects when the signal is aborted. */
async function leaderChange(hadLeader: boolean, signal: AbortSignal): Promise<void> {
  for (;;) {
    await pause(LEADER_POLL_MS, signal);
    signal.throwIfAborted();
    const leader = await client.call('GET /v1/status/leader', { signal }).catch(() => undefined);
    if (leader !== undefined && (leader !== '') !== hadLeader) return;
  }
}

/**
 * Runs `work` whenever the tab is visible, and aborts it when the tab is hidden. That frees its
 * connection: a browser allows only six connections to one agent, for all tabs together.
 */
async function whileVisible(
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  while (!signal.aborted) {
    await visible(signal);
    const hidden = new AbortController();
    const onHide = (): void => {
      if (document.hidden) hidden.abort();
    };
    document.addEventListener('visibilitychange', onHide);
    await work(AbortSignal.any([signal, hidden.signal]));
    document.removeEventListener('visibilitychange', onHide);
  }
}

/** Reads from the headers of an answer whether it may be old or incomplete. */
export function caveatOf(answer: Answer<unknown>, hasToken: boolean): Caveat | undefined {
  if (answer.header('X-Consul-Knownleader') === 'false') return 'leaderless';
  // The agent does not tell callers without a token that results were filtered, so infer it from
  // the default policy.
  if (!hasToken && answer.header('X-Consul-Default-Acl-Policy') === 'deny') return 'anonymous';
  if (answer.header('X-Konsul-Filtered-By-Region') === 'true') return 'region';
  return answer.header('X-Consul-Results-Filtered-By-ACLs') === 'true' ? 'filtered' : undefined;
}

function visible(signal: AbortSignal): Promise<void> {
  if (!document.hidden) return Promise.resolve();
  return new Promise((resolve) => {
    const look = (): void => {
      if (document.hidden && !signal.aborted) return;
      document.removeEventListener('visibilitychange', look);
      resolve();
    };
    document.addEventListener('visibilitychange', look);
    signal.addEventListener('abort', look, { once: true });
  });
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    signal.addEventListener('abort', finish);
  });
}
