import { isMalformed } from '@konsul/rpc/protobuf';
import {
  type Cancel,
  type Clock,
  checkOptions,
  createEventHub,
  createSystemRng,
  type EventSource,
  HubSource,
  hostOutputs,
  type Logger,
  type Metrics,
  type OptionRules,
  option,
  type Rng,
  systemClock,
} from '@konsul/runtime';
import { resolveReplicatorConfig } from '../config.js';
import {
  type Answer,
  type CommitResult,
  drawId,
  drawSecret,
  type FederationRecord,
  holdsVersion,
  type Item,
  type Join,
  type Message,
  type ReplicatorConfig,
  type ReplicatorStatus,
  type RequestMessage,
  type RoleAction,
  type RoleRefusal,
  type SentPull,
  type Version,
  type WriteOperation,
} from '../core/index.js';
import { ReplicatorError, refuseOption } from '../errors.js';
import { REPLICATOR_EVENT_NAMES, type ReplicatorEvents } from '../events.js';
import type { ElectionHost, Peers, ReplicationTarget } from '../store.js';
import { buildIndex } from './build-index.js';
import { LeaderDriver } from './leader-driver.js';
import { readLetter, writeLetter } from './letters.js';
import { type JoinPreview, previewJoin } from './preview.js';

export interface ReplicatorOptions {
  /** The name of this datacenter. */
  readonly datacenter: string;
  /** The data of this datacenter. */
  readonly store: ReplicationTarget;
  /** The connections to the other datacenters. */
  readonly peers: Peers;
  /** Settings that differ from `defaultReplicatorConfig`. */
  readonly config?: Partial<ReplicatorConfig>;
  /**
   * Returns the reason why this datacenter cannot use an item, or undefined if it can. For example,
   * this release may not know its kind. Such an item is reported, but stored unchanged, so that the
   * digests still match.
   */
  readonly checkItem?: (item: Item) => string | undefined;
  /**
   * If true, this datacenter becomes a member only by `join`. If false, a datacenter that lost its
   * data follows any datacenter that lists it as a member, so any reachable datacenter could take
   * control of an empty one.
   */
  readonly isJoinExplicit?: boolean;
  /** Lets this datacenter take part in elections of the primary. Default: it ignores them. */
  readonly elections?: ElectionHost;
  readonly clock?: Clock;
  readonly rng?: Rng;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/**
 * Keeps the global data of one datacenter the same as that of its federation. Run it on the leader
 * only.
 */
export interface Replicator extends EventSource<ReplicatorEvents>, AsyncDisposable {
  /**
   * Answers a call from another datacenter's replicator. Never rejects: an invalid or refused call
   * gets an empty answer.
   */
  handle(from: string, bytes: Uint8Array): Promise<Uint8Array>;
  /** Writes an action to the log of this datacenter. The result says if it was refused. */
  propose(action: RoleAction): Promise<CommitResult>;
  /** Creates a new federation with this datacenter as its primary. */
  found(): Promise<void>;
  /**
   * Returns the changes that {@link join} would make to this datacenter's data. Nothing changes
   * anywhere. `isListed` limits the keys that the preview names and counts.
   */
  preview(datacenter: string, isListed?: (key: string) => boolean): Promise<JoinPreview>;
  /**
   * Joins the federation of another datacenter. Items that exist only in this one are set aside.
   */
  join(datacenter: string): Promise<void>;
  /**
   * Writes global data, and resolves with the version that the written items got. Rejects with
   * `REFUSED` if this datacenter is not a primary that accepts writes, or if a condition is not
   * met. Rejects with `UNREACHABLE` if an elected primary lost its lease while it wrote.
   */
  write(operations: readonly WriteOperation[]): Promise<Version>;
  /**
   * Waits until this datacenter has applied the global write with this version, such as one that
   * `write` returned on the primary.
   *
   * @returns true once it has; false on a timeout, or if the replicator stops meanwhile.
   */
  whenHeld(version: Version, timeoutMs: number): Promise<boolean>;
  /**
   * Waits on the primary until a majority of the datacenters holds the write with this version. No
   * election loses such a write.
   *
   * @returns false on a timeout, if the primary changes, or if the replicator stops meanwhile.
   */
  whenDurable(version: Version, timeoutMs: number): Promise<boolean>;
  /**
   * The reason why {@link propose} would refuse an action before it reaches the log. A host that
   * writes global data by commands of its own asks this before each write.
   */
  refusalOf(action: RoleAction): RoleRefusal | undefined;
  /**
   * Whether no other datacenter can have been elected. A host asks this before it answers a write.
   * Always true without elections.
   */
  hasLease(): boolean;
  status(): ReplicatorStatus;
  stop(): void;
}

/** The result of `createReplicator`: a {@link Replicator} that can also slow its host's writes down. */
export interface PacingReplicator extends Replicator {
  /**
   * Returns a wait of at most a second while a majority of the voters lacks 1,000 items or 1 MiB,
   * and otherwise undefined. A host that awaits it before each write that is not urgent keeps that
   * majority within `wholeMax`, so that the next primary opens with whole writes. Never rejects.
   */
  writeDelay(): Promise<void> | undefined;
}

const RULES: OptionRules<ReplicatorOptions> = {
  required: {
    datacenter: option.text,
    store: option.methods<ReplicationTarget>('get', 'items', 'watch', 'commit'),
    peers: option.methods<Peers>('datacenters', 'call'),
  },
  optional: {
    config: option.group,
    checkItem: option.callback,
    isJoinExplicit: option.flag,
    elections: option.methods<ElectionHost>('part', 'confirmLeadership'),
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    metrics: option.metrics,
  },
};

/** @throws ReplicatorError INVALID_CONFIG naming the option, its value and its bound. */
export function createReplicator(options: ReplicatorOptions): PacingReplicator {
  checkOptions(options, RULES, refuseOption);
  return new RunningReplicator(options);
}

/**
 * The period of the timer that only keeps the process alive: about 12 days, which is within the
 * limit of Node's timers.
 */
const KEEP_ALIVE_INTERVAL_MS = 2 ** 30;

class RunningReplicator extends HubSource<ReplicatorEvents> implements PacingReplicator {
  readonly #options: ReplicatorOptions;
  readonly #config: ReplicatorConfig;
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #driver: LeaderDriver;
  readonly #waiters: Set<() => void> = new Set();
  readonly #unwatch: Cancel;
  #isStopped = false;

  constructor(options: ReplicatorOptions) {
    const { logger, metrics } = hostOutputs(options);
    const events = createEventHub<ReplicatorEvents>(logger, REPLICATOR_EVENT_NAMES);
    super(events);
    this.#options = options;
    this.#config = resolveReplicatorConfig(options.config);
    this.#clock = options.clock ?? systemClock;
    this.#rng = options.rng ?? createSystemRng();
    this.#driver = new LeaderDriver({
      ...options,
      isJoinExplicit: options.isJoinExplicit ?? false,
      config: this.#config,
      clock: this.#clock,
      rng: this.#rng,
      logger,
      metrics,
      events,
    });
    this.#unwatch = options.store.watch(() => {
      for (const wake of [...this.#waiters]) wake();
    });
  }

  handle(from: string, bytes: Uint8Array): Promise<Uint8Array> {
    return this.#driver.handle(from, bytes);
  }

  async propose(action: RoleAction): Promise<CommitResult> {
    if (this.#isStopped) throw new ReplicatorError('STOPPED', 'the replicator was stopped');
    const refusal = this.refusalOf(action);
    if (refusal !== undefined)
      return { refusal, reply: undefined, version: undefined, setAside: [] };
    const pool = this.#options.peers.datacenters();
    return this.#options.store.commit({ action, random: drawId(this.#rng), pool });
  }

  async found(): Promise<void> {
    await this.#require({ type: 'found', secret: drawSecret(this.#rng) });
  }

  async preview(datacenter: string, isListed?: (key: string) => boolean): Promise<JoinPreview> {
    const { store } = this.#options;
    const record = await this.#admission(datacenter, { type: 'join', isPreview: true });
    const index = await buildIndex(store, this.#clock, () => !this.#isStopped);
    const ask = async ({ pull }: SentPull): Promise<Answer> => {
      const answer = await this.#call(record.primary, { ...pull, isPreview: true });
      if (answer?.type === 'answer') return answer;
      throw new ReplicatorError('UNREACHABLE', `${record.primary} cannot say what it holds`);
    };
    return previewJoin({
      datacenter: this.#options.datacenter,
      items: store,
      index,
      record,
      ask,
      isListed,
    });
  }

  async join(datacenter: string): Promise<void> {
    await this.#require({
      type: 'join',
      record: await this.#admission(datacenter, { type: 'join' }),
    });
  }

  /**
   * Asks the primary to add this datacenter to the members, and returns the federation's record. A
   * preview adds nothing. Repeating the request changes nothing.
   */
  async #admission(datacenter: string, request: Join): Promise<FederationRecord> {
    let asked = datacenter;
    // The datacenter asked first may only reply with the name of the primary. The second attempt
    // then asks that primary.
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const answer = await this.#call(asked, request);
      if (answer?.type === 'joined') return this.#driver.storable(answer).record;
      if (answer?.type === 'stranger') {
        const refusal = 'not-federated';
        throw new ReplicatorError('REFUSED', `${asked} belongs to no federation`, { refusal });
      }
      if (answer?.type !== 'beat' || answer.record.primary === asked) break;
      asked = answer.record.primary;
      if (asked !== this.#options.datacenter) continue;
      const text = `${datacenter} counts ${asked} as the primary: promote another datacenter first`;
      throw new ReplicatorError('UNREACHABLE', text);
    }
    throw new ReplicatorError('UNREACHABLE', `${asked} does not take anybody in at the moment`);
  }

  async write(operations: readonly WriteOperation[]): Promise<Version> {
    const { version } = await this.#require({
      type: 'write',
      claim: undefined,
      id: undefined,
      operations,
    });
    if (version === undefined) throw new ReplicatorError('STOPPED', 'the write has no version');
    if (this.hasLease()) return version;
    throw new ReplicatorError('UNREACHABLE', 'the lease ended during the write, which may be lost');
  }

  async whenDurable(version: Version, timeoutMs: number): Promise<boolean> {
    if (this.#isStopped) return false;
    const release = this.#keepAlive();
    const isDurable = await this.#driver.whenDurable(version, timeoutMs);
    release();
    return isDurable;
  }

  refusalOf(action: RoleAction): RoleRefusal | undefined {
    return this.#driver.refusalOf(action);
  }

  writeDelay(): Promise<void> | undefined {
    return this.#isStopped
      ? undefined
      : this.#driver.brakedWrites.delay()?.finally(this.#keepAlive());
  }

  hasLease(): boolean {
    return this.#driver.hasLease();
  }

  /** Keeps the process alive. The clock's timers do not, and peers in memory have no sockets that would. */
  #keepAlive(): Cancel {
    if (this.#clock !== systemClock) return () => undefined;
    const timer = setInterval(() => undefined, KEEP_ALIVE_INTERVAL_MS);
    return () => clearInterval(timer);
  }

  whenHeld(version: Version, timeoutMs: number): Promise<boolean> {
    const isHeld = (): boolean => holdsVersion(this.#options.store.state, version);
    if (isHeld()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const release = this.#keepAlive();
      const finish = (outcome: boolean): void => {
        release();
        this.#waiters.delete(look);
        cancel();
        resolve(outcome);
      };
      const look = (): void => {
        if (isHeld()) finish(true);
        else if (this.#isStopped) finish(false);
      };
      const cancel = this.#clock.schedule(this.#clock.nowMs() + timeoutMs, () => finish(isHeld()));
      this.#waiters.add(look);
    });
  }

  status(): ReplicatorStatus {
    return this.#driver.status();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#unwatch();
    this.#driver.stop();
    for (const wake of [...this.#waiters]) wake();
  }

  async #require(action: RoleAction): Promise<CommitResult> {
    const result = await this.propose(action);
    const { refusal } = result;
    if (refusal === undefined) return result;
    const { datacenter } = this.#options;
    throw new ReplicatorError('REFUSED', `${datacenter} refuses to ${action.type}: ${refusal}`, {
      refusal,
    });
  }

  async #call(datacenter: string, request: RequestMessage): Promise<Message | undefined> {
    const abort = new AbortController();
    const cancel = this.#clock.schedule(this.#clock.nowMs() + this.#config.callTimeoutMs, () =>
      abort.abort(),
    );
    try {
      const { datacenter: own, peers } = this.#options;
      const bytes = writeLetter(request, { kind: 'call', from: own, to: datacenter }, undefined);
      const answer = await peers.call(datacenter, bytes, { signal: abort.signal });
      const message = readLetter(
        answer,
        { kind: 'answer', from: datacenter, to: own },
        { state: { record: undefined }, isJoinExplicit: true },
      );
      return isMalformed(message) ? undefined : message;
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      const text = `${datacenter} does not answer: ${reason}`;
      throw new ReplicatorError('UNREACHABLE', text, { cause });
    } finally {
      cancel();
    }
  }
}
