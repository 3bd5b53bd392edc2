import { DeadlineQueue, type Endpoint, invariant, type Rng } from '@konsul/runtime/core/internal';
import type {
  Broadcast,
  CommandId,
  SwimCodec,
  SwimCore,
  SwimInput,
  SwimMeasurement,
  SwimOutcome,
  Veto,
} from '@konsul/swim/core';
import { type BroadcastKind, Broadcasts } from './broadcasts.js';
import type { SerfCodec, SerfRejectReason } from './codec.js';
import type { SerfConfig } from './config.js';
import type { SerfEffect, SerfFailureReason, SerfLogLevel, SerfOutcome } from './effect.js';
import { IntentBuffer } from './intent-buffer.js';
import type { KeyringAccess } from './keyring-access.js';
import { LamportClock } from './lamport-clock.js';
import type { SerfMember } from './member.js';
import { MemberTable } from './member-table.js';
import type { QueryMessage, StoredEvent } from './messages.js';
import { MissedEvents } from './missed-events.js';
import { createEventRing, createQueryRing } from './recent-messages.js';
import type { RecentRing } from './recent-ring.js';

/** The options of a core. */
export interface SerfCoreOptions {
  /** A checked configuration; see `resolveConfig`. */
  readonly config: SerfConfig;
  readonly codec: SerfCodec;
  /** The codec of SWIM. */
  readonly swimCodec: SwimCodec;
  readonly rng: Rng;
  /** The keys that encrypt gossip; undefined when the pool is not encrypted. */
  readonly keyring?: KeyringAccess;
  /** @returns a reason to reject this member, or undefined. */
  readonly validateMember?: (member: SerfMember) => Veto | undefined;
  /**
   * Checks the members of another pool before a merge.
   * @returns a reason to refuse the merge, or undefined.
   */
  readonly validateMerge?: (members: readonly SerfMember[]) => Veto | undefined;
  /** Gets all members of another pool after `validateMember` or `validateMerge` refused a join with it. */
  readonly onMergeRefused?: (members: readonly SerfMember[]) => void;
  /**
   * Checks the names of a peer's live members, before that peer learns of ours. A peer that only
   * `validateMerge` refuses still lists us. At the start it checks the names in the snapshot, which
   * are all forgotten if it refuses them.
   * @returns a reason, which the peer gets instead, or undefined.
   */
  readonly validateRequest?: (names: readonly string[]) => Veto | undefined;
  /**
   * Returns how long to remember a member that has failed or left. `timeoutMs` is the configured
   * time.
   */
  readonly reapTimeoutMs?: (member: SerfMember, timeoutMs: number) => number;
  /** Whether members and clocks are written to a snapshot. Default false. */
  readonly isSnapshotEnabled?: boolean;
  /** Whether the user events in the first state of the pool are delivered. Default false. */
  readonly replaysOldEvents?: boolean;
}

/**
 * A broadcast queue is cut at once, without waiting for the periodic check, when it exceeds both
 * this length and twice `queueCountMax`.
 */
const QUEUE_COUNT_BOUND_MIN = 65_536;

/** The present phase of a member's life. */
export type SerfCoreState = 'new' | 'running' | 'leaving' | 'left';

/** Called when its deadline has passed. */
export type SerfTimer = () => void;

/** The shared parts of one core: configuration, state, and the effects of the current call. */
export class SerfContext {
  readonly config: SerfConfig;
  readonly codec: SerfCodec;
  readonly rng: Rng;
  readonly options: SerfCoreOptions;
  readonly members: MemberTable = new MemberTable();
  readonly intents: IntentBuffer = new IntentBuffer();
  readonly events: RecentRing<StoredEvent>;
  readonly missed: MissedEvents;
  readonly queries: RecentRing<number>;
  readonly broadcasts: Broadcasts;
  readonly deadlines: DeadlineQueue<SerfTimer> = new DeadlineQueue();
  /** Lamport time of join and leave messages. */
  readonly memberClock: LamportClock = new LamportClock();
  readonly eventClock: LamportClock = new LamportClock();
  readonly queryClock: LamportClock = new LamportClock();
  /** The time that was passed to the current call into the core. */
  nowMs = 0;
  state: SerfCoreState = 'new';
  #swim: SwimCore | undefined;
  #effects: SerfEffect[] = [];
  #swimInputs: SwimInput[] = [];
  #hasFreshBroadcast = false;
  readonly #swimCommands = new Map<CommandId, (outcome: SwimOutcome) => void>();
  #swimCommandId = 0;

  constructor(options: SerfCoreOptions) {
    const { config } = options;
    this.options = options;
    this.config = config;
    this.codec = options.codec;
    this.rng = options.rng;
    this.events = createEventRing(config.eventBufferCount);
    this.missed = new MissedEvents(config.eventBufferCount);
    this.queries = createQueryRing(config.queryBufferCount);
    this.broadcasts = new Broadcasts({
      multiplier: config.swim.retransmitMultiplier,
      // SWIM may still gossip to members that Serf has just forgotten, so use the larger count.
      // Otherwise those members would use up retransmissions that other members need.
      memberCount: () => Math.max(this.members.size, this.swim.memberCount),
    });
  }

  /** The SWIM core, for reading. Use {@link stepSwim} to give it an input. */
  get swim(): SwimCore {
    invariant(this.#swim !== undefined, 'the layer below is asked before it is there');
    return this.#swim;
  }

  get localName(): string {
    return this.config.swim.name;
  }

  attachSwim(swim: SwimCore): void {
    this.#swim = swim;
  }

  isLocal(name: string): boolean {
    return name === this.config.swim.name;
  }

  emit(effect: SerfEffect): void {
    this.#effects.push(effect);
  }

  /** Returns the effects of the current call. */
  takeEffects(): readonly SerfEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Queues an input for SWIM. The input is delivered as soon as no call into SWIM is running. */
  stepSwim(input: SwimInput): void {
    this.#swimInputs.push(input);
  }

  /** Sends a command to SWIM, and calls back with its outcome. */
  commandSwim(
    command: (commandId: CommandId) => SwimInput,
    onOutcome: (outcome: SwimOutcome) => void,
  ): void {
    this.#swimCommandId += 1;
    this.#swimCommands.set(this.#swimCommandId, onOutcome);
    this.stepSwim(command(this.#swimCommandId));
  }

  onSwimOutcome(commandId: CommandId, outcome: SwimOutcome): void {
    const onOutcome = this.#swimCommands.get(commandId);
    this.#swimCommands.delete(commandId);
    onOutcome?.(outcome);
  }

  /**
   * Takes the next queued input for SWIM. When the queue is empty, returns `broadcasts-queued` once
   * if Serf has new broadcasts, and otherwise undefined.
   */
  nextSwimInput(): SwimInput | undefined {
    const next = this.#swimInputs.shift();
    if (next !== undefined || !this.#hasFreshBroadcast) return next;
    this.#hasFreshBroadcast = false;
    return { type: 'broadcasts-queued' };
  }

  /**
   * Queues encoded bytes for gossip; they must not change afterwards. A message that fits into no
   * packet is dropped and counted by SWIM.
   */
  spread(kind: BroadcastKind, broadcast: Broadcast): void {
    this.broadcasts.queue(kind, broadcast);
    this.broadcasts.prune(kind, Math.max(QUEUE_COUNT_BOUND_MIN, 2 * this.queueCountMax));
    this.#hasFreshBroadcast = true;
  }

  /**
   * Gossips a query, but only until its deadline: a member that joins after the deadline must not
   * act on it.
   */
  spreadQuery({ time, id, timeoutMs }: QueryMessage, broadcast: Broadcast): void {
    const name = `${time}/${id}`;
    const deadline = this.deadlines.schedule(this.nowMs + timeoutMs, () =>
      this.broadcasts.drop('query', name),
    );
    const onFinished = (): void => this.deadlines.cancel(deadline);
    this.spread('query', { ...broadcast, name, onFinished });
  }

  /** The length to which the periodic check cuts each broadcast queue. */
  get queueCountMax(): number {
    const { queueDepthMin, queueDepthMax } = this.config;
    return queueDepthMin > 0 ? Math.max(queueDepthMin, 2 * this.members.size) : queueDepthMax;
  }

  /** Sends one datagram with a Serf message. It may be lost. */
  send(to: Endpoint, payload: Uint8Array): void {
    this.measure('sample', 'msgs.sent', payload.length);
    this.stepSwim({ type: 'send-user', to, payload });
  }

  complete(commandId: CommandId, outcome: SerfOutcome): void {
    this.emit({ type: 'complete', commandId, outcome });
  }

  fail(commandId: CommandId, reason: SerfFailureReason, detail: string): void {
    this.complete(commandId, { type: 'failed', reason, detail });
  }

  reject(reason: SerfRejectReason, peer?: Endpoint): void {
    this.emit(
      peer === undefined ? { type: 'serf-reject', reason } : { type: 'serf-reject', reason, peer },
    );
  }

  /**
   * Advances a Lamport clock past a time that a peer sent.
   * @returns false, and counts a rejected message, when the time is too far ahead to be real.
   */
  hasWitnessed(clock: LamportClock, time: number): boolean {
    if (clock.witness(time)) return true;
    this.reject('serf-time-implausible');
    return false;
  }

  count(name: string, by = 1): void {
    this.measure('counter', name, by);
  }

  measure(kind: SwimMeasurement['kind'], name: string, value: number): void {
    this.emit({ type: 'serf-measure', measurement: { kind, name, value } });
  }

  log(level: SerfLogLevel, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.emit({ type: 'log', level, message, fields });
  }
}
