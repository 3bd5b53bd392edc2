import type { IncomingMessage } from 'node:http';
import { Cancellation, plainAddress } from '@konsul/runtime/internal';
import { splitTarget, type UrlTarget } from '../../kit/http/url-path.js';
import type { Incoming } from './incoming.js';

/** A request that is being answered. Its properties are computed on first use. */
export class Exchange {
  readonly message: IncomingMessage;
  readonly startedAtMs: number;
  /** Aborted when the client has disconnected or the listener stops. */
  readonly signal: Cancellation = new Cancellation();
  #target: UrlTarget | undefined;

  constructor(message: IncomingMessage, startedAtMs: number) {
    this.message = message;
    this.startedAtMs = startedAtMs;
  }

  get target(): UrlTarget {
    this.#target ??= splitTarget(this.message.url ?? '');
    return this.#target;
  }

  get isCancelled(): boolean {
    return this.signal.aborted;
  }

  /** The request in the form that the dispatcher accepts. */
  get incoming(): Incoming {
    const { message, target, signal } = this;
    const callerAddress = plainAddress(message.socket.remoteAddress ?? '');
    return { message, target, callerAddress, signal };
  }

  cancel(): void {
    this.signal.abort();
  }
}

/**
 * Whether a request may block: for a change of the state (`index`), for a change of a service
 * (`hash`), or for log lines. Such a request can stay open for a long time, but costs only memory
 * meanwhile.
 */
export function mayWait({ path, query }: UrlTarget): boolean {
  const index = query.get('index') ?? '';
  return /[1-9]/.test(index) || (query.get('hash') ?? '') !== '' || path === '/v1/agent/monitor';
}
