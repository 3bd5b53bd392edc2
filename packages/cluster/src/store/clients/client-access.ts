import type { Cancellation, CancelSignal } from '@konsul/runtime/internal';
import { refuseOption } from '../../errors.js';
import { hostPace } from '../../node/turns.js';
import { sleep } from '../../node/waiting.js';
import type { WaitOptions } from '../../wait-options.js';
import {
  type AccessParts,
  type PageReader,
  StoreAccess,
  type TransactionView,
} from '../access/store-access.js';
import type { Deadline } from '../api/deadline.js';
import { DEFAULT_JOB_COUNT_MAX } from '../api/limits.js';
import type { Page } from '../api/pages.js';
import type { JobAnswer, JobQuery, OutcomeQuery } from '../core/jobs/queries.js';
import { spaceOf } from '../core/keys.js';
import type { Conflict } from '../core/outcome.js';
import type { Row } from '../core/rows.js';
import { type ClientReads, rowFrom } from './client-reads.js';
import type { ClientRoute } from './client-route.js';
import type { Connection } from './connection.js';
import { FetchedVersion } from './fetched-version.js';
import { FetchedView } from './fetched-view.js';
import { POLL_MS_MAX, POLL_MS_MIN, PolledLocks } from './polled-locks.js';
import { NEEDS_VERSION_2, type WireRow } from './protocol.js';

/** A client that waits for a job asks again after about an eighth of its wait so far, and after this at most. */
const OUTCOME_POLL_MS_MAX = 512;
const GUESSED_LENGTH = 4_096;

export interface ClientAccessParts extends AccessParts {
  readonly connection: Connection;
  readonly route: ClientRoute;
  readonly reads: ClientReads;
}

/** Reads the store by asking a member. */
export class ClientAccess extends StoreAccess {
  readonly #parts: ClientAccessParts;
  readonly #locks: PolledLocks;
  #hasWarnedOfAge = false;

  constructor(parts: ClientAccessParts) {
    super(parts);
    this.#parts = parts;
    this.#locks = new PolledLocks(parts.reads, parts.host.clock);
  }

  get fullRefusal(): string {
    return this.#parts.route.fullRefusal;
  }

  get jobCountMax(): number {
    return this.#parts.connection.hello?.jobCountMax ?? DEFAULT_JOB_COUNT_MAX;
  }

  get hasVersion2(): boolean {
    return (this.#parts.connection.progress?.version ?? 1) > 1;
  }

  async awaitVersion2(deadline: Deadline): Promise<void> {
    if (!this.hasVersion2) await this.queryJobs({ type: 'status', queue: spaceOf('') }, deadline);
  }

  async queryJobs<Query extends JobQuery>(
    query: Query,
    deadline: Deadline,
  ): Promise<JobAnswer<Query>> {
    const found = await this.#parts.reads.one(query, deadline.rest);
    return found === null ? refuseOption(NEEDS_VERSION_2) : JSON.parse(found as string);
  }

  /** Wakes at a multiple of a power of two, so that the waiters of a process ask together. */
  async awaitOutcome(_: OutcomeQuery, end: CancelSignal, waitedMs: number): Promise<null> {
    const { clock } = this.host;
    const wantedMs = Math.min(Math.max(POLL_MS_MIN, waitedMs / 8), OUTCOME_POLL_MS_MAX);
    const pauseMs = 2 ** Math.round(Math.log2(wantedMs));
    await sleep(clock, pauseMs - (Math.floor(clock.nowMs()) % pauseMs), end);
    return null;
  }

  nowMs(): number {
    return this.#parts.reads.nowMs();
  }

  lengthOf(): number {
    return GUESSED_LENGTH;
  }

  async readRow(key: string, options: WaitOptions): Promise<Row | undefined> {
    const found = await this.#parts.reads.one(key, options);
    return found === null ? undefined : rowFrom(key, found as WireRow);
  }

  readRecentRow(key: string, _maxAgeMs: number, options: WaitOptions): Promise<Row | undefined> {
    if (!this.#hasWarnedOfAge)
      this.host.logger.warn(
        "maxAgeMs has no effect in a client, which asks for the newest value; a member with the role 'copy' reads locally",
      );
    this.#hasWarnedOfAge = true;
    return this.readRow(key, options);
  }

  async readPage<Item>(
    page: Page,
    options: WaitOptions,
    { convert, relatedKey }: PageReader<Item>,
  ): Promise<Item[]> {
    const version = await this.#fetch(this.deadline(options), async (one) => {
      if (!(await one.fetch([page]))) return false;
      return relatedKey === undefined || one.fetch(one.page(page)?.map(relatedKey) ?? []);
    });
    const pace = hostPace(this.host.clock);
    const items: Item[] = [];
    for (const row of version.page(page) ?? []) {
      items.push(convert(row, relatedKey && version.rows.get(relatedKey(row))));
      if (pace.isDue(row.value.length)) await pace.next();
    }
    return items;
  }

  async count(prefixes: readonly string[], options: WaitOptions): Promise<number[]> {
    const pages = prefixes.map((prefix) => ({ prefix, after: '', limit: 0 }));
    const { ranges } = await this.#fetch(this.deadline(options), (one) => one.fetch(pages));
    return prefixes.map((prefix) => ranges.get(prefix)?.count ?? 0);
  }

  view(deadline: Deadline, knownKeys: readonly string[]): TransactionView {
    return new FetchedView(
      this.host.clock,
      () => new FetchedVersion(this.#parts.reads, deadline),
      knownKeys,
    );
  }

  /** Each read of a client sees all that was answered before. */
  async awaitRevision(): Promise<boolean> {
    return true;
  }

  awaitLock(lock: string, key: string, wake: Cancellation): Promise<boolean> {
    return this.#locks.wait(lock, key, wake);
  }

  override noteUnlock(lock: string): void {
    this.#locks.hurry(lock);
  }

  protected async awaitRival(
    { rival, ticket }: Conflict,
    _: number,
    deadline: Deadline,
  ): Promise<void> {
    if (rival === undefined) return;
    for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, POLL_MS_MAX)) {
      await sleep(this.host.clock, Math.min(pauseMs, deadline.leftMs), deadline.signal);
      if (deadline.leftMs <= 0 || deadline.signal?.aborted === true) return;
      if (!(Number((await this.readRow(rival, deadline.rest))?.value) < ticket)) return;
    }
  }

  /** Begins anew whenever the member has dropped the version. */
  async #fetch(
    deadline: Deadline,
    fetch: (version: FetchedVersion) => Promise<boolean>,
  ): Promise<FetchedVersion> {
    for (;;) {
      const version = new FetchedVersion(this.#parts.reads, deadline);
      if (await fetch(version)) return version;
    }
  }
}
