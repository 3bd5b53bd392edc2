import type { Cancellation, CancelSignal } from '@konsul/runtime/internal';
import { hostPace } from '../../node/turns.js';
import type { WaitOptions } from '../../wait-options.js';
import type { Deadline } from '../api/deadline.js';
import { type Page, rowsOf } from '../api/pages.js';
import type { Wakeups } from '../api/wakeups.js';
import type { Fullness } from '../bounds/fullness.js';
import {
  answerJobQuery,
  type JobAnswer,
  type JobQuery,
  type OutcomeQuery,
} from '../core/jobs/queries.js';
import type { JobOutcome } from '../core/jobs/retention.js';
import type { Conflict } from '../core/outcome.js';
import { living, type Row, type StoreState } from '../core/rows.js';
import type { LocalStore } from '../replica/local-store.js';
import type { ReplicaAge } from '../replica/replica-age.js';
import type { StoreVersion } from '../sending/store-version.js';
import { KeptOutcomes } from './kept-outcomes.js';
import { LocalQueues } from './local-queues.js';
import { LockWaiters } from './lock-waiters.js';
import { MemberView } from './member-view.js';
import {
  type AccessParts,
  type PageReader,
  StoreAccess,
  type TransactionView,
} from './store-access.js';

/** A loop of reads that never wait would keep the member from hearing its peers. */
const LOCAL_READS_PER_TURN = 256;

export interface MemberAccessParts extends AccessParts {
  readonly local: LocalStore;
  readonly wakeups: Wakeups;
  readonly age: ReplicaAge;
  readonly fullness: Fullness;
  readonly version: StoreVersion;
  readonly jobCountMax: number;
}

/** Reads the store from this member's own replica. */
export class MemberAccess extends StoreAccess {
  readonly local: LocalStore;
  readonly wakeups: Wakeups;
  readonly jobCountMax: number;
  readonly queues: LocalQueues;
  readonly outcomes: KeptOutcomes;
  readonly #version: StoreVersion;
  readonly #age: ReplicaAge;
  readonly #fullness: Fullness;
  readonly #lockWaiters: LockWaiters;
  #nextSweep: Promise<unknown> | undefined;
  #boundedReadCount = 0;

  constructor(parts: MemberAccessParts) {
    super(parts);
    this.local = parts.local;
    this.wakeups = parts.wakeups;
    this.jobCountMax = parts.jobCountMax;
    this.queues = new LocalQueues(parts.local, parts.sender, parts.host.clock);
    this.outcomes = new KeptOutcomes({ clock: parts.host.clock, ...parts });
    this.#version = parts.version;
    this.#age = parts.age;
    this.#fullness = parts.fullness;
    this.#lockWaiters = new LockWaiters(parts.local);
  }

  get fullRefusal(): string {
    return this.#fullness.refusal;
  }

  get isNearlyFull(): boolean {
    return this.#fullness.warning !== undefined;
  }

  get hasVersion2(): boolean {
    return this.local.state.version > 1;
  }

  awaitVersion2(deadline: Deadline, asker: string): Promise<void> {
    return this.#version.require(deadline, asker);
  }

  async queryJobs<Query extends JobQuery>(
    query: Query,
    deadline: Deadline,
  ): Promise<JobAnswer<Query>> {
    // A short job would end during the read.
    this.outcomes.request(query);
    await this.local.refresh(deadline.rest);
    if (!this.hasVersion2) await this.awaitVersion2(deadline, `a read (${query.type}) of a queue`);
    await this.queues.catchUp(query, deadline);
    this.outcomes.noteAnswer(query);
    return answerJobQuery(this.local.state, query, this.local.recentResult);
  }

  async awaitOutcome(query: OutcomeQuery, end: CancelSignal): Promise<JobOutcome | null> {
    const outcome = await this.queues.awaitOutcome(query, end);
    if (outcome !== null) this.outcomes.noteAnswer(query);
    return outcome;
  }

  nowMs(): number {
    return this.local.nowMs();
  }

  lengthOf(key: string): number {
    return this.local.state.rows.get(key)?.value.length ?? 1;
  }

  /** Whether a row lives in this version, although its time seems to have passed. */
  isDue(row: Row | undefined, state: StoreState): boolean {
    if (row?.endsAt === undefined) return false;
    return row.endsAt >= state.timeMs && row.endsAt < this.local.nowMs();
  }

  /** Only a command lets a row expire, so a reader that finds one due sends a command. */
  async advanceTime(deadline: Deadline): Promise<void> {
    const { rest } = deadline;
    if (rest.timeoutMs !== undefined || rest.signal !== undefined)
      await this.sender.send({ type: 'sweep' }, rest);
    else {
      if (this.#nextSweep === undefined) {
        this.#nextSweep = this.sender.send({ type: 'sweep' });
        this.host.clock.defer(() => {
          this.#nextSweep = undefined;
        });
      }
      await this.#nextSweep;
    }
    await this.local.refresh(deadline.rest);
  }

  async readRow(key: string, options: WaitOptions): Promise<Row | undefined> {
    const { local } = this;
    const deadline = this.deadline(options);
    await local.refresh(options);
    const row = local.state.rows.get(key);
    if (row?.endsAt === undefined) return row;
    if (this.isDue(row, local.state)) await this.advanceTime(deadline);
    return living(local.state.rows.get(key), local.state.timeMs);
  }

  async readRecentRow(
    key: string,
    maxAgeMs: number,
    options: WaitOptions,
  ): Promise<Row | undefined> {
    const { local } = this;
    const deadline = this.deadline(options);
    if (++this.#boundedReadCount % LOCAL_READS_PER_TURN === 0)
      await new Promise<void>((resolve) => this.host.clock.defer(resolve));
    this.#age.keepWithin(maxAgeMs);
    if (options.signal?.aborted === true || !this.#age.isWithin(maxAgeMs, key))
      await this.#age.refresh(options);
    if (this.isDue(local.state.rows.get(key), local.state)) await this.advanceTime(deadline);
    return living(local.state.rows.get(key), local.state.timeMs);
  }

  /** Reads in turns of the event loop. */
  async readPage<Item>(
    page: Page,
    options: WaitOptions,
    { convert, relatedKey }: PageReader<Item>,
  ): Promise<Item[]> {
    const deadline = this.deadline(options);
    const pace = hostPace(this.host.clock);
    await this.local.refresh(options);
    for (let isTimeFresh = false; ; isTimeFresh = true) {
      const { state } = this.local;
      const items: Item[] = [];
      let isDue = false;
      for (const row of rowsOf(state, page)) {
        isDue = !isTimeFresh && this.isDue(row, state);
        if (living(row, state.timeMs) !== undefined && !isDue)
          items.push(convert(row, relatedKey && state.rows.get(relatedKey(row))));
        if (isDue || items.length === page.limit) break;
        if (pace.isDue(row.value.length)) await pace.next();
      }
      if (!isDue) return items;
      await this.advanceTime(deadline);
    }
  }

  async count(prefixes: readonly string[], options: WaitOptions): Promise<number[]> {
    await this.local.refresh(options);
    return prefixes.map((prefix) => this.local.state.rows.count(prefix));
  }

  view(deadline: Deadline): TransactionView {
    return new MemberView(this, deadline);
  }

  async awaitRevision(revision: number, durationMs: number, end: CancelSignal): Promise<boolean> {
    const isSeen = (): boolean => this.local.state.revision >= revision;
    await this.local.until(isSeen, durationMs, end);
    return isSeen();
  }

  awaitLock(lock: string, key: string, wake: Cancellation): Promise<boolean> {
    return this.#lockWaiters.wait(lock, key, wake);
  }

  protected async awaitRival(
    { rival, ticket }: Conflict,
    revision: number,
    deadline: Deadline,
  ): Promise<void> {
    const { local } = this;
    if (local.state.revision < revision) await local.refresh(deadline.rest);
    const reservation = (): Row | undefined => {
      const row = rival === undefined ? undefined : local.state.rows.get(rival);
      return Number(row?.value) < ticket ? row : undefined;
    };
    const waitMs = (reservation()?.endsAt ?? 0) + 1 - local.nowMs();
    if (waitMs > 0) {
      const isFree = (): boolean => reservation() === undefined;
      await local.until(isFree, Math.min(waitMs, deadline.leftMs), deadline.signal);
    }
  }
}
