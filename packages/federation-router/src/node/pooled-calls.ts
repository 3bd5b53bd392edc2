import {
  type CallMetadata,
  type CallProgress,
  type ConnectionPool,
  extendedDeadlineMs,
  isRpcError,
  type Peer,
  type RpcErrorCode,
  type TransferOptions,
} from '@konsul/rpc/internal';
import { type CancelSignal, type Clock, labelBody, wantsLabels } from '@konsul/runtime/internal';
import type { AttemptOutcome } from '../core/call-messages.js';
import type { RouterServer } from '../core/router-server.js';
import { refuseOption } from '../errors.js';
import type { RouteFinder, ServingPing } from './route.js';
import { callDatacenter } from './routed-call.js';
import {
  isNotServingError,
  LAST_RESORT_PREFIX,
  PING_METHOD,
  servingStateIn,
} from './serving-methods.js';

/** The part of a connection pool that the router needs; any `ConnectionPool` of `@konsul/rpc` has it. */
export type CallPool = Pick<ConnectionPool, 'call'>;

/** Turns a server into the address and the identity that a pool demands of it. */
export type PeerOf = (server: RouterServer) => Peer;

/** The options of `router.call`. */
export interface DatacenterCallOptions extends TransferOptions {
  /**
   * Whether the call may run twice without harm, as a read may. Only such a call is sent to another
   * server after the first one may have started it. Default: as the typed method says, else false.
   */
  readonly isRepeatable?: boolean;
  /** The time limit for the answer, all attempts together, in milliseconds; 0 for none. Default 60 s. */
  readonly timeoutMs?: number;
  /** Texts for the handler's `context.metadata`, as for `pool.call`. Every attempt carries them. */
  readonly metadata?: CallMetadata | undefined;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
  /** Cancels a call that has no `signal`. It can be cheaper to make than an `AbortSignal`. */
  readonly cancellation?: CancelSignal | undefined;
}

export interface PooledCall {
  readonly transfer: TransferOptions;
  readonly isRepeatable: boolean;
  readonly deadlineMs: number;
  readonly signal: CancelSignal | undefined;
  readonly datacenter: string;
  readonly method: string;
  readonly body: Uint8Array;
  readonly metadata: CallMetadata | undefined;
}

export type CallLimits = Pick<PooledCall, 'deadlineMs' | 'signal'>;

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

export interface CallParts {
  readonly router: RouteFinder;
  readonly pool: CallPool | undefined;
  readonly peerOf: PeerOf;
  readonly clock: Clock;
}

/** Calls a method of some server in a datacenter over the connections of a pool. */
export async function callOverPool(
  { router, pool, peerOf, clock }: CallParts & { readonly pool: CallPool },
  { datacenter, method, body, metadata, isRepeatable, deadlineMs, signal, transfer }: PooledCall,
): Promise<Uint8Array> {
  const { isExtendedByProgress, isUnordered } = transfer;
  let endMs = clock.nowMs() + deadlineMs;
  const onProgress = (progress: CallProgress): void => {
    const limit = { deadlineMs: endMs, timeoutMs: deadlineMs };
    if (isExtendedByProgress) endMs = extendedDeadlineMs(limit, progress.bytes, clock.nowMs());
    transfer.onProgress?.(progress);
  };
  return await callDatacenter({
    router,
    datacenter,
    isRepeatable,
    send: (server, attempt) => {
      const leftMs = deadlineMs === 0 ? 0 : Math.max(1, Math.ceil(endMs - clock.nowMs()));
      const options = {
        signal: attempt.signal,
        onSent: attempt.onSent,
        timeoutMs: leftMs,
        metadata,
        isExtendedByProgress,
        isUnordered,
        onProgress: (progress: CallProgress): void => {
          attempt.onProgress?.();
          onProgress(progress);
        },
      };
      const send = (name: string): Promise<Uint8Array> =>
        pool.call(peerOf(server), name, body, options);
      if (attempt.isLastResort !== true) return send(method);
      // A server whose state comes from the program's own `ping` may not use `servingMethods`.
      return send(LAST_RESORT_PREFIX + method).catch((error: unknown) =>
        isRpcError(error, 'UNKNOWN_METHOD') ? send(method) : Promise.reject(error),
      );
    },
    // A dead server and its successor may be listed at one address, and only one of them is accepted.
    placeOf: (server) => {
      const { host, port, nodeName = '' } = peerOf(server);
      return `${host} ${port} ${nodeName}`;
    },
    judge: outcomeOf,
    isNotServing: isNotServingError,
    cancellation: signal,
    clock,
  });
}

/**
 * Pings a server with a call. Any answer proves that it is alive, even the error that it has no
 * such method.
 */
export function pingOverPool(pool: CallPool | undefined, peerOf: PeerOf): ServingPing {
  if (pool === undefined)
    refuseOption('ping must be a function if there is no pool; it is undefined');
  return async (server) => {
    if (wantsLabels()) labelBody(NOTHING, { text: 'router heartbeat', kind: 'heartbeat' });
    try {
      await pool.call(peerOf(server), PING_METHOD, NOTHING, {
        timeoutMs: PING_DEADLINE_MS,
        isUnordered: true,
      });
      return true;
    } catch (error) {
      if (isRpcError(error, 'REMOTE')) return servingStateIn(error);
      return isRpcError(error, 'UNKNOWN_METHOD');
    }
  };
}

/** Accepts any process of the server's datacenter at its address. */
export function peerAtAddress({ endpoint, datacenter, useTls }: RouterServer): Peer {
  return { ...endpoint, datacenter, ...(useTls === undefined ? {} : { useTls }) };
}

function outcomeOf(error: unknown): AttemptOutcome {
  if (!isRpcError(error) || FINAL.has(error.code)) return 'answered';
  // The server is healthy, and the others would refuse the request, too.
  if (error.remote?.code === 'INVALID_BODY') return 'answered';
  // Do not retry: a method that began and then failed would fail on another server, too.
  if (error.code === 'REMOTE') return error.mayHaveRun ? 'answered' : 'not-run';
  return error.mayHaveRun ? 'may-have-run' : 'not-run';
}
