import {
  createRpcServer,
  isRpcError,
  type MethodHandler,
  methodError,
  type Peer,
  type RpcHandler,
  type RpcServer,
} from '@konsul/rpc';
import { Cancellation, type CancelSignal } from '@konsul/runtime/internal';
import type { GroupKind } from '../core/group-kind.js';
import type { Member } from '../core/member.js';
import { reasonOf } from '../errors.js';
import { OWN_PREFIX } from '../options.js';
import type { Host } from './host.js';
import type { Membership } from './membership.js';
import { type Attempt, OwnCalls } from './own-calls.js';
import type { Port } from './port.js';
import { abortOn } from './waiting.js';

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

export type { Attempt };

/** The calls of one group. */
export type GroupLinks = Pick<Links, 'handle' | 'call' | 'stream'>;

/** Calls between members, as bytes. A call to this member itself skips the network. */
export class Links {
  readonly #port: Port;
  readonly #membership: Membership;
  readonly #handlers = new Map<string, RpcHandler>();
  readonly #server: RpcServer;
  readonly #ownCalls: OwnCalls;

  constructor(port: Port, membership: Membership, host: Host) {
    const { clock, logger, metrics } = host;
    this.#port = port;
    this.#membership = membership;
    const methods: ReadonlyMap<string, MethodHandler> = this.#handlers;
    this.#server = createRpcServer({ methods, clock, logger, metrics });
    this.#ownCalls = new OwnCalls(port, host);
    port.listener.handle({ protocol: 'rpc', ...port.admission }, this.#server.accept);
  }

  handle(method: string, handler: RpcHandler): void {
    this.#handlers.set(method, handler);
  }

  /** Rejects with an RpcError; with `CANCELLED` also if the member fails. */
  call(member: Member, method: string, body: Uint8Array, attempt: Attempt): Promise<Uint8Array> {
    if (member.name === this.#membership.name)
      return this.#ownCalls.call(this.#handlers.get(method), method, body, attempt);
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

  /** The methods of the store's group have a suffix. */
  ofGroup(kind: GroupKind): GroupLinks {
    if (kind === 'state') return this;
    const own = (method: string): string => `${method}.${kind}`;
    return {
      handle: (method, handler) => this.handle(own(method), handler),
      call: (member, method, body, attempt) => this.call(member, own(method), body, attempt),
      stream: (member, method, body, attempt) => this.stream(member, own(method), body, attempt),
    };
  }

  /** Lets the calls that this member answers end, for a short time. */
  close(): Promise<void> {
    return this.#server.close({ drainTimeoutMs: 1_000 });
  }

  #peerOf({ host, port }: Member): Peer {
    return { host, port, datacenter: this.#port.pool.identity.datacenter };
  }
}

function eitherSignal(...signals: readonly (CancelSignal | undefined)[]): {
  readonly signal: CancelSignal;
  readonly release: () => void;
} {
  const signal = new Cancellation();
  const release = abortOn(signal, signals);
  return { signal, release };
}
