import { createHash, randomUUID } from 'node:crypto';
import { createConnectionPool } from '@konsul/rpc';
import { decode, encode, fieldsOf, NO_BYTES } from './protobuf-fields.mjs';

// Field numbers of the agent's request/envelope-codec.ts, cache/changes-endpoint.ts and lists/wire.ts.
const REQUEST = {
  endpoint: 1,
  datacenter: 2,
  token: 3,
  consistency: 4,
  minIndex: 5,
  waitMs: 6,
  body: 8,
  takesLong: 9,
  subscriber: 16,
  answerId: 17,
  takesParts: 22,
  heldParts: 23,
  partsWeightMax: 24,
  mayRefuse: 40,
};
const ANSWER = { index: 1, body: 5, isLong: 6, session: 16, isInParts: 22 };
export const CHANGES_REQUEST = {
  subscriber: 1,
  session: 2,
  isStale: 3,
  seenCount: 4,
  stalePosition: 8,
};
export const CHANGES = { isTracked: 1, reportCount: 2, changed: 3 };
const STEP = { from: 1, count: 2, part: 3 };
const HASH_BYTES = 16;

/**
 * Makes the calls of a client agent that watches one service, over a TLS connection of its own. It
 * decodes no lists, sends no pings and does not gossip, so that one process can run thousands.
 */
export class StandIn {
  /** The index of the last list. */
  index = 0;
  #pool;
  #peer;
  #token;
  #subscriber = randomUUID();
  #session = NO_BYTES;
  #answerId = 0;
  #seenCount = 0;
  #hashes = Buffer.alloc(0);

  constructor({ host, token, server, tls }) {
    const identity = { datacenter: 'dc1', nodeName: `stand-in-${host}`, nodeId: randomUUID() };
    this.#pool = createConnectionPool({ identity, tls, localHost: host });
    this.#peer = { ...server, datacenter: 'dc1', useTls: true };
    this.#token = token;
  }

  /** Calls an endpoint. @returns the fields of the answer's envelope, with the whole body. */
  async call(endpoint, fields = {}) {
    const request = encode(REQUEST, { endpoint, token: this.#token, takesLong: 1, ...fields });
    const options = { timeoutMs: 0, isUnordered: true };
    const answer = decode(
      ANSWER,
      await this.#pool.call(this.#peer, 'konsul.request', request, options),
    );
    if (!answer.isLong) return answer;
    const chunks = [];
    for await (const chunk of this.#pool.callStreaming(
      this.#peer,
      'konsul.request-long',
      request,
      options,
    )) {
      chunks.push(chunk);
    }
    const body = Buffer.concat(chunks.slice(1).map((chunk) => chunk.subarray(1)));
    return { ...decode(ANSWER, chunks[0]), body };
  }

  /** Reads the health of a service, and has the server track the answer. */
  async read(service) {
    this.#answerId += 1;
    const { index, body, session, isInParts } = await this.call('Health.ServiceNodes', {
      body: encode({ service: 1 }, { service }),
      subscriber: this.#subscriber,
      answerId: this.#answerId,
      takesParts: 1,
      heldParts: this.#hashes,
    });
    this.index = index;
    this.#session = session;
    const steps = isInParts ? [...fieldsOf(body)].map(([, step]) => decode(STEP, step)) : [];
    this.#hashes = Buffer.concat(
      steps.map(({ from = 0, count, part }) =>
        part === undefined
          ? this.#hashes.subarray(from * HASH_BYTES, (from + count) * HASH_BYTES)
          : createHash('sha256').update(part).digest().subarray(0, HASH_BYTES),
      ),
    );
  }

  /** Resolves when the server reports that the last list has changed. */
  async changed() {
    const names = { subscriber: this.#subscriber, session: this.#session };
    const body = encode(CHANGES_REQUEST, { ...names, seenCount: this.#seenCount });
    const answer = await this.call('Internal.AnswerChanges', { body, minIndex: 1 });
    const { isTracked, reportCount = 0 } = decode(CHANGES, answer.body);
    // The server forgets an agent that was silent for minutes. The next read begins a new session.
    this.#seenCount = isTracked ? reportCount : 0;
  }

  close() {
    return this.#pool.close();
  }
}
