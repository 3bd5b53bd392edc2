import { type ConnectionPool, createConnectionPool, type Peer } from '@konsul/rpc';
import { onTestFinished } from 'vitest';
import { answerChanges, type ChangesRequest } from '../../src/request/cache/changes-endpoint.js';
import type { RequestEnvelope } from '../../src/request/envelope.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { REQUEST_METHOD } from '../../src/request/peer-calls.js';
import { type Codec, isMalformed } from '../../src/store/codec.js';

export interface LoggedCall {
  /** The name of the calling agent. */
  readonly from: string;
  /** The address of the called server. */
  readonly to: string;
  /**
   * `confirmation` of default answers, `stale confirmation`, `joint confirmation` of both, `long poll`,
   * `ping`, `read` for a read whose answer the agent wants to cache, or else the endpoint's name.
   */
  readonly kind: string;
}

/** The answers that a server tracks under one name of a subscriber: their kinds, by id. */
interface Subscription {
  readonly name: string;
  readonly answers: Map<number, string>;
}

type PoolCall = (this: ConnectionPool, ...call: [Peer, string, Uint8Array]) => Promise<Uint8Array>;

/** Records the requests that some agents send to other agents, until the running test ends. */
export class CallLog {
  readonly calls: LoggedCall[] = [];
  /** The latest subscription of each agent, by the agent's name and the consistency mode. */
  readonly #subscriptions = new Map<string, Subscription>();

  constructor(isLogged: (agent: string) => boolean) {
    const pools: { call: PoolCall } = Object.getPrototypeOf(
      createConnectionPool({ identity: { datacenter: 'dc1', nodeName: 'log', nodeId: 'log' } }),
    );
    const { call } = pools;
    const log = this;
    // A spy would keep the arguments and results of all calls.
    pools.call = function (...parameters) {
      const [peer, method, bytes] = parameters;
      const answer = call.apply(this, parameters);
      const from = this.identity.nodeName;
      if (method === REQUEST_METHOD && isLogged(from)) {
        log.#record({ from, to: peer.host }, decode(requestEnvelopeCodec, bytes), answer);
      }
      return answer;
    };
    onTestFinished(() => {
      pools.call = call;
    });
  }

  /** The consistency mode and the endpoint of each answer that a server now tracks. */
  heldAnswers(): string[] {
    return [...this.#subscriptions.values()].flatMap(({ answers }) => [...answers.values()]);
  }

  #record(
    { from, to }: Omit<LoggedCall, 'kind'>,
    request: RequestEnvelope,
    answer: Promise<Uint8Array>,
  ): void {
    const { endpoint, consistency, subscriber, answerId = 0 } = request;
    const onAnswer = (use: (bytes: Uint8Array) => void) => void answer.then(use, () => undefined);
    if (endpoint === answerChanges.name) {
      const asked = decode(answerChanges.request, request.body);
      this.calls.push({ from, to, kind: kindOfChanges(request, asked) });
      this.#drop(asked.subscriber, asked.forgotten);
      onAnswer((bytes) => {
        const { body } = decode(answerEnvelopeCodec, bytes);
        this.#drop(asked.subscriber, decode(answerChanges.response, body).changed);
      });
    } else if (subscriber) {
      this.calls.push({ from, to, kind: 'read' });
      const { answers } = this.#subscription(`${from} ${consistency}`, subscriber);
      onAnswer((bytes) => {
        const isTracked = Boolean(decode(answerEnvelopeCodec, bytes).session);
        if (isTracked) answers.set(answerId, `${consistency} ${endpoint}`);
      });
    } else {
      this.calls.push({ from, to, kind: endpoint === 'Status.Ping' ? 'ping' : endpoint });
    }
  }

  #subscription(key: string, name: string): Subscription {
    const known = this.#subscriptions.get(key);
    const subscription = known?.name === name ? known : { name, answers: new Map() };
    this.#subscriptions.set(key, subscription);
    return subscription;
  }

  #drop(subscriber: string, answerIds: readonly number[]): void {
    const subscription = [...this.#subscriptions.values()].find(({ name }) => name === subscriber);
    for (const answerId of answerIds) subscription?.answers.delete(answerId);
  }
}

function kindOfChanges({ minIndex }: RequestEnvelope, asked: ChangesRequest): string {
  if (minIndex > 0) return 'long poll';
  if (asked.isStale) return 'stale confirmation';
  return asked.stalePosition === undefined ? 'confirmation' : 'joint confirmation';
}

function decode<Value>(codec: Codec<Value>, bytes: Uint8Array): Value {
  const value = codec.decode(bytes);
  if (isMalformed(value)) throw new Error(value.reason);
  return value;
}
