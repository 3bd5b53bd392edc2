import {
  type CallContext,
  type CallMetadata,
  type Hello,
  isHandlerFault,
  isRpcError,
  RpcError,
  type RpcHandler,
} from '@konsul/rpc/internal';
import {
  type Cancel,
  Cancellation,
  type CancelSignal,
  type Clock,
  createOccasionalLog,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import { failureOf } from '../errors.js';
import type { Host } from './host.js';
import type { Port } from './port.js';

/** The limits of one attempt of a call. */
export interface Attempt {
  readonly timeoutMs: number;
  readonly signal?: CancelSignal | undefined;
  readonly metadata?: CallMetadata | undefined;
}

interface WaitingCall {
  readonly run: () => Promise<void>;
  /** Does nothing if the call has ended. */
  readonly setTimer: () => void;
}

/**
 * Calls from this member to itself. They end like calls over the network, so that a program behaves the
 * same wherever a key lies.
 */
export class OwnCalls {
  readonly #port: Port;
  readonly #clock: Clock;
  readonly #hello: Hello;
  readonly #log: OccasionalLog;
  #waiting: WaitingCall[] = [];

  constructor(port: Port, host: Host) {
    this.#port = port;
    this.#clock = host.clock;
    this.#hello = {
      ...port.pool.identity,
      protocol: 'rpc',
      area: '',
      versionMin: 1,
      versionMax: 1,
    };
    this.#log = createOccasionalLog(host);
  }

  call(
    handler: RpcHandler | undefined,
    method: string,
    body: Uint8Array,
    attempt: Attempt,
  ): Promise<Uint8Array> {
    if (handler === undefined) return Promise.reject(new RpcError('UNKNOWN_METHOD', method));
    const { signal } = attempt;
    const endMs = this.#clock.nowMs() + attempt.timeoutMs;
    const context = new OwnCall(this.#hello, this.#port, method, attempt);
    return new Promise((resolve, reject) => {
      let isOpen = true;
      let cancelTimer: Cancel | undefined;
      const release = (): void => {
        isOpen = false;
        cancelTimer?.();
        signal?.removeEventListener('abort', onAbort);
      };
      const giveUp = (code: 'DEADLINE_EXCEEDED' | 'CANCELLED'): void => {
        release();
        const error = new RpcError(code, 'the handler has not answered', { mayHaveRun: true });
        context.cancellation.abort(error);
        reject(error);
      };
      const onAbort = (): void => giveUp('CANCELLED');
      signal?.addEventListener('abort', onAbort);
      const run = async (): Promise<void> => {
        try {
          if (!isOpen) return;
          resolve((await handler(context, body)) as Uint8Array);
        } catch (error) {
          const isFault = isHandlerFault(error, context.cancellation);
          if (isFault) this.#log.warn(method, 'a handler threw', { method, error });
          reject(asRemote(error));
        }
        release();
      };
      const setTimer = (): void => {
        if (isOpen) cancelTimer = this.#clock.schedule(endMs, () => giveUp('DEADLINE_EXCEEDED'));
      };
      // In a later turn, or a loop of calls for an own key would keep gossip and Raft from running.
      if (this.#waiting.push({ run, setTimer }) === 1) this.#clock.defer(() => this.#runWaiting());
    });
  }

  /** Most handlers answer within their turn, and need no timer. */
  #runWaiting(): void {
    const calls = this.#waiting;
    this.#waiting = [];
    for (const { run } of calls) void run();
    this.#clock.defer(() => {
      for (const { setTimer } of calls) setTimer();
    });
  }
}

/** The context of a call from this member to itself. */
class OwnCall implements CallContext {
  readonly peer: Hello;
  readonly remote: CallContext['remote'];
  readonly isEncrypted: boolean;
  readonly method: string;
  readonly deadlineMs: number;
  readonly metadata: CallMetadata;
  readonly cancellation: Cancellation = new Cancellation();

  constructor(peer: Hello, port: Port, method: string, attempt: Attempt) {
    this.peer = peer;
    this.remote = port.endpoint;
    this.isEncrypted = port.admission.isEncrypted;
    this.method = method;
    this.deadlineMs = attempt.timeoutMs;
    this.metadata = attempt.metadata ?? {};
  }

  get signal(): AbortSignal {
    return this.cancellation.abortSignal;
  }
}

function asRemote(cause: unknown): RpcError {
  if (isRpcError(cause, 'REMOTE') && !cause.isReceived) return cause;
  const remote = failureOf(cause);
  return new RpcError('REMOTE', remote.message, { mayHaveRun: true, remote, cause });
}
