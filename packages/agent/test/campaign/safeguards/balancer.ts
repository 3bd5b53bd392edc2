// The load balancer of the guide. It asks /v1/status/ready, and takes any server while none is ready.
import { request } from 'node:http';
import { streamSocket } from '@konsul/runtime/internal';
import type { SimulatedHost } from '@konsul/simulation';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import type { SafeguardsStory } from './story.js';

/** For how long the result of a health check is used. HAProxy needs as long for three failures. */
const CHECK_MS = 6000;
const CONNECT_TIMEOUT_MS = 1000;
const ANSWER_TIMEOUT_MS = 30_000;

export interface Answer {
  readonly server: SimulatedAgent;
  /** Zero if the connection has failed. */
  readonly status: number;
  readonly text: string;
  /** Whether the connection can take another request. */
  readonly isOpen: boolean;
}

/** Sends a request such as `GET kv/a`. Resolves to undefined if it has reached no server. */
export type Send = (line: string, body?: object) => Promise<Answer | undefined>;

interface Call {
  readonly line: string;
  readonly body?: object | undefined;
  readonly forwardedFor?: string;
}

export class Balancer {
  isDown = false;
  readonly #host: SimulatedHost;
  readonly #servers: readonly SimulatedAgent[];
  readonly #token: string;
  readonly #checks = new Map<SimulatedAgent, { atMs: number; isReady: Promise<boolean> }>();
  #turn = 0;

  constructor(host: SimulatedHost, servers: readonly SimulatedAgent[], token: string) {
    this.#host = host;
    this.#servers = servers;
    this.#token = token;
  }

  /** The calls of one program. In TCP mode they stay at a server until it closes the connection. */
  connect(mode: SafeguardsStory['mode'], forwardedFor: string): Send {
    let kept: SimulatedAgent | undefined;
    return async (line, body) => {
      const call = { line, body, forwardedFor };
      const answer = this.isDown
        ? undefined
        : ((kept && (await this.#exchange(kept, call))) ?? (await this.dispatch(call)));
      kept = mode === 'tcp' && answer?.isOpen ? answer.server : undefined;
      return answer;
    };
  }

  /** Gives a call to the next server that is ready and accepts a connection, also while `isDown`. */
  async dispatch(call: Call): Promise<Answer | undefined> {
    const areReady = await Promise.all(this.#servers.map((server) => this.#isReady(server)));
    const ready = this.#servers.filter((_, at) => areReady[at]);
    const candidates = ready.length > 0 ? ready : this.#servers;
    this.#turn += 1;
    const first = this.#turn % candidates.length;
    for (const server of [...candidates.slice(first), ...candidates.slice(0, first)]) {
      const answer = await this.#exchange(server, call);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  #isReady(server: SimulatedAgent): Promise<boolean> {
    const atMs = this.#host.clock.nowMs();
    const known = this.#checks.get(server);
    if (known !== undefined && atMs - known.atMs < CHECK_MS) return known.isReady;
    const asked = this.#exchange(server, { line: 'GET status/ready' }, CONNECT_TIMEOUT_MS);
    const isReady = asked.then((answer) => answer?.status === 200);
    this.#checks.set(server, { atMs, isReady });
    return isReady;
  }

  /** Asks the server to keep the connection, only to learn whether it would. */
  #exchange(
    server: SimulatedAgent,
    { line, body, forwardedFor }: Call,
    timeoutMs = ANSWER_TIMEOUT_MS,
  ): Promise<Answer | undefined> {
    const { clock, network } = this.#host;
    const [method, path] = line.split(' ');
    const to = { host: server.address, port: 8500 };
    return new Promise((resolve) => {
      const socket = streamSocket(network.stream(0).connect(to, { timeoutMs: CONNECT_TIMEOUT_MS }));
      const sending = request({
        ...to,
        method,
        path: `/v1/${path}`,
        headers: {
          connection: 'keep-alive',
          'x-consul-token': this.#token,
          ...(forwardedFor && { 'x-forwarded-for': forwardedFor }),
        },
        createConnection: () => socket,
      });
      const end = (answer: Answer | undefined): void => {
        cancel();
        resolve(answer);
        socket.destroy();
      };
      const fail = (text: string): void => end({ server, status: 0, text, isOpen: false });
      const cancel = clock.schedule(clock.nowMs() + timeoutMs, () => fail('no answer'));
      const onError = ({ code, message }: NodeJS.ErrnoException): void =>
        code === 'ECONNREFUSED' ? end(undefined) : fail(message);
      sending.on('error', onError).on('response', (message) => {
        const { statusCode: status = 0, headers } = message;
        let text = '';
        message.on('error', onError).on('data', (chunk) => {
          text += chunk;
        });
        message.on('end', () =>
          end({ server, status, text, isOpen: headers.connection !== 'close' }),
        );
      });
      sending.end(JSON.stringify(body));
    });
  }
}
