import { Cancellation, type Clock } from '@konsul/runtime/internal';
import { abortOn } from '../../node/waiting.js';
import type { WaitOptions } from '../../wait-options.js';
import { Deadline } from '../api/deadline.js';
import { type Row, rowOf } from '../core/rows.js';
import type { AbandonedWrites } from './abandoned-writes.js';
import type { Connection } from './connection.js';
import {
  type AnyQuery,
  type Hello,
  isJobQuery,
  PARTS_METHOD,
  type Part,
  type PartsAnswer,
  type PartsRequest,
  type Progress,
  READ_METHOD,
  type ReadAnswer,
  type ReadRequest,
  type WireRow,
} from './protocol.js';

/** A request ends at either of these. */
const QUERY_COUNT_MAX = 1_000;
const REQUEST_LENGTH = 64 * 1024;

type Result = ReadAnswer['results'][number];

interface Waiting {
  readonly query: AnyQuery;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

/** Sends the reads of a client. Those of one turn of the event loop share a request. */
export class ClientReads {
  readonly #connection: Connection;
  readonly #abandoned: AbandonedWrites;
  readonly #clock: Clock;
  /** The open batch for each `timeoutMs`. */
  readonly #batches = new Map<number | undefined, Waiting[]>();
  /** The store's time less this process's. */
  #offsetMs = 0;

  constructor(connection: Connection, abandoned: AbandonedWrites, clock: Clock) {
    this.#abandoned = abandoned;
    this.#connection = connection;
    this.#clock = clock;
  }

  nowMs(): number {
    return Math.floor(this.#clock.nowMs() + this.#offsetMs);
  }

  /** Reads the newest version. A page must be short, since its answer may be cut. */
  one(query: AnyQuery, options: WaitOptions): Promise<Result> {
    const { timeoutMs, signal } = options;
    return new Promise((resolve, reject) => {
      const waiting = { query, resolve, reject };
      if (signal !== undefined) return void this.#send([waiting], options);
      const open = this.#batches.get(timeoutMs);
      if (open !== undefined) return void open.push(waiting);
      const batch = [waiting];
      this.#batches.set(timeoutMs, batch);
      this.#clock.defer(() => {
        this.#batches.delete(timeoutMs);
        void this.#send(batch, { timeoutMs });
      });
    });
  }

  /**
   * Answers the first queries, from `from` on.
   *
   * @throws ClusterError
   */
  async request(
    queries: readonly AnyQuery[],
    from: number,
    version: Pick<ReadRequest, 'holds' | 'at'>,
    deadline: Deadline,
  ): Promise<ReadAnswer> {
    const asked: AnyQuery[] = [];
    let length = 0;
    for (let at = from; at < queries.length && length < REQUEST_LENGTH; at += 1) {
      const query = queries[at] as AnyQuery;
      length += lengthOf(query);
      if (asked.push(query) === QUERY_COUNT_MAX) break;
    }
    const request = { queries: asked, ...version };
    const answer = await this.#call<ReadAnswer>(READ_METHOD, request, length, deadline);
    this.#offsetMs = answer.nowMs - this.#clock.nowMs();
    return answer;
  }

  /** All maps and queues that hold data. The limits count for each step. */
  async parts(options: WaitOptions): Promise<Part[]> {
    const parts: Part[] = [];
    for (let from: string | undefined = ''; from !== undefined;) {
      const deadline = new Deadline(this.#clock, options);
      const answer: PartsAnswer = await this.#call(PARTS_METHOD, { from }, from.length, deadline);
      parts.push(...answer.parts);
      from = answer.next;
    }
    return parts;
  }

  async #call<Answer extends Progress>(
    method: string,
    request: Partial<ReadRequest & PartsRequest>,
    length: number,
    deadline: Deadline,
  ): Promise<Answer> {
    const connection = this.#connection;
    const end = new Cancellation();
    const stopListening = abortOn(end, [deadline.signal]);
    const cancelTimer = this.#clock.schedule(deadline.endMs, () => end.abort());
    const body = ({ groupId, recoveryCount }: Hello): string =>
      JSON.stringify({ groupId, recoveryCount, ...request });
    try {
      if (request.queries?.some((query) => this.#abandoned.affects(query)))
        await this.#abandoned.settle(end);
      const answer = await connection.call<Answer>({ method, length, body, end });
      return (
        answer ??
        deadline.fail('the read has no answer', connection.problem ?? 'no member has answered')
      );
    } finally {
      cancelTimer();
      stopListening();
    }
  }

  async #send(batch: readonly Waiting[], options: WaitOptions): Promise<void> {
    const deadline = new Deadline(this.#clock, options);
    const queries = batch.map(({ query }) => query);
    let next = 0;
    try {
      while (next < batch.length)
        for (const result of (await this.request(queries, next, {}, deadline)).results)
          batch[next++]?.resolve(result);
    } catch (error) {
      for (const { reject } of batch.slice(next)) reject(error);
    }
  }
}

function lengthOf(query: AnyQuery): number {
  if (typeof query === 'string') return query.length;
  return isJobQuery(query)
    ? JSON.stringify(query).length
    : query.prefix.length + query.after.length;
}

export function rowFrom(key: string, [value, index, endsAt]: WireRow): Row {
  return rowOf(key, value, index, endsAt);
}
