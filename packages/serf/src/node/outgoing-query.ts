import type { QueryReply } from '../core/effect.js';
import type { OutgoingQuery, QueryResult } from '../serf.js';

/**
 * Collects the replies to a query. The caller can iterate over them as they come, or wait for all. The core
 * limits their number to two for each member that was present at the start.
 */
export class ReplyCollector implements OutgoingQuery {
  readonly name: string;
  readonly deadlineMs: number;
  readonly #cancel: () => void;
  readonly #replies: QueryReply[] = [];
  readonly #ended: Promise<void>;
  #onEnded: () => void = () => undefined;
  #isFinished = false;
  /** Wakes the iterators that wait for the next reply. */
  #wake: (() => void)[] = [];

  constructor(options: {
    readonly name: string;
    readonly deadlineMs: number;
    readonly cancel: () => void;
  }) {
    this.name = options.name;
    this.deadlineMs = options.deadlineMs;
    this.#cancel = options.cancel;
    this.#ended = new Promise((resolve) => {
      this.#onEnded = resolve;
    });
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  /** Adds a reply. */
  add(reply: QueryReply): void {
    this.#replies.push(reply);
    this.#wakeAll();
  }

  /** Ends the query; no reply follows. */
  end(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#onEnded();
    this.#wakeAll();
  }

  async result(): Promise<QueryResult> {
    await this.#ended;
    const acks: string[] = [];
    const responses: { from: string; payload: Uint8Array }[] = [];
    for (const reply of this.#replies) {
      if (reply.type === 'ack') acks.push(reply.from);
      else responses.push({ from: reply.from, payload: reply.payload });
    }
    return { acks, responses };
  }

  cancel(): void {
    this.#cancel();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
  }

  /** Cancels the query when the signal is aborted. */
  cancelOn(signal: AbortSignal): void {
    if (signal.aborted) this.#cancel();
    signal.addEventListener('abort', this.#cancel, { once: true });
    void this.#ended.then(() => signal.removeEventListener('abort', this.#cancel));
  }

  async *[Symbol.asyncIterator](): AsyncIterator<QueryReply> {
    for (let index = 0; ; index += 1) {
      while (index >= this.#replies.length) {
        if (this.#isFinished) return;
        await new Promise<void>((resolve) => this.#wake.push(resolve));
      }
      yield this.#replies[index] as QueryReply;
    }
  }

  #wakeAll(): void {
    const waiting = this.#wake;
    this.#wake = [];
    for (const wake of waiting) wake();
  }
}
