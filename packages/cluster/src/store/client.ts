import { createOccasionalLog, invariant, type OccasionalLog } from '@konsul/runtime';
import { ClusterError } from '../errors.js';
import type { Host } from '../node/host.js';
import { hostPace } from '../node/turns.js';
import type { WaitOptions } from '../wait-options.js';
import type { Conflict, Refusal } from './core/outcome.js';
import { living, type Row, type StoreState } from './core/rows.js';
import { Deadline } from './deadline.js';
import type { Fences } from './fences.js';
import type { Fullness } from './fullness.js';
import { checkedKey, DEFAULT_PAGE_LENGTH } from './limits.js';
import type { LocalCopy } from './local-copy.js';
import type { OpenWrites } from './open-writes.js';
import type { Sender } from './sender.js';
import type { ListOptions } from './store.js';

export interface ClientParts {
  readonly copy: LocalCopy;
  readonly sender: Sender;
  readonly host: Host;
  readonly fences: Fences;
  readonly fullness: Fullness;
  readonly openWrites: OpenWrites;
  /** Says why the store takes no commands. */
  readonly problem: () => string | undefined;
  /** Throws an error of a call, at the moment when the program may get it. */
  readonly rethrow: (error: unknown) => Promise<never>;
}

type Call = (...input: never[]) => Promise<unknown>;

/** The steps that maps, transactions, locks, schedules and queues have in common. */
export class StoreClient {
  readonly copy: LocalCopy;
  readonly sender: Sender;
  readonly host: Host;
  readonly log: OccasionalLog;
  readonly problem: () => string | undefined;
  readonly fences: Fences;
  readonly openWrites: OpenWrites;
  readonly #fullness: Fullness;
  readonly #rethrow: ClientParts['rethrow'];
  #nextSweep: Promise<unknown> | undefined;

  constructor(parts: ClientParts) {
    this.copy = parts.copy;
    this.sender = parts.sender;
    this.host = parts.host;
    this.log = createOccasionalLog(parts.host);
    this.problem = parts.problem;
    this.fences = parts.fences;
    this.openWrites = parts.openWrites;
    this.#fullness = parts.fullness;
    this.#rethrow = parts.rethrow;
  }

  get isNearlyFull(): boolean {
    return this.#fullness.warning !== undefined;
  }

  /** The same calls, with their errors passed through `rethrow`. */
  forProgram<Calls extends Record<keyof Calls, Call>>(calls: Calls): Calls {
    const entries = Object.entries<Call>(calls).map(([name, call]) => [
      name,
      (...input: never[]) => call(...input).catch(this.#rethrow),
    ]);
    return Object.fromEntries(entries) as Calls;
  }

  deadline(options: WaitOptions): Deadline {
    return new Deadline(this.host.clock, options);
  }

  /** Whether a row lives in this version, although its time seems to have passed. */
  isDue(row: Row | undefined, state: StoreState): boolean {
    if (row?.endsAt === undefined) return false;
    return row.endsAt >= state.timeMs && row.endsAt < this.copy.nowMs();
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
    await this.copy.refresh(deadline.rest);
  }

  /** A linearizable read of one row. */
  async readRow(key: string, options: WaitOptions): Promise<Row | undefined> {
    const { copy } = this;
    const deadline = this.deadline(options);
    await copy.refresh(options);
    const row = copy.state.rows.get(key);
    if (row?.endsAt === undefined) return row;
    if (this.isDue(row, copy.state)) await this.advanceTime(deadline);
    return living(copy.state.rows.get(key), copy.state.timeMs);
  }

  /** A linearizable read of a page of the rows in a space, in turns of the event loop. */
  async readPage<Item>(
    space: string,
    options: ListOptions & WaitOptions,
    convert: (row: Row, state: StoreState) => Item,
  ): Promise<Item[]> {
    const { limit = DEFAULT_PAGE_LENGTH } = options;
    const deadline = this.deadline(options);
    const pace = hostPace(this.host.clock);
    await this.copy.refresh(options);
    for (let isTimeFresh = false; ; isTimeFresh = true) {
      const { state } = this.copy;
      const items: Item[] = [];
      let isDue = false;
      for (const row of rowsOf(state, space, options)) {
        isDue = !isTimeFresh && this.isDue(row, state);
        if (living(row, state.timeMs) !== undefined && !isDue) items.push(convert(row, state));
        if (isDue || items.length === limit) break;
        if (pace.isDue(row.value.length)) await pace.next();
      }
      if (!isDue) return items;
      await this.advanceTime(deadline);
    }
  }

  /** After a conflict: waits until the copy shows its cause, and an older transaction has had its turn. */
  async giveWay({ rival, ticket }: Conflict, revision: number, deadline: Deadline): Promise<void> {
    const { copy } = this;
    this.host.metrics.increment('cluster.group.conflicts');
    if (copy.state.revision < revision) await copy.refresh(deadline.rest);
    const reservation = (): Row | undefined => {
      const row = rival === undefined ? undefined : copy.state.rows.get(rival);
      return Number(row?.value) < ticket ? row : undefined;
    };
    const waitMs = (reservation()?.endsAt ?? 0) + 1 - copy.nowMs();
    if (waitMs > 0) {
      const isFree = (): boolean => reservation() === undefined;
      await copy.until(isFree, Math.min(waitMs, deadline.leftMs), deadline.signal);
    }
    deadline.check('the write is not done', 'other writes have changed or reserved its keys');
  }

  /**
   * The outcome of a program's write.
   *
   * @throws ClusterError for a refusal
   */
  accepted<Given extends { readonly refusal?: Refusal['refusal'] | undefined }>(
    outcome: Given,
  ): Exclude<Given, Refusal> {
    if (outcome.refusal === undefined) return outcome as Exclude<Given, Refusal>;
    throw this.errorOf(outcome.refusal);
  }

  errorOf(refusal: Refusal['refusal']): ClusterError {
    if (refusal === 'not-held')
      return new ClusterError(
        'LEASE_LOST',
        'the write is refused, since the lock whose signal it has got is lost or released',
      );
    if (refusal === 'no-number')
      return new ClusterError(
        'INVALID_VALUE',
        "increment needs a key that holds a number, not a text such as '5', and a sum below 2 ** 53",
      );
    invariant(refusal === 'full' || refusal === 'map-full', `no caller expects "${refusal}"`);
    this.host.metrics.increment('cluster.group.refusedWrites');
    if (refusal === 'map-full')
      return new ClusterError(
        'STORE_FULL',
        'the write alone is larger than the bytesMax of its map',
      );
    const detail = this.#fullness.refusal;
    this.log.warn('full', `a write is refused: ${detail}`);
    return new ClusterError('STORE_FULL', detail);
  }
}

/** The rows of a space from the start of a page on, expired ones included. */
export function* rowsOf(
  { rows }: StoreState,
  space: string,
  options: ListOptions,
): Generator<Row, void> {
  const prefix = space + (options.prefix ?? '');
  const after =
    options.after === undefined ? '' : space + checkedKey(options.after, 'option after');
  for (const { key, value } of rows.entriesFrom([after, prefix].sort()[1] as string)) {
    if (!key.startsWith(prefix)) return;
    if (key !== after) yield value;
  }
}
