import { Buffer } from 'node:buffer';
import { type Clock, pick, type Rng, TokenBucket } from '@konsul/runtime';
import type { RequestGateway } from '../../request/gateway.js';
import type { AnswerBasis } from '../../request/kept/answer-basis.js';
import { type Keepable, KeptAnswers } from '../../request/kept/kept-answers.js';
import { KeptReads } from '../../request/kept/kept-reads.js';
import type { DnsResolver } from './resolver.js';
import type { DnsResponse } from './response.js';

/** The memory for the results of reads, and that for finished responses. */
const READ_BYTES_MAX = 16_777_216;
const RESPONSE_BYTES_MAX = 16_777_216;
/** The memory that a kept response takes besides its bytes. */
const OVERHEAD_BYTES = 150;
/** A message begins with an id that its sender chooses. Source: RFC 1035 section 4.1.1. */
const ID_BYTES = 2;
const QUESTION_BYTES_MAX = 512;

/** A question needs this many responses, each shuffled by itself, before one of them is repeated. */
const ORDER_COUNT_MIN = 8;
/** How many of its newest responses a question keeps. */
const ORDER_COUNT_MAX = 16;
/**
 * This many questions are shuffled anew, although they have enough responses. So an agent with little
 * load repeats no order, and a busy one replaces its orders in turn: over time, each instance gets the
 * same share of clients.
 */
const SHUFFLES_PER_SECOND = 50;

export interface ReadyQuestionsOptions {
  readonly gateway: RequestGateway;
  /** Makes a resolver that reads through a gateway, and reports when it asks other DNS servers. */
  readonly resolverOver: (gateway: RequestGateway, onForeignHost: () => void) => DnsResolver;
  /** Returns another value after each change of the configuration. */
  readonly configVersion: () => unknown;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** The work on one question. */
export interface Lookup {
  /** Answers from kept results where it can. */
  readonly resolver: DnsResolver;
  /** Keeps the response to a question over UDP, if it follows from kept results alone. */
  keep(question: Uint8Array, answer: { response: DnsResponse; bytes: Uint8Array }): void;
}

/** The facts that a response was made from. */
interface Origin {
  readonly bases: readonly AnswerBasis[];
  readonly configVersion: unknown;
  /** The serial number in its SOA record, which is the time in seconds; undefined: it has none. */
  readonly serial: number | undefined;
}

interface ReadyQuestion extends Origin, Keepable {
  /** Responses with the instances in different orders, the oldest first. */
  readonly orders: Uint8Array[];
}

/**
 * Answers repeated DNS questions cheaply, in two steps. The results of reads are kept, so that a
 * response needs no server. The bytes of responses are kept, so that a busy agent need not make each.
 */
export class ReadyQuestions {
  readonly #options: ReadyQuestionsOptions;
  readonly #reads: KeptReads;
  readonly #questions = new KeptAnswers<ReadyQuestion>(RESPONSE_BYTES_MAX);
  readonly #shuffles: TokenBucket;

  constructor(options: ReadyQuestionsOptions) {
    this.#options = options;
    this.#reads = new KeptReads(options.gateway, READ_BYTES_MAX);
    const size = { capacityCount: SHUFFLES_PER_SECOND, refillMs: 1000 / SHUFFLES_PER_SECOND };
    this.#shuffles = new TokenBucket({ ...size, nowMs: options.clock.nowMs() });
  }

  /** The response to a message over UDP; undefined: it must be made. Never throws. */
  find(question: Uint8Array, nowMs: number): Uint8Array | 'rate-limited' | undefined {
    const key = keyOf(question);
    const ready = key === undefined ? undefined : this.#questions.find(key);
    if (ready === undefined || ready.orders.length < ORDER_COUNT_MIN) return undefined;
    if (this.#shuffles.take(nowMs) || !this.#holds(ready)) return undefined;
    try {
      for (const basis of ready.bases) basis.admit();
    } catch {
      return 'rate-limited';
    }
    const answer = Buffer.from(pick(this.#options.rng, ready.orders) as Uint8Array);
    for (let at = 0; at < ID_BYTES; at += 1) answer[at] = question[at] as number;
    return answer;
  }

  begin(): Lookup {
    const { gateway, resolverOver } = this.#options;
    const configVersion = this.#options.configVersion();
    const bases: AnswerBasis[] = [];
    let isRepeatable = true;
    const spoil = (): void => {
      isRepeatable = false;
    };
    const recording: RequestGateway = {
      read: async (endpoint, request, options = {}) => {
        const read = await this.#reads.read(endpoint, request, options).catch((error: unknown) => {
          spoil();
          throw error;
        });
        if (read.basis === undefined) spoil();
        else bases.push(read.basis);
        return read.answer;
      },
      serve: (endpoint, request, options) => {
        spoil();
        return gateway.serve(endpoint, request, options);
      },
      write: () => Promise.reject(new TypeError('a DNS question writes nothing')),
    };
    return {
      resolver: resolverOver(recording, spoil),
      keep: (question, { response, bytes }) => {
        if (!isRepeatable || bases.length === 0) return;
        this.#keep(question, bytes, { bases, configVersion, serial: serialOf(response) });
      },
    };
  }

  stop(): void {
    this.#reads.stop();
    this.#questions.clear();
  }

  #holds({ bases, configVersion, serial }: Origin): boolean {
    if (configVersion !== this.#options.configVersion()) return false;
    if (serial !== undefined && serial !== Math.floor(this.#options.clock.wallMs() / 1000)) {
      return false;
    }
    return bases.every((basis) => typeof basis.check() === 'object');
  }

  #keep(question: Uint8Array, answer: Uint8Array, origin: Origin): void {
    const key = keyOf(question);
    // Some clients never repeat the bytes of a question: they add a cookie, or vary the letter case.
    if (key === undefined || !this.#questions.isRepeated(key)) return;
    // Copy the bytes: they may be a small part of a large buffer.
    const order = new Uint8Array(answer);
    const known = this.#questions.find(key);
    if (known !== undefined && isSameOrigin(known, origin)) {
      if (known.orders.push(order) > ORDER_COUNT_MAX) known.orders.shift();
      return;
    }
    const bytes = key.length + ORDER_COUNT_MAX * (order.length + OVERHEAD_BYTES);
    this.#questions.keep(key, { ...origin, orders: [order], bytes, release: () => undefined });
  }
}

/** The bytes of a question without its id; undefined: responses to it are not kept. */
function keyOf(question: Uint8Array): string | undefined {
  const { buffer, byteOffset, length } = question;
  if (length <= ID_BYTES || length > QUESTION_BYTES_MAX) return undefined;
  const bytes = Buffer.isBuffer(question) ? question : Buffer.from(buffer, byteOffset, length);
  return bytes.toString('latin1', ID_BYTES);
}

function serialOf({ answers, authorities }: DnsResponse): number | undefined {
  return [...answers, ...authorities].find((record) => record.type === 'SOA')?.serial;
}

function isSameOrigin(left: Origin, right: Origin): boolean {
  return (
    left.configVersion === right.configVersion &&
    left.serial === right.serial &&
    left.bases.length === right.bases.length &&
    left.bases.every((basis) => right.bases.includes(basis))
  );
}
