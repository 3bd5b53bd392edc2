import type { Deadline } from '@konsul/runtime/core/internal';
import type { SerfTimer } from '../context.js';
import type { QueryReply } from '../effect.js';
import type { QueryResponseMessage } from '../messages.js';

/** The properties of a query that are needed to collect its replies. */
export interface OpenQueryOptions {
  readonly time: number;
  readonly id: number;
  readonly deadlineMs: number;
  readonly wantsAck: boolean;
  /** Known members that were asked. The query is complete when all of them have replied. */
  readonly askedNames: readonly string[];
  /** Whether the members should send a response in addition to an ack. */
  readonly wantsResponse: boolean;
  /** Maximum number of acks that are accepted. The same limit applies separately to responses. */
  readonly replyCountMax: number;
  readonly onReply: (reply: QueryReply) => void;
  /** Called once. */
  readonly onEnd: () => void;
}

/** Whether a query accepted a reply (`new`), or why it did not. */
export type ReplyAdmission = 'new' | 'duplicate' | 'over-limit';

/** One of our queries that still accepts replies. */
export class OpenQuery {
  readonly options: OpenQueryOptions;
  deadline: Deadline<SerfTimer> | undefined;
  readonly #ackedNames = new Set<string>();
  readonly #respondedNames = new Set<string>();
  readonly #awaitedAcks: Set<string>;
  readonly #awaitedResponses: Set<string>;
  readonly #isAwaitingAnybody: boolean;

  constructor(options: OpenQueryOptions) {
    this.options = options;
    this.#awaitedAcks = new Set(options.wantsAck ? options.askedNames : []);
    this.#awaitedResponses = new Set(options.wantsResponse ? options.askedNames : []);
    this.#isAwaitingAnybody = this.#awaitedAcks.size + this.#awaitedResponses.size > 0;
  }

  /**
   * Whether every member that was asked has replied. Never true if the query addresses no member
   * that we know, because members unknown to us may still reply.
   */
  get isComplete(): boolean {
    return (
      this.#isAwaitingAnybody && this.#awaitedAcks.size === 0 && this.#awaitedResponses.size === 0
    );
  }

  take({ from, isAck, payload }: QueryResponseMessage): ReplyAdmission {
    const names = isAck ? this.#ackedNames : this.#respondedNames;
    if (names.has(from)) return 'duplicate';
    if (names.size >= this.options.replyCountMax) return 'over-limit';
    names.add(from);
    (isAck ? this.#awaitedAcks : this.#awaitedResponses).delete(from);
    this.options.onReply(isAck ? { type: 'ack', from } : { type: 'response', from, payload });
    return 'new';
  }

  /** A member is gone, so its replies are no longer expected. */
  forget(name: string): void {
    this.#awaitedAcks.delete(name);
    this.#awaitedResponses.delete(name);
  }
}
