import { type Endpoint, shuffle } from '@konsul/runtime/core/internal';
import { formatAddress, isSameAddress } from '@konsul/swim/core/internal';
import type { SerfContext } from '../context.js';
import type { MemberRecord } from '../member-table.js';
import type { QueryMessage, QueryResponseMessage, RelayMessage } from '../messages.js';

/** The memberlist protocol version that a member needs in order to relay answers. */
const RELAY_PROTOCOL = 5;
/** First byte of a relay message. A relay message inside another one is refused. */
const RELAY_TYPE = 9;

/** The content of an answer. */
export interface Answer {
  readonly isAck: boolean;
  readonly payload: Uint8Array;
}

/** Sends answers to the asking member, directly and through other members. */
export class QueryAnswers {
  readonly #context: SerfContext;
  /** Receives this member's answers to its own queries, which bypass the network. */
  readonly #takeOwn: (message: QueryResponseMessage) => void;

  constructor(context: SerfContext, takeOwn: (message: QueryResponseMessage) => void) {
    this.#context = context;
    this.#takeOwn = takeOwn;
  }

  /** The encoded answer, to compare its size with the limit. */
  encode(query: QueryMessage, answer: Answer): Uint8Array {
    return this.#context.codec.encode(this.#message(query, answer));
  }

  send(query: QueryMessage, answer: Answer): void {
    if (this.#isOurs(query)) {
      this.#takeOwn(this.#message(query, answer));
      return;
    }
    const bytes = this.encode(query, answer);
    this.#context.send(this.#originOf(query), bytes);
    this.#sendByOthers(query, bytes);
  }

  /**
   * Forwards a relayed query answer to the asking member. Rejects it if the receiver is not a known
   * member, or if the inner message is empty, too large or itself a relay message.
   */
  onRelay(message: RelayMessage, from: Endpoint): void {
    const { config } = this.#context;
    const isFit =
      message.message.length > 0 &&
      message.message.length <= config.queryResponseBytesMax &&
      message.message[0] !== RELAY_TYPE;
    const receiver = isFit ? this.#findReceiver(message) : undefined;
    // Refuse a receiver that is not a known member, so that nobody can use us to send packets to
    // arbitrary addresses.
    if (receiver === undefined) this.#context.reject('serf-relay-refused', from);
    else this.#context.send(receiver.view.endpoint, new Uint8Array(message.message));
  }

  #message(query: QueryMessage, answer: Answer): QueryResponseMessage {
    const { time, id } = query;
    return { type: 'query-response', time, id, from: this.#context.localName, ...answer };
  }

  #isOurs(query: QueryMessage): boolean {
    const local = this.#context.swim.localMember;
    return (
      this.#context.isLocal(query.sourceNode) &&
      local !== undefined &&
      local.port === query.port &&
      isSameAddress(local.address, query.address)
    );
  }

  #originOf(query: QueryMessage): Endpoint {
    const place = { host: formatAddress(query.address), port: query.port };
    return query.sourceNode === '' ? place : { ...place, name: query.sourceNode };
  }

  #sendByOthers(query: QueryMessage, message: Uint8Array): void {
    const { members, config, codec } = this.#context;
    if (query.relayFactor === 0 || members.size < query.relayFactor + 1) return;
    const { address, port, sourceNode: node } = query;
    const bytes = codec.encode({ type: 'relay', address, port, node, message });
    if (bytes.length > config.queryResponseBytesMax) {
      this.#context.count('query_relay_too_large');
      return;
    }
    for (const relay of this.#pickRelays(query.relayFactor)) {
      this.#context.send(relay.view.endpoint, bytes);
    }
  }

  #pickRelays(count: number): readonly MemberRecord[] {
    const { members, rng } = this.#context;
    const able: MemberRecord[] = [];
    for (const record of members.all()) {
      const isAble =
        record.status === 'alive' &&
        !this.#context.isLocal(record.name) &&
        record.view.gossipVersions.max >= RELAY_PROTOCOL;
      if (isAble) able.push(record);
    }
    return shuffle(rng, able).slice(0, count);
  }

  /**
   * Finds the member with this name, address and port. If the name is empty, as from Serf releases
   * before 0.9, address and port alone decide.
   */
  #findReceiver({ node, address, port }: RelayMessage): MemberRecord | undefined {
    const isThere = (record: MemberRecord | undefined): boolean =>
      record !== undefined &&
      record.gossiped.port === port &&
      isSameAddress(record.gossiped.address, address);
    const { members } = this.#context;
    if (node !== '') {
      const named = members.get(node);
      return isThere(named) ? named : undefined;
    }
    for (const record of members.all()) {
      if (isThere(record)) return record;
    }
    return undefined;
  }
}
