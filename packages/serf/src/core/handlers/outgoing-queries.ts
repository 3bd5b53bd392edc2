import type { SerfContext } from '../context.js';
import type { QueryReply } from '../effect.js';
import type { QueryFilter, QueryMessage, QueryResponseMessage } from '../messages.js';
import { compileFilters } from '../query-filter.js';
import { defaultQueryTimeoutMs } from '../query-timeout.js';
import { OpenQuery } from './open-query.js';

/** First Serf protocol with queries. */
const QUERY_PROTOCOL = 4;

/** A query to send, with the handlers of its replies. */
export interface QueryRequest {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly filters?: readonly QueryFilter[];
  readonly wantsAck?: boolean;
  /** Whether the members should send a response in addition to an ack. Default true. */
  readonly wantsResponse?: boolean;
  /** A member that is known not to reply, so the query does not wait for it. */
  readonly silentName?: string;
  readonly relayFactor?: number;
  readonly timeoutMs?: number;
  /** Called when the query was sent, before the first reply. */
  readonly onStart?: (query: OpenQuery) => void;
  readonly onReply: (reply: QueryReply) => void;
  readonly onEnd: () => void;
}

/** The reason why a query was not sent. */
export interface QueryRefusal {
  readonly reason: 'unsupported' | 'too-large' | 'too-many-queries';
  readonly detail: string;
}

/** Sends queries and collects the replies. */
export class OutgoingQueries {
  readonly #context: SerfContext;
  /** Handles our own query as if it was received. */
  readonly #applyLocally: (message: QueryMessage) => void;
  /** Open queries by Lamport time, which is different for each of our queries. */
  readonly #open = new Map<number, OpenQuery>();

  constructor(context: SerfContext, applyLocally: (message: QueryMessage) => void) {
    this.#context = context;
    this.#applyLocally = applyLocally;
  }

  /** Sends a query. @returns the reason why it was not sent, or undefined. */
  send(request: QueryRequest): QueryRefusal | undefined {
    const { codec, config, queryClock } = this.#context;
    if (config.protocolVersion < QUERY_PROTOCOL) {
      const detail = `protocol ${config.protocolVersion} has no queries, ${QUERY_PROTOCOL} is needed`;
      return { reason: 'unsupported', detail };
    }
    if (this.#open.size >= config.openQueryCountMax) {
      return { reason: 'too-many-queries', detail: `${this.#open.size} queries are open` };
    }
    const message = this.#message(request);
    const bytes = codec.encode(message);
    // Refuse a query that is too large for a packet. It would reach no member, because push-pull
    // exchanges do not carry queries.
    for (const [bytesMax, what] of [
      [config.queryBytesMax, 'are allowed'],
      [this.#context.swim.broadcastBytesMax, 'fit into a packet'],
    ] as const) {
      if (bytes.length <= bytesMax) continue;
      const detail = `query of ${bytes.length} bytes, at most ${bytesMax} ${what}`;
      return { reason: 'too-large', detail };
    }
    queryClock.increment();
    const query = this.#register(request, message);
    request.onStart?.(query);
    this.#applyLocally(message);
    this.#context.spreadQuery(message, { bytes });
    return undefined;
  }

  /** Whether this is one of our queries that still accepts replies. */
  isOpen(time: number, id: number): boolean {
    return this.#open.get(time)?.options.id === id;
  }

  onResponse(message: QueryResponseMessage): void {
    const query = this.#open.get(message.time);
    if (query === undefined || query.options.id !== message.id) return;
    const kind = message.isAck ? 'acks' : 'responses';
    const admission = query.take(message);
    if (admission === 'new') this.#context.count(`query_${kind}`);
    else if (admission === 'duplicate') this.#context.count(`query_duplicate_${kind}`);
    else this.#context.reject('serf-query-limit');
    this.#endIfComplete(query);
  }

  /** A member is gone, so its replies are no longer expected. */
  onMemberGone(name: string): void {
    for (const query of [...this.#open.values()]) {
      query.forget(name);
      this.#endIfComplete(query);
    }
  }

  end(query: OpenQuery): void {
    if (!this.#open.delete(query.options.time)) return;
    this.#context.deadlines.cancel(query.deadline);
    query.options.onEnd();
  }

  /** The time for replies if none is given. */
  defaultTimeoutMs(): number {
    const { config, swim } = this.#context;
    return defaultQueryTimeoutMs({
      gossipIntervalMs: config.swim.gossipIntervalMs,
      timeoutMultiplier: config.queryTimeoutMultiplier,
      memberCount: Math.max(1, swim.liveMemberCount),
    });
  }

  #message(request: QueryRequest): QueryMessage {
    const { queryClock, rng, swim, localName } = this.#context;
    const local = swim.localMember;
    return {
      type: 'query',
      time: queryClock.time,
      id: rng.uint32() >>> 1,
      address: local?.address ?? new Uint8Array(4),
      port: local?.port ?? 0,
      sourceNode: localName,
      filters: request.filters ?? [],
      wantsAck: request.wantsAck ?? false,
      isNoBroadcast: false,
      relayFactor: request.relayFactor ?? 0,
      timeoutMs: request.timeoutMs ?? this.defaultTimeoutMs(),
      name: request.name,
      payload: request.payload,
    };
  }

  #register(request: QueryRequest, message: QueryMessage): OpenQuery {
    const { nowMs, deadlines, swim } = this.#context;
    const query = new OpenQuery({
      time: message.time,
      id: message.id,
      deadlineMs: nowMs + message.timeoutMs,
      wantsAck: message.wantsAck,
      wantsResponse: request.wantsResponse ?? true,
      askedNames: this.#askedNames(message.filters).filter((name) => name !== request.silentName),
      replyCountMax: Math.max(1, swim.liveMemberCount),
      onReply: request.onReply,
      onEnd: request.onEnd,
    });
    this.#open.set(message.time, query);
    query.deadline = deadlines.schedule(query.options.deadlineMs, () => this.end(query));
    return query;
  }

  #askedNames(filters: readonly QueryFilter[]): string[] {
    const { swim, members } = this.#context;
    const isAsked = compileFilters(filters);
    const names: string[] = [];
    for (const { name } of swim.liveMembers()) {
      if (isAsked(name, members.get(name)?.tags ?? {})) names.push(name);
    }
    return names;
  }

  #endIfComplete(query: OpenQuery): void {
    if (this.#context.config.isQueryEndedEarly && query.isComplete) this.end(query);
  }
}
