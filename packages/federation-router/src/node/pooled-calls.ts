import { type ConnectionPool, isRpcError, type Peer, type RpcErrorCode } from '@konsul/rpc';
import type { Clock } from '@konsul/runtime';
import type { RouterServer } from '../core/router-server.js';
import { refuseOption } from '../errors.js';
import type { Ping, RouteFinder } from './route.js';
import { type AttemptOutcome, callDatacenter } from './routed-call.js';

/** The part of a connection pool that the router needs; any `ConnectionPool` of `@konsul/rpc` has it. */
export type CallPool = Pick<ConnectionPool, 'call'>;

/** The options of `router.call`. */
export interface DatacenterCallOptions {
  /**
   * Whether the call may run twice without harm, as a read may. Only such a call is sent to another
   * server after the first one may have started it. Default false.
   */
  readonly isRepeatable?: boolean;
  /** The time limit for the answer, all attempts together, in milliseconds; 0 for none. Default 60 s. */
  readonly deadlineMs?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
}

export interface PooledCall extends DatacenterCallOptions {
  readonly datacenter: string;
  readonly method: string;
  readonly body: Uint8Array;
}

const DEADLINE_MS = 60_000;
/** The router regards a server as silent after this time. */
const PING_DEADLINE_MS = 3000;
const NOTHING = new Uint8Array(0);

/**
 * Errors that end the call: trying another server would not help, and they say nothing about the
 * server's health.
 */
const FINAL: ReadonlySet<RpcErrorCode> = new Set<RpcErrorCode>([
  'CANCELLED',
  'CLOSED',
  'DEADLINE_EXCEEDED',
  'FRAME_TOO_LARGE',
  'INVALID_CONFIG',
]);

interface CallParts {
  readonly router: RouteFinder;
  readonly pool: CallPool | undefined;
  readonly clock: Clock;
}

/** Calls a method of some server in a datacenter over the connections of a pool. */
export async function callOverPool(
  { router, pool, clock }: CallParts,
  { datacenter, method, body, isRepeatable = false, deadlineMs = DEADLINE_MS, signal }: PooledCall,
): Promise<Uint8Array> {
  if (pool === undefined) refuseOption('pool must be given to make calls; it is undefined');
  const endMs = clock.nowMs() + deadlineMs;
  return await callDatacenter({
    router,
    datacenter,
    isRepeatable,
    send: (server, attempt) => {
      const leftMs = deadlineMs === 0 ? 0 : Math.max(1, Math.ceil(endMs - clock.nowMs()));
      const options = { signal: attempt.signal, onSent: attempt.onSent, deadlineMs: leftMs };
      return pool.call(peerOf(server), method, body, options);
    },
    judge: outcomeOf,
    signal,
    clock,
  });
}

/**
 * Pings a server with a call. Any answer proves that it is alive, even the error that it has no
 * such method.
 */
export function pingOverPool(pool: CallPool | undefined): Ping {
  if (pool === undefined)
    refuseOption('ping must be a function if there is no pool; it is undefined');
  return async (server) => {
    try {
      await pool.call(peerOf(server), 'ping', NOTHING, { deadlineMs: PING_DEADLINE_MS });
      return true;
    } catch (error) {
      return isRpcError(error, 'REMOTE') || isRpcError(error, 'UNKNOWN_METHOD');
    }
  };
}

function peerOf({ endpoint, datacenter, useTls }: RouterServer): Peer {
  return { ...endpoint, datacenter, ...(useTls === undefined ? {} : { useTls }) };
}

function outcomeOf(error: unknown): AttemptOutcome {
  if (!isRpcError(error) || FINAL.has(error.code)) return 'answered';
  // Do not retry: a method that began and then failed would fail on another server, too.
  if (error.code === 'REMOTE') return error.mayHaveRun ? 'answered' : 'not-run';
  return error.mayHaveRun ? 'may-have-run' : 'not-run';
}
