import { routeProblem } from '@konsul/federation-router/core';
import type { CancelSignal, TurnSource } from '@konsul/runtime';
import { isMalformed } from '../store/codec.js';
import type { Endpoint } from './endpoint.js';
import type { AnswerEnvelope, AnswerMetadata, RequestEnvelope } from './envelope.js';
import type { Job } from './load/job.js';
import { cutLongAnswer, type LongAnswer, wholeMessage, wholeValue } from './long-answer.js';
import { RequestError } from './request-error.js';
import type { CacheOptions, ReadOptions } from './requester.js';
import { askedWaitMs } from './wait-time.js';
import { PART_WEIGHT_MAX, weightOf } from './weight.js';

/** The options of a request that are forwarded with it to other agents. */
export type CallOptions = Omit<RequestEnvelope, 'endpoint' | 'body' | 'takesLong' | 'mayRefuse'>;

/**
 * The sender of a call: this process, an agent that tries another server if this one cannot serve,
 * any other agent, or a cache that repeats a read.
 */
export type CallOrigin = 'here' | 'choosing-peer' | 'peer' | 'cache';

/** How a caller treats an answer that is too long for one message. */
export type LongAnswerUse =
  /** The caller reads the answer in parts. */
  | 'parts'
  /** As `parts`, and the caller already knows that the answer is long. */
  | 'known-long'
  /** The caller wants a notice that the answer is long, and then requests the parts. */
  | 'notice'
  /** The caller accepts only answers in one piece, as agents of Konsul's first release do. */
  | 'whole';

/** The size above which an answer is sent in parts, if the caller supports that. */
const WHOLE_BYTES_MAX = 262_144;

/**
 * The maximum size of an answer that is sent in one piece, which is the most that a frame can hold.
 */
const MESSAGE_BYTES_MAX = 16_777_216;

/** The memory of a message and its decoded value, as a multiple of its bytes. */
export const DECODED_SIZE_FACTOR = 6;

/**
 * A request in flight. A request that came as a value is encoded only if it is forwarded, and one
 * that came as bytes is decoded only where it is answered.
 */
export class Call {
  readonly endpoint: Endpoint;
  readonly options: CallOptions;
  readonly signal: CancelSignal | undefined;
  readonly longAnswerUse: LongAnswerUse;
  origin: CallOrigin = 'here';
  /** Set if a caller in this process wants to cache the answer. */
  onValidator: CacheOptions['onValidator'];
  confirmedSinceMs: CacheOptions['confirmedSinceMs'];
  onInterrupted: ReadOptions['onInterrupted'];
  onProgress: ReadOptions['onProgress'];
  /** Set by the request path. Without a job, the call's work is neither queued nor counted. */
  job: Job | undefined;
  #request: unknown;
  #body: Uint8Array | undefined;

  private constructor(
    endpoint: Endpoint,
    options: CallOptions,
    caller: Pick<Call, 'signal' | 'longAnswerUse'>,
  ) {
    this.endpoint = endpoint;
    this.options = options;
    this.signal = caller.signal;
    // A request that is unsafe to repeat must get its answer in one piece, because fetching an
    // answer in parts sends the request a second time.
    this.longAnswerUse = isRepeatable(endpoint) ? caller.longAnswerUse : 'whole';
  }

  static ofRequest(endpoint: Endpoint, request: unknown, options: ReadOptions): Call {
    const { tenant, node } = options;
    const call = new Call(
      endpoint,
      {
        datacenter: options.datacenter ?? '',
        token: options.token ?? '',
        consistency: options.consistency ?? 'default',
        minIndex: options.minIndex ?? 0,
        // Round up: agents exchange whole milliseconds, but a Go duration may include a fraction.
        waitMs: Math.ceil(options.waitMs ?? 0),
        maxStaleMs: Math.ceil(options.maxStaleMs ?? 0),
        ...(options.isDurable === true && endpoint.kind !== 'read' ? { isDurable: true } : {}),
        ...(tenant === undefined ? {} : { tenant, route: [tenant] }),
        ...(node === undefined ? undefined : { node }),
        ...purposeOf(options),
      },
      { signal: options.signal, longAnswerUse: 'parts' },
    );
    call.#request = request;
    call.onValidator = options.onValidator;
    call.confirmedSinceMs = options.confirmedSinceMs;
    call.onInterrupted = options.onInterrupted;
    call.onProgress = options.onProgress;
    return call;
  }

  static ofEnvelope(
    endpoint: Endpoint,
    envelope: RequestEnvelope,
    caller: Pick<Call, 'signal' | 'longAnswerUse'>,
  ): Call {
    const { endpoint: _, body, takesLong: __, mayRefuse, ...options } = envelope;
    const call = new Call(endpoint, options, caller);
    call.origin = mayRefuse === true ? 'choosing-peer' : 'peer';
    call.#body = body;
    return call;
  }

  /**
   * Returns the same call with another parent span for tracing. With undefined, the call is
   * unchanged.
   */
  withTraceparent(traceparent: string | undefined): Call {
    return traceparent === undefined ? this : this.with({ traceparent });
  }

  /** The same call with other options, to be sent to another agent. */
  with(options: Partial<CallOptions>, longAnswerUse: LongAnswerUse = this.longAnswerUse): Call {
    const caller = { signal: this.signal, longAnswerUse };
    return this.#copy(Object.assign({}, this.options, options), caller);
  }

  /** The same call, which another signal cancels. */
  withSignal(signal: CancelSignal): Call {
    const call = this.#copy(this.options, { signal, longAnswerUse: this.longAnswerUse });
    call.onValidator = this.onValidator;
    return call;
  }

  /** The same read for a cache to repeat. It keeps neither its caller nor a received frame in memory. */
  detached(): Call {
    const { datacenter, token, consistency, maxStaleMs, route = [] } = this.options;
    const options = { datacenter, token, consistency, maxStaleMs, route, minIndex: 0, waitMs: 0 };
    const call = new Call(this.endpoint, options, { signal: undefined, longAnswerUse: 'notice' });
    call.origin = 'cache';
    call.#body = new Uint8Array(this.body);
    return call;
  }

  /** A blocking query with the rest of its waiting time; any other call unchanged. */
  withTimeLeft(elapsedMs: number): Call {
    if (this.options.minIndex === 0 || elapsedMs <= 0) return this;
    const waitMs = Math.ceil(askedWaitMs(this.options.waitMs) - elapsedMs);
    return this.with(waitMs > 0 ? { waitMs } : { minIndex: 0 });
  }

  #copy(options: CallOptions, caller: Pick<Call, 'signal' | 'longAnswerUse'>): Call {
    const call = new Call(this.endpoint, options, caller);
    call.origin = this.origin;
    call.job = this.job;
    call.onInterrupted = this.onInterrupted;
    call.onProgress = this.onProgress;
    call.#request = this.#request;
    call.#body = this.#body;
    return call;
  }

  /**
   * The decoded request.
   * @throws RequestError INVALID if a peer sent bytes that cannot be decoded.
   */
  get request(): unknown {
    if (this.#request === undefined && this.#body !== undefined) {
      const request = this.endpoint.request.decode(this.#body);
      if (isMalformed(request)) {
        throw new RequestError('INVALID', `malformed ${this.endpoint.name}: ${request.reason}`);
      }
      this.#request = request;
    }
    return this.#request;
  }

  /** The encoded request. */
  get body(): Uint8Array {
    this.#body ??= this.endpoint.request.encode(this.#request);
    return this.#body;
  }

  /** The request in the form in which it is sent to another agent. */
  envelope(mayRefuse: boolean = false): RequestEnvelope {
    const takesLong = this.longAnswerUse !== 'whole';
    return {
      endpoint: this.endpoint.name,
      ...this.options,
      body: this.body,
      ...(takesLong ? { takesLong } : {}),
      ...(mayRefuse ? { mayRefuse } : {}),
    };
  }
}

function purposeOf({
  datacenter = '',
  namedDatacenter,
  isOverview,
}: ReadOptions): Pick<CallOptions, 'isNamed' | 'isOverview'> | undefined {
  if (datacenter === '') return undefined;
  if (isOverview === true) return { isOverview };
  return namedDatacenter === datacenter ? { isNamed: true } : undefined;
}

/** Whether a call may be repeated if its answer is lost. */
export function isRepeatable(endpoint: Endpoint): boolean {
  return endpoint.kind === 'read' || (endpoint.kind === 'server' && endpoint.isRepeatable);
}

/**
 * Whether the answer to a read may be cached and reused. Blocking queries do not qualify, nor do
 * consistent reads, which need a quorum each time.
 */
export function isKeepable({ options }: Call): boolean {
  return options.minIndex === 0 && options.consistency !== 'consistent';
}

/** An answer in flight. Like a {@link Call}, it is encoded and decoded as late as possible. */
export class Answer {
  readonly metadata: AnswerMetadata;
  /** Set if the answer is too long to be one value or message. */
  readonly long: LongAnswer | undefined;
  readonly #endpoint: Endpoint;
  #value: unknown;
  #body: Uint8Array | undefined;
  #isNotice = false;
  #original: Answer | undefined;

  private constructor(endpoint: Endpoint, metadata: AnswerMetadata, long?: LongAnswer) {
    this.#endpoint = endpoint;
    this.metadata = metadata;
    this.long = long;
  }

  static ofValue(endpoint: Endpoint, value: unknown, metadata: AnswerMetadata): Answer {
    const answer = new Answer(endpoint, metadata);
    answer.#value = value;
    return answer;
  }

  /**
   * With `turns`, a body that is too large for one turn of the event loop is decoded in several
   * turns.
   */
  static ofEnvelope(
    endpoint: Endpoint,
    { body, isLong: _, ...metadata }: AnswerEnvelope,
    turns?: TurnSource,
  ): Answer {
    const isHeavy = turns !== undefined && body.length > PART_WEIGHT_MAX;
    const long = isHeavy ? cutLongAnswer(endpoint.response, body, turns) : undefined;
    const answer = new Answer(endpoint, metadata, long);
    answer.#body = body;
    return answer;
  }

  /**
   * Makes a placeholder that only says that the answer is long. The content has to be fetched
   * separately.
   */
  static ofNotice(endpoint: Endpoint, envelope: AnswerEnvelope): Answer {
    const answer = Answer.ofEnvelope(endpoint, envelope);
    answer.#isNotice = true;
    return answer;
  }

  static ofParts(endpoint: Endpoint, long: LongAnswer, metadata: AnswerMetadata): Answer {
    return new Answer(endpoint, metadata, long);
  }

  get isNotice(): boolean {
    return this.#isNotice;
  }

  /** Whether the answer can be read many times, unlike a stream. */
  get isInMemory(): boolean {
    return (
      this.#body !== undefined || this.long === undefined || this.long.sharedWeight !== undefined
    );
  }

  /** The memory of the answer once it is decoded. Undefined for a stream. */
  get heldBytes(): number | undefined {
    if (this.#body !== undefined) return DECODED_SIZE_FACTOR * this.#body.length;
    return this.long === undefined ? weightOf(this.#value) : this.long.sharedWeight;
  }

  /** The same answer with its own copy of the bytes, which may be a small part of a large buffer. */
  toKeep(turns: TurnSource): Answer {
    if (this.#body === undefined || this.#isNotice) return this;
    const envelope = { ...this.metadata, body: new Uint8Array(this.#body) };
    return Answer.ofEnvelope(this.#endpoint, envelope, turns);
  }

  /** An answer that is in memory, for one more caller. A short one is decoded once for all. */
  reused(changes: Partial<AnswerMetadata>, turns: TurnSource): Answer {
    const body = this.#body;
    const long =
      this.long && body ? cutLongAnswer(this.#endpoint.response, body, turns) : this.long;
    const answer = this.#copy(Object.assign({}, this.metadata, changes), long);
    answer.#original = this;
    return answer;
  }

  /** The same answer without the session in which its source tracks it. */
  untracked(): Answer {
    const { session: _, validMs: __, leaseMs: ___, ...metadata } = this.metadata;
    return this.#copy(metadata, this.long);
  }

  /** Returns the same answer, which tells `count` the size of each message of a long list. */
  counted(count: (bytes: number) => void): Answer {
    const { long } = this;
    if (long === undefined) return this;
    const messages = async function* (): AsyncGenerator<Uint8Array> {
      for await (const message of long.messages()) {
        count(message.length);
        yield message;
      }
    };
    return new Answer(this.#endpoint, this.metadata, { ...long, messages });
  }

  /** Returns the same answer with one more datacenter added to the route that it came through. */
  through(datacenter: string): Answer {
    const { route: claimed = [] } = this.metadata;
    // The route ends up in a header, and another datacenter may send any text.
    const route = [datacenter, ...(routeProblem(claimed) === undefined ? claimed : [])];
    return this.#copy(Object.assign({}, this.metadata, { route }), this.long);
  }

  #copy(metadata: AnswerMetadata, long: LongAnswer | undefined): Answer {
    const answer = new Answer(this.#endpoint, metadata, long);
    answer.#value = this.#value;
    answer.#body = this.#body;
    answer.#isNotice = this.#isNotice;
    return answer;
  }

  /**
   * Returns the decoded answer. Rejects with RequestError INTERNAL if a peer sent bytes that cannot
   * be decoded.
   */
  async value(): Promise<unknown> {
    if (this.long !== undefined) return await wholeValue(this.long);
    if (this.#original !== undefined) return await this.#original.value();
    if (this.#value === undefined && this.#body !== undefined) {
      const value = this.#endpoint.response.decode(this.#body);
      if (isMalformed(value)) {
        throw new RequestError(
          'INTERNAL',
          `malformed answer of ${this.#endpoint.name}: ${value.reason}; check the server's log and release`,
        );
      }
      this.#value = value;
    }
    return this.#value;
  }

  /**
   * The answer in the form in which it is sent to another agent. For a long answer, this may be
   * only a notice that it is long.
   */
  async envelope(use: LongAnswerUse, signal?: CancelSignal): Promise<AnswerEnvelope> {
    const bytesMax = use === 'whole' ? MESSAGE_BYTES_MAX : WHOLE_BYTES_MAX;
    const body = this.#isNotice ? undefined : await this.#wholeBody(bytesMax, signal);
    if (body !== undefined && (use === 'whole' || body.length <= bytesMax)) {
      return { body, ...this.metadata };
    }
    if (use !== 'whole') return { ...this.metadata, body: new Uint8Array(0), isLong: true };
    throw new RequestError(
      'INTERNAL',
      `the answer has more than the ${bytesMax} bytes that an agent of the first release takes`,
    );
  }

  /** The messages of the answer. An answer that is not long has a single message. */
  async *messages(): AsyncGenerator<Uint8Array> {
    if (this.long === undefined || this.#body !== undefined) yield this.#ownBody();
    else yield* this.long.messages();
  }

  async #wholeBody(bytesMax: number, signal?: CancelSignal): Promise<Uint8Array | undefined> {
    const isWhole = this.long === undefined || this.#body !== undefined;
    return isWhole ? this.#ownBody() : await wholeMessage(this.long, bytesMax, signal);
  }

  #ownBody(): Uint8Array {
    this.#body ??= this.#endpoint.response.encode(this.#value);
    return this.#body;
  }
}
