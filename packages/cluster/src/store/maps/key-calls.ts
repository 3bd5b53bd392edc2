import type { WaitOptions } from '../../wait-options.js';
import type { StoreAccess } from '../access/store-access.js';
import type { Deadline } from '../api/deadline.js';
import type { ReadOptions } from '../api/store.js';
import type { OutcomeOf } from '../core/log-format.js';
import type { MapOperation } from '../core/map-operations.js';
import type { Refusal } from '../core/outcome.js';
import type { Row } from '../core/rows.js';
import { AGAIN, KeyOrder, type Turn } from './key-order.js';
import type { Nesting } from './nesting.js';
import { sharesCommit, type Update, Updates } from './updates.js';

type KeyOperation = Exclude<MapOperation, { readonly type: 'commit' }>;
type Accepted<Sent extends KeyOperation> = Exclude<OutcomeOf<Sent['type']>, Refusal>;

const NEVER = (): boolean => false;

/**
 * Runs the calls for single keys, each in its turn. Programs that come from Redis do not await every write,
 * since its connection keeps their order.
 */
export class KeyCalls {
  readonly #access: StoreAccess;
  readonly #nesting: Nesting;
  readonly #order: KeyOrder;
  readonly #updates: Updates;

  constructor(access: StoreAccess, nesting: Nesting) {
    this.#access = access;
    this.#nesting = nesting;
    this.#order = new KeyOrder(access.problem);
    this.#updates = new Updates(access, nesting);
  }

  get isIdle(): boolean {
    return this.#order.isIdle;
  }

  read(key: string, options: ReadOptions): Promise<Row | undefined> {
    const access = this.#access;
    const { maxAgeMs = 0 } = options;
    const read = (limits: WaitOptions): Promise<Row | undefined> =>
      maxAgeMs > 0 ? access.readRecentRow(key, maxAgeMs, limits) : access.readRow(key, limits);
    if (this.#mayBlockWrites()) return read(options);
    const deadline = access.deadline(options);
    return this.#order.run(key, 'read', deadline, () => read(deadline.rest));
  }

  /** Sends a write again while an older transaction has reserved its key. */
  write<Sent extends KeyOperation>(first: Sent, options: WaitOptions): Promise<Accepted<Sent>> {
    const access = this.#access;
    const deadline = this.#writeDeadline(options);
    let operation = first;
    const send = async (turn: Turn): Promise<Accepted<Sent> | typeof AGAIN> => {
      // Commands can pass each other, so the writes of a turn are those of one command.
      const { result, batch } = access.sender.begin(operation, deadline.rest);
      turn.mayJoin = () => batch.isOpen;
      turn.lasts = batch.ended;
      const { outcome, revision } = await result;
      turn.lasts = undefined;
      if (outcome.refusal !== 'conflict') return access.accepted(outcome) as Accepted<Sent>;
      operation = { ...operation, ticket: outcome.ticket };
      await access.giveWay(outcome, revision, deadline);
      return AGAIN;
    };
    const length = first.key.length + (first.type === 'set' ? first.value.length : 0);
    const writing = access.openWrites.run(length, () =>
      this.#order.run(first.key, 'write', deadline, send),
    );
    return access.fences.track(deadline, writing);
  }

  /** An increment that runs as an update, since its map has a schema. */
  increment(key: string, update: Update, options: WaitOptions): Promise<unknown> {
    const deadline = this.#writeDeadline(options);
    const run = (): Promise<unknown> => this.#updates.run(key, update, deadline);
    return this.#inTurn(key, update, deadline, run, (running) => running);
  }

  /** Begins after the earlier calls. Later ones do not wait for it, since its function may wait for them. */
  update(key: string, update: Update, options: WaitOptions): Promise<unknown> {
    const deadline = this.#writeDeadline(options);
    const begin = async (): Promise<[Promise<unknown>]> => {
      const running = this.#updates.run(key, update, deadline);
      running.catch(() => undefined);
      return [running];
    };
    return this.#inTurn(key, update, deadline, begin, async (begun) => (await begun)[0]);
  }

  #writeDeadline(options: WaitOptions): Deadline {
    return this.#access.deadline(this.#access.fences.withLock(options));
  }

  #inTurn<Begun>(
    key: string,
    update: Update,
    deadline: Deadline,
    begin: () => Promise<Begun>,
    finish: (begun: Promise<Begun>) => Promise<unknown>,
  ): Promise<unknown> {
    const { openWrites, fences } = this.#access;
    // Updates that share commits keep their order among themselves.
    const isShared = sharesCommit(update);
    const work = (turn: Turn): Promise<Begun> => {
      if (!isShared) turn.mayJoin = NEVER;
      return begin();
    };
    const kind = isShared ? 'shared update' : 'update';
    const writing = openWrites.run(key.length, () =>
      finish(this.#mayBlockWrites() ? begin() : this.#order.run(key, kind, deadline, work)),
    );
    return fences.track(deadline, writing);
  }

  /**
   * Earlier writes may be waiting for the very transaction whose function makes this call. That also holds
   * for other keys than its own, since two transactions can read each other's keys.
   */
  #mayBlockWrites(): boolean {
    return this.#nesting.attempts().some(({ hasReservations }) => hasReservations);
  }
}
