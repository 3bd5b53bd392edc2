import { DeadlineQueue, type Endpoint, type Rng } from '@konsul/runtime/core/internal';
import { AddressFilter } from './address-filter.js';
import { BroadcastQueue } from './broadcast-queue.js';
import type { SwimCodec } from './codec.js';
import type { SwimConfig } from './config.js';
import type { SwimDelegate } from './delegate.js';
import type { SwimEffect, SwimMeasurement, SwimOutcome, SwimRejectReason } from './effect.js';
import type { MemberEvent, SwimEvent } from './event.js';
import type { CommandId } from './input.js';
import { LocalHealth } from './local-health.js';
import { LostMembers } from './lost-members.js';
import { type MemberRecord, MembershipTable } from './membership-table.js';
import type { AckMessage, PacketMessage, ProbeSource } from './messages.js';
import { PeerFaults } from './peer-faults.js';
import { SizeWatch } from './size-watch.js';
import { SMALL_CLUSTER_COUNT_MAX } from './small-cluster.js';
import type { SwimTimer } from './timer.js';

/** The origin of an update, and how to spread it. */
export interface NewsOrigin {
  /** The peer that we received the update from. The update is not sent back to it. */
  readonly from?: Endpoint | undefined;
  /**
   * The most times that we gossip the update; 0 to not gossip it, because all other members get it
   * from elsewhere.
   */
  readonly sendCountMax?: number | undefined;
  /** Called when the update was sent often enough, or was replaced. */
  readonly onSpread?: (() => void) | undefined;
  /** For an accusation: since when the member has not answered. Default: the current time. */
  readonly sinceMs?: number;
}

/** Another member that holds our name, according to peers. */
export interface NameHolder {
  readonly endpoint: Endpoint;
  /**
   * When we last heard of that member. Negative infinity if peers list it as dead, so that a join
   * does not report it as a conflict.
   */
  readonly heardAtMs: number;
}

/** The options of a core. */
export interface SwimCoreOptions {
  /** A checked configuration; see `resolveConfig`. */
  readonly config: SwimConfig;
  readonly codec: SwimCodec;
  readonly rng: Rng;
  readonly delegate?: SwimDelegate;
}

/** The shared parts of one core: configuration, state, and the effects of the current call. */
export class SwimContext {
  readonly config: SwimConfig;
  readonly codec: SwimCodec;
  readonly rng: Rng;
  readonly delegate: SwimDelegate;
  readonly filter: AddressFilter;
  readonly table: MembershipTable = new MembershipTable();
  readonly lost: LostMembers = new LostMembers();
  readonly faults: PeerFaults = new PeerFaults((effect) => this.emit(effect));
  readonly sizeWatch: SizeWatch = new SizeWatch(this);
  readonly deadlines: DeadlineQueue<SwimTimer> = new DeadlineQueue();
  readonly health: LocalHealth;
  /** The waiters for acks, by sequence number. */
  readonly awaited: Map<number, AckWaiter> = new Map();
  /** Updates about members, at most one for each name. */
  readonly updates: BroadcastQueue;
  /** Payloads that the host wants to spread. */
  readonly payloads: BroadcastQueue;
  /** All queues of user messages, the delegate's included, in the order in which packets are filled. */
  readonly payloadQueues: readonly BroadcastQueue[];
  /** All queues, with that of membership updates first. */
  readonly queues: readonly BroadcastQueue[];
  /** The time that was passed to the current call into the core. */
  nowMs = 0;
  /** Our own entry; undefined until the start. */
  local: MemberRecord | undefined;
  /**
   * Our address, which every ping carries. It is always the same object, so that codecs can reuse
   * its encoded bytes.
   */
  probeSource: { readonly source?: ProbeSource } = {};
  /** Set once the host has given the `leave` command. From then on we do not refute. */
  isLeaving = false;
  /** True while outgoing datagrams pile up in this machine's send queue. */
  areDatagramsBlocked = false;
  /** When the transport last became able to send datagrams again. */
  writableSinceMs: number = Number.NEGATIVE_INFINITY;
  /** When we last refuted an accusation. */
  announcedAtMs: number = Number.NEGATIVE_INFINITY;
  /** The other member with our name, as last heard; undefined if there is none. */
  nameHolder: NameHolder | undefined;
  /** Whether a new update was queued since this was last reset. */
  hasFreshBroadcast = false;
  /** Number of members that came, went or changed since this was last reset. */
  changeCount = 0;
  /** Number of announcements of live members that were rejected because the table was full. */
  turnedAwayCount = 0;
  readonly #counts = new Map<string, number>();
  #effects: SwimEffect[] = [];
  #seqNo = 0;

  constructor(options: SwimCoreOptions) {
    const { config } = options;
    this.config = config;
    this.codec = options.codec;
    this.rng = options.rng;
    this.delegate = options.delegate ?? {};
    this.filter = new AddressFilter(config.allowedCidrs);
    this.health = new LocalHealth(config.healthMultiplierMax);
    const queueOptions = {
      multiplier: config.retransmitMultiplier,
      memberCount: () => this.table.size,
      completeCountMax: SMALL_CLUSTER_COUNT_MAX,
    };
    this.updates = new BroadcastQueue(queueOptions);
    this.payloads = new BroadcastQueue(queueOptions);
    this.payloadQueues = [this.payloads, ...(this.delegate.broadcastQueues ?? [])];
    this.queues = [this.updates, ...this.payloadQueues];
  }

  /** Whether this is our own name. */
  isLocal(name: string): boolean {
    return name === this.config.name;
  }

  /** The sequence number for the next probe; unique among the probes under way. */
  nextSeqNo(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0;
    return this.#seqNo;
  }

  emit(effect: SwimEffect): void {
    this.#effects.push(effect);
  }

  /** Returns the effects of the current call, and one measurement for each counter. */
  takeEffects(): readonly SwimEffect[] {
    for (const [name, value] of this.#counts) this.measure('counter', name, value);
    this.#counts.clear();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  notify(event: SwimEvent): void {
    this.emit({ type: 'notify', event });
  }

  notifyMember(event: MemberEvent): void {
    if (event.type !== 'member-suspected' && event.type !== 'member-recovered') {
      this.changeCount += 1;
    }
    this.delegate.onMemberEvent?.(event);
    this.notify(event);
  }

  /**
   * Adds the size of the table to `changeCount`, which triggers an extra push-pull exchange. Called
   * when we learn that we were declared dead, because we have probably missed updates as well.
   */
  noteAbsence(): void {
    this.changeCount += this.table.size;
  }

  reject(peer: Endpoint, reason: SwimRejectReason): void {
    this.emit({ type: 'reject', peer, reason });
  }

  complete(commandId: CommandId, outcome: SwimOutcome): void {
    this.emit({ type: 'complete', commandId, outcome });
  }

  /** Counts one occurrence. The counts of one call into the core become one effect per name. */
  count(name: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  measure(kind: SwimMeasurement['kind'], name: string, value: number): void {
    this.emit({ type: 'measure', measurement: { kind, name, value } });
  }

  /**
   * Queues a membership update for gossip, in place of the queued update about the same member. If
   * `origin.sendCountMax` is 0, it only drops the queued one.
   */
  spread(name: string, message: PacketMessage, origin: NewsOrigin = {}): void {
    const { from, sendCountMax, onSpread } = origin;
    if (sendCountMax === 0) {
      this.updates.drop(name);
      return;
    }
    this.updates.queue({
      name,
      bytes: this.codec.encodeMessage(message),
      heardFrom: from === undefined ? undefined : this.receiverAt(from),
      sendCountMax,
      ...(onSpread === undefined ? {} : { onFinished: onSpread }),
    });
    this.hasFreshBroadcast = true;
  }

  /**
   * The member at this address, which the queues use to track who has an update; undefined if
   * `isAudienceKept` is off.
   */
  receiverAt(endpoint: Endpoint): MemberRecord | undefined {
    return this.config.isAudienceKept ? this.table.at(endpoint) : undefined;
  }

  /**
   * Records that this peer already has our latest update about the member `name`, so that we do not
   * send it there.
   */
  noteEcho(name: string, from: Endpoint): void {
    if (!this.updates.has(name)) return;
    const sender = this.receiverAt(from);
    if (sender !== undefined) this.updates.hear(name, sender);
  }

  /** Whether any update is waiting for a gossip round. */
  hasBroadcasts(): boolean {
    return this.queues.some(({ count }) => count > 0);
  }

  /** Changes our health score and reports it. A positive delta makes it worse. */
  applyHealth(delta: number): void {
    if (!this.config.isProbeHealthAware || delta === 0) return;
    if (!this.health.apply(delta)) return;
    this.notify({ type: 'health-changed', score: this.health.score });
    this.measure('gauge', 'health.score', this.health.score);
  }
}

/** The callbacks for the answer to one ping. They are looked up by the ping's sequence number. */
export interface AckWaiter {
  /** An ack came. Called at most once. */
  onAck(ack: AckMessage, receivedAtMs: number): void;
  /** A relay reports that it got no ack. An ack may still come. */
  onNack?(): void;
  /**
   * Called when our ping arrives at this member itself, which shows that the pinged address is one
   * of our own. The ack still follows.
   */
  onOwnPing?(): void;
}
