import type { Deadline } from '../api/deadline.js';
import type { Page } from '../api/pages.js';
import type { Row } from '../core/rows.js';
import { type ClientReads, rowFrom } from './client-reads.js';
import type { HeldVersion, PageResult, Query, WireRow } from './protocol.js';

export interface FetchedPage {
  readonly rows: readonly Row[];
  readonly limit: number;
}

/** The part of one version of the store that a client has fetched. Its first fetch chooses the version. */
export class FetchedVersion {
  /** Also the absent keys, and the rows of pages. */
  readonly rows: Map<string, Row | undefined> = new Map();
  readonly ranges: Map<string, Pick<PageResult, 'newest' | 'count'>> = new Map();
  readonly #pages = new Map<string, FetchedPage>();
  readonly #reads: ClientReads;
  readonly #deadline: Deadline;
  #held: HeldVersion | undefined;

  constructor(reads: ClientReads, deadline: Deadline) {
    this.#reads = reads;
    this.#deadline = deadline;
  }

  get isEmpty(): boolean {
    return this.#held === undefined;
  }

  /** Undefined if the page is not fetched, or only a shorter one. */
  page(page: Page): readonly Row[] | undefined {
    const found = this.#pages.get(nameOf(page));
    const isWhole = found && (found.limit >= page.limit || found.rows.length < found.limit);
    return isWhole ? found.rows : undefined;
  }

  has(query: Query): boolean {
    return typeof query === 'string' ? this.rows.has(query) : this.page(query) !== undefined;
  }

  /** Whether a fetched key is absent, or a fetched page is empty. */
  isAbsent(query: Query): boolean {
    return (typeof query === 'string' ? this.rows.get(query) : this.page(query)?.[0]) === undefined;
  }

  /**
   * Fetches what is missing. Await each call before the next.
   *
   * @returns false if the member holds this version no longer, so that this object is of no further use.
   * @throws ClusterError
   */
  async fetch(wanted: Iterable<Query>): Promise<boolean> {
    const queries = [...wanted].filter((query) => !this.has(query));
    let rows: Row[] = [];
    let first: Page | undefined;
    for (let next = 0; next < queries.length;) {
      const at = this.#held;
      const answer = await this.#reads.request(queries, next, { holds: true, at }, this.#deadline);
      if (at !== undefined && !answer.isSame) return false;
      this.#held = answer.held;
      for (const result of answer.results) {
        const query = queries[next] as Query;
        if (typeof query === 'string')
          this.rows.set(query, result === null ? undefined : rowFrom(query, result as WireRow));
        else {
          const { cutAfter } = result as PageResult;
          first ??= query;
          this.#addRows(query, result as PageResult, rows);
          if (cutAfter !== undefined) {
            queries[next] = {
              prefix: first.prefix,
              after: cutAfter,
              limit: first.limit - rows.length,
            };
            break;
          }
          if (!this.has(first)) this.#pages.set(nameOf(first), { rows, limit: first.limit });
          [rows, first] = [[], undefined];
        }
        next += 1;
      }
    }
    return true;
  }

  #addRows({ prefix }: Page, { rows, newest, count }: PageResult, to: Row[]): void {
    this.ranges.set(prefix, { newest, count });
    for (const [key, wireRow] of rows) {
      const row = rowFrom(key, wireRow);
      this.rows.set(key, row);
      to.push(row);
    }
  }
}

function nameOf({ prefix, after }: Page): string {
  return `${prefix.length}:${prefix}${after}`;
}
