import {
  type CallContext,
  type CallMetadata,
  createRpcServer,
  type Hello,
  isHandlerFault,
  isRpcError,
  type MethodHandler,
  methodError,
  type Peer,
  RpcError,
  type RpcHandler,
  type RpcServer,
} from '@konsul/rpc';
import {
  Cancellation,
  type CancelSignal,
  createOccasionalLog,
  type OccasionalLog,
} from '@konsul/runtime';
import type { Member } from '../core/member.js';
import { failureOf, reasonOf } from '../errors.js';
import { OWN_PREFIX } from '../options.js';
import type { Host } from './host.js';
import type { Membership } from './membership.js';
import type { Port } from './port.js';

const NOT_HERE = `${OWN_PREFIX}NOT_HERE`;

/** The error of a handler that has done nothing, since another member or a later time is right. */
export function notHere(reason: string): Error {
  return methodError(NOT_HERE, reason, { isNotRun: true });
}

export function isNotHere(error: unknown): boolean {
  return isRpcError(error) && error.remote?.code === NOT_HERE;
}

/** Throws the error of a call that a handler has passed on as that handler's ordinary answer. */
export function passOn(error: unknown): never {
  const isNotRun = isRpcError(error) && !error.mayHaveRun;
  throw methodError('UNREACHABLE', reasonOf(error), { isNotRun });
}

/** The limits of one attempt of a call. */
export interface Attempt {
  readonly timeoutMs: number;
  readonly signal?: CancelSignal | undefined;
  readonly metadata?: CallMetadata | undefined;
}

/** Calls between members, as bytes. A call to this member itself skips the network. */
export class Links {
  readonly #port: Port;
  readonly #membership: Membership;
  readonly #host: Host;
  readonly #handlers = new Map<string, RpcHandler>();
  readonly #server: RpcServer;
  readonly #ownHello: Hello;
  readonly #occasionalLog: OccasionalLog;

  constructor(port: Port, membership: Membership, host: Host) {
    const { clock, logger, metrics } = host;
    this.#port = port;
    this.#membership = membership;
    this.#host = host;
    this.#occasionalLog = createOccasionalLog(host);
    const methods: ReadonlyMap<string, MethodHandler> = this.#handlers;
    this.#server = createRpcServer({ methods, clock, logger, metrics });
    this.#ownHello = {
      ...port.pool.identity,
      protocol: 'rpc',
      area: '',
      versionMin: 1,
      versionMax: 1,
    };
    port.listener.handle({ protocol: 'rpc', ...port.admission }, this.#server.accept);
  }

  handle(method: string, handler: RpcHandler): void {
    this.#handlers.set(method, handler);
  }

  /** Rejects with an RpcError; with `CANCELLED` also if the member fails. */
  call(member: Member, method: string, body: Uint8Array, attempt: Attempt): Promise<Uint8Array> {
    if (member.name === this.#membership.name) return this.#callHere(method, body, attempt);
    const { timeoutMs, signal, metadata } = attempt;
    const failure = this.#membership.failureOf(member);
    const call = (cancellation: CancelSignal | undefined): Promise<Uint8Array> =>
      this.#port.pool.call(this.#peerOf(member), method, body, {
        timeoutMs,
        cancellation,
        metadata,
      });
    if (signal === undefined) return call(failure);
    const either = eitherSignal(signal, failure);
    return call(either.signal).finally(either.release);
  }

  /** Calls a method of another member that gives a stream of answers. */
  async *stream(
    member: Member,
    method: string,
    body: Uint8Array,
    { timeoutMs, signal }: Attempt,
  ): AsyncGenerator<Uint8Array> {
    const either = eitherSignal(signal, this.#membership.failureOf(member));
    try {
      const options = { timeoutMs, cancellation: either.signal };
      yield* this.#port.pool.callStreaming(this.#peerOf(member), method, body, options);
    } finally {
      either.release();
    }
  }

  /** Lets the calls that this member answers end, for a short time. */
  close(): Promise<void> {
    return this.#server.close({ drainTimeoutMs: 1_000 });
  }

  #peerOf({ host, port }: Member): Peer {
    return { host, port, datacenter: this.#port.pool.identity.datacenter };
  }

  /** Ends like a call over the network, so that a program behaves the same wherever a key lies. */
  #callHere(method: string, body: Uint8Array, attempt: Attempt): Promise<Uint8Array> {
    const { timeoutMs, signal } = attempt;
    const { clock } = this.#host;
    const handler = this.#handlers.get(method);
    if (handler === undefined) return Promise.reject(new RpcError('UNKNOWN_METHOD', method));
    const context = new OwnCall(this.#ownHello, this.#port, method, attempt);
    return new Promise((resolve, reject) => {
      const release = (): void => {
        cancelTimer();
        signal?.removeEventListener('abort', onAbort);
      };
      const giveUp = (code: 'DEADLINE_EXCEEDED' | 'CANCELLED'): void => {
        release();
        const error = new RpcError(code, 'the handler has not answered', { mayHaveRun: true });
        context.cancellation.abort(error);
        reject(error);
      };
      const onAbort = (): void => giveUp('CANCELLED');
      const cancelTimer = clock.schedule(clock.nowMs() + timeoutMs, () =>
        giveUp('DEADLINE_EXCEEDED'),
      );
      signal?.addEventListener('abort', onAbort);
      const run = async (): Promise<void> => {
        try {
          if (context.cancellation.aborted) return;
          resolve((await handler(context, body)) as Uint8Array);
        } catch (error) {
          const isFault = isHandlerFault(error, context.cancellation);
          if (isFault) this.#occasionalLog.warn(method, 'a handler threw', { method, error });
          reject(asRemote(error));
        }
        release();
      };
      // Otherwise a loop of calls for an own key would keep gossip and Raft from running.
      clock.defer(() => void run());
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

function eitherSignal(...signals: readonly (CancelSignal | undefined)[]): {
  readonly signal: CancelSignal;
  readonly release: () => void;
} {
  const signal = new Cancellation();
  const abort = (): void => signal.abort();
  for (const one of signals) {
    if (one?.aborted === true) abort();
    one?.addEventListener('abort', abort);
  }
  const release = (): void => {
    for (const one of signals) one?.removeEventListener('abort', abort);
  };
  return { signal, release };
}
