import { Buffer } from 'node:buffer';
import type { HttpRequest, HttpResponse, Transport } from '@konsul/client/fetch';
import type { Clock } from '@konsul/runtime';
import { longestWaitMs } from '../../../../request/wait-time.js';
import { ConnectionShare, type Lease, SPARE_COUNT } from './connection-share.js';
import { WatchShare } from './watch-share.js';

/** An answer is parsed in one turn of the event loop. */
export const ANSWER_BYTES_MAX: number = 32 * 1024 * 1024;
/** The time that an agent may be silent, beyond the wait of a blocking query. */
const SILENCE_MS_MAX = 5000;
/** A silent request stays open for this time, within which the spare connections do not run out. */
const OPEN_MS_MAX = SILENCE_MS_MAX * SPARE_COUNT;
/** The wait of each blocking query. It is short, because nothing frees its connection earlier. */
export const WAIT_MS = 15_000;

/** With the spare ones these are 176 connections. Consul allows an address 200 by default. */
export const CONNECTION_COUNTS = { watch: 100, poll: 12, lookup: 24, mirror: 16 } as const;

/** Each kind of request has its own connections, so that none crowds out another. */
export type RequestKind = keyof typeof CONNECTION_COUNTS;

export interface AgentRequest extends Pick<HttpRequest, 'method' | 'target' | 'token' | 'body'> {
  /** A `watch` has an index in its target, and gets its wait here. */
  readonly kind: RequestKind;
  /** A request that is not wanted any more is not sent. */
  readonly isWanted: () => boolean;
}

/**
 * Sends requests to one agent of Consul, within its limit of connections. Consul counts a connection
 * until it has answered, even a closed one. So a request is never cut off because its caller has left.
 */
export class ConsulAgent {
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #shares = {
    poll: new ConnectionShare(CONNECTION_COUNTS.poll),
    lookup: new ConnectionShare(CONNECTION_COUNTS.lookup),
    mirror: new ConnectionShare(CONNECTION_COUNTS.mirror),
  };
  readonly #watches: WatchShare;

  constructor(transport: Transport, clock: Clock) {
    this.#transport = transport;
    this.#clock = clock;
    this.#watches = new WatchShare(clock, CONNECTION_COUNTS.watch, longestWaitMs(WAIT_MS));
  }

  /** Rejects if there is no answer. A watch that finds no free connection is answered at once. */
  async send(request: AgentRequest): Promise<HttpResponse> {
    const { kind, target, isWanted } = request;
    if (kind === 'watch') {
      if (this.#watches.take())
        return await this.#watch({ ...request, target: `${target}&wait=${WAIT_MS}ms` });
      return await this.send({ ...request, kind: 'poll', target: `${target}&wait=1ms` });
    }
    const lease = await this.#shares[kind].take(isWanted);
    if (lease === undefined) throw new Error('earlier requests have no answer');
    const answer = this.#exchange(request, 0, lease.markSilent);
    answer.ended.then(lease.release, lease.release);
    return await answer.inTime;
  }

  #watch(request: AgentRequest): Promise<HttpResponse> {
    const waitMs = longestWaitMs(WAIT_MS);
    const endsAtMs = this.#clock.nowMs() + waitMs;
    const answer = this.#exchange(request, waitMs);
    // Consul goes on waiting if the network, or a proxy before it, has ended the request.
    const abandon = (): void => this.#watches.abandon(endsAtMs);
    answer.ended.then(
      ({ status }) => (status > 500 ? abandon() : this.#watches.release()),
      abandon,
    );
    return answer.inTime;
  }

  /** `inTime` rejects when the agent is silent, while the request goes on until `ended`. */
  #exchange(
    { method, target, token, body }: AgentRequest,
    waitMs: number,
    onSilent?: Lease['markSilent'],
  ): { readonly inTime: Promise<HttpResponse>; readonly ended: Promise<HttpResponse> } {
    const clock = this.#clock;
    const parts: Uint8Array[] = [];
    let size = 0;
    let silentAtMs = clock.nowMs() + waitMs + SILENCE_MS_MAX;
    const ended = this.#transport({
      method,
      target,
      token,
      body,
      headers: {},
      signal: undefined,
      timeoutMs: waitMs + OPEN_MS_MAX,
      // Such requests share one pool without a limit, which opens a connection only if none is idle.
      isBackground: true,
      onData(part) {
        silentAtMs = clock.nowMs() + SILENCE_MS_MAX;
        parts.push(part);
        size += part.length;
        if (size > ANSWER_BYTES_MAX)
          throw new Error(`the answer is above ${ANSWER_BYTES_MAX} bytes`);
      },
    });
    const inTime = new Promise<HttpResponse>((resolve, reject) => {
      const check = (): void => {
        if (clock.nowMs() < silentAtMs) {
          cancel = clock.schedule(silentAtMs, check);
          return;
        }
        onSilent?.();
        reject(new Error(`no data for ${waitMs + SILENCE_MS_MAX} ms`));
      };
      let cancel = clock.schedule(silentAtMs, check);
      ended
        .finally(() => cancel())
        .then((all) => resolve(size > 0 ? { ...all, body: Buffer.concat(parts) } : all), reject);
    });
    return { inTime, ended };
  }
}
