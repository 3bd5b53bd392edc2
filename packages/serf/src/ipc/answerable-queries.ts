import type { IncomingQuery } from '../incoming-query.js';

/** Queries that were reported to a client, which may answer them by their number. */
export class AnswerableQueries {
  readonly #countMax: number;
  readonly #queries = new Map<number, IncomingQuery>();
  #idNext = 1;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /**
   * Remembers a query.
   * @returns the number by which the client can answer it until its deadline.
   */
  add(query: IncomingQuery, nowMs: number): number {
    if (this.#queries.size >= this.#countMax) this.#makeRoom(nowMs);
    const id = this.#idNext;
    this.#idNext += 1;
    this.#queries.set(id, query);
    return id;
  }

  get(id: number): IncomingQuery | undefined {
    return this.#queries.get(id);
  }

  /**
   * Drops the queries whose deadline has passed. If the limit is still reached, drops the oldest
   * query too.
   */
  #makeRoom(nowMs: number): void {
    for (const [id, query] of this.#queries) {
      if (query.deadlineMs <= nowMs) this.#queries.delete(id);
    }
    const oldest = this.#queries.keys().next();
    if (this.#queries.size >= this.#countMax && !oldest.done) this.#queries.delete(oldest.value);
  }
}
