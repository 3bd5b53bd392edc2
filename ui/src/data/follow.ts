import { useEffect, useState } from 'preact/hooks';
import { ApiError, type AskOptions, ask, isDenied, storedToken } from './api';

/** The shortest time between the starts of two requests, however much happens in the cluster. */
const PACE_MS = 1000;
const RETRY_MS = 2000;
/**
 * The pause before a request that was denied is repeated. It is long because permissions seldom
 * change.
 */
const DENIED_RETRY_MS = 30_000;
/**
 * The agent counts as frozen if its answer has not come this long after the blocking query's wait
 * has ended.
 */
const LATE_MS = 12_000;

/** Why an answer may be stale or incomplete. */
export type Caveat = 'leaderless' | 'anonymous' | 'filtered';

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
 * When the path changes, the old answer stays until the new one is there.
 *
 * @param waitSeconds - the longest wait of a query. Use a short one for values whose changes do not
 * wake a blocking query.
 */
export function useLive<T>(path: string, waitSeconds = 50): Live<T> {
  const [live, setLive] = useState<Live<T>>({ value: undefined, error: undefined, asOfMs: 0 });
  useEffect(() => {
    const end = new AbortController();
    void follow<T>({ path, waitSeconds, signal: end.signal, show: setLive });
    return () => end.abort();
  }, [path, waitSeconds]);
  return live;
}

interface Following<T> {
  readonly path: string;
  readonly waitSeconds: number;
  readonly signal: AbortSignal;
  readonly show: (change: (before: Live<T>) => Live<T>) => void;
}

async function follow<T>({ path, waitSeconds, signal, show }: Following<T>): Promise<void> {
  let position = '';
  while (!signal.aborted) {
    await visible(signal);
    const beganAtMs = performance.now();
    // Abort the request when the tab is hidden, to free its connection: a browser allows only six
    // connections to one agent, for all tabs together.
    const hidden = new AbortController();
    const onHide = (): void => {
      if (document.hidden) hidden.abort();
    };
    document.addEventListener('visibilitychange', onHide);
    try {
      const late = AbortSignal.timeout(waitSeconds * 1000 + LATE_MS);
      const joint = path.includes('?') ? '&' : '?';
      const answer = await askOrMiss(`${path}${joint}${position}wait=${waitSeconds}s`, {
        signal: AbortSignal.any([signal, hidden.signal, late]),
      });
      position = positionAfter(position, answer.headers);
      const value = (await answer.json()) as T | undefined;
      const caveat = caveatOf(answer.headers, storedToken() !== '');
      show(() => ({ value, error: undefined, asOfMs: Date.now(), caveat }));
      await pause(PACE_MS - (performance.now() - beganAtMs), signal);
    } catch (error) {
      if (signal.aborted) return;
      if (hidden.signal.aborted) continue;
      position = '';
      show((before) => ({ ...before, error: error as Error }));
      await pause(isDenied(error) ? DENIED_RETRY_MS : RETRY_MS, signal);
    } finally {
      document.removeEventListener('visibilitychange', onHide);
    }
  }
}

/**
 * Like `ask`, but a 404 gives the value undefined instead of an error. Its headers are kept, so
 * that a blocking query can wait until the object exists.
 */
async function askOrMiss(
  path: string,
  options: AskOptions,
): Promise<Pick<Response, 'headers' | 'json'>> {
  try {
    return await ask(path, options);
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    return { headers: error.headers, json: async () => undefined };
  }
}

/** Reads from the headers of an answer whether it may be old or incomplete. */
export function caveatOf(headers: Pick<Headers, 'get'>, hasToken: boolean): Caveat | undefined {
  if (headers.get('X-Consul-Knownleader') === 'false') return 'leaderless';
  // The agent does not tell callers without a token that results were filtered, so infer it from
  // the default policy.
  if (!hasToken && headers.get('X-Consul-Default-Acl-Policy') === 'deny') return 'anonymous';
  return headers.get('X-Consul-Results-Filtered-By-ACLs') === 'true' ? 'filtered' : undefined;
}

/**
 * Returns the query parameter (`hash=` or `index=`) that makes the next request block until the
 * answer differs from this one. Returns an empty text, so that the next request is answered at
 * once, if the answer has neither header or its index is lower than in `before`.
 */
export function positionAfter(before: string, headers: Pick<Headers, 'get'>): string {
  const hash = headers.get('X-Consul-Contenthash');
  if (hash !== null) return `hash=${hash}&`;
  const index = headers.get('X-Consul-Index');
  if (index === null) return '';
  // After a snapshot restore the index is lower than before: start again without an index.
  const known = Number(/^index=(\d+)&$/.exec(before)?.[1] ?? 0);
  return Number(index) < known ? '' : `index=${index}&`;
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
    const timer = setTimeout(finish, Math.max(0, ms));
    signal.addEventListener('abort', finish);
  });
}
