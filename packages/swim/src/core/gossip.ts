import { type Deadline, randomRatio, TokenBucket } from '@konsul/runtime/core/internal';
import { accusationOf } from './accusation.js';
import { nextBeatMs } from './beat.js';
import type { BroadcastQueue } from './broadcast-queue.js';
import type { SwimContext } from './context.js';
import { isLive } from './member.js';
import type { MemberRecord } from './membership-table.js';
import { hasItsAddress } from './name-check.js';
import { dropUnsendable, gossipBudgetBytes, sendParts, takeUpdates } from './packets.js';
import type { SwimTimer } from './timer.js';

/** The largest factor by which gossip rounds are sped up, however many updates wait. */
const SPEED_UP_MAX = 16;

/**
 * Sends new updates to random members in rounds. Without updates there are no rounds. A new update
 * starts an extra round within milliseconds, unless there were too many extra rounds lately. For
 * peers, the update then merely arrives earlier.
 *
 * Source: SWIM 4.1; memberlist's gossip rounds. Neither has extra rounds.
 */
export class Gossiper {
  readonly #context: SwimContext;
  #bucket: TokenBucket | undefined;
  #deadline: Deadline<SwimTimer> | undefined;
  /** The time of one regular gossip round. Later rounds follow at whole intervals from it. */
  #beatMs = 0;
  /** Whether the scheduled round is an extra one, ahead of the regular schedule. */
  #isEager = false;

  constructor(context: SwimContext) {
    this.#context = context;
  }

  /**
   * Starts the regular schedule at a random phase, so that members do not send at the same moment.
   */
  start(): void {
    const { config, nowMs, rng } = this.#context;
    if (config.gossipIntervalMs === 0) return;
    this.#beatMs = nowMs - randomRatio(rng) * config.gossipIntervalMs;
    this.#bucket = new TokenBucket({
      capacityCount: config.eagerGossipBurstCount,
      refillMs: config.gossipIntervalMs,
      nowMs,
    });
  }

  /** Schedules a round if there are updates. Called after each step. */
  arrange(): void {
    if (this.#bucket === undefined || !this.#isNeeded()) return;
    // The early return above leaves this flag set while we are alone, so the updates still count as
    // new when another member arrives.
    const isFresh = this.#context.hasFreshBroadcast;
    this.#context.hasFreshBroadcast = false;
    const isEager = isFresh && this.#mayHurry() && this.#bucket.hasToken(this.#context.nowMs);
    if (isEager) this.#scheduleEager();
    else if (this.#deadline?.isPending !== true) this.#schedule(this.#nextBeatMs());
  }

  onDeadline(deadline: Deadline<SwimTimer>): void {
    if (this.#isEager) this.#bucket?.take(this.#context.nowMs);
    else this.#beatMs = deadline.atMs;
    this.#isEager = false;
    this.#round();
    if (this.#isNeeded()) this.#schedule(this.#nextBeatMs());
  }

  /**
   * Whether an extra gossip round is allowed: eager gossip is on, datagrams can be sent, and the
   * waiting membership updates fit into one packet. If more of them wait, new ones wait for the
   * next regular round, where they share packets.
   */
  #mayHurry(): boolean {
    const { config, areDatagramsBlocked, updates } = this.#context;
    if (!config.isEagerGossipEnabled || areDatagramsBlocked) return false;
    return updates.byteCount <= gossipBudgetBytes(this.#context);
  }

  #isNeeded(): boolean {
    return this.#context.table.size > 1 && this.#context.hasBroadcasts();
  }

  /** Sends the next updates to random members that do not have them yet. */
  #round(): void {
    const { codec, config, table, rng, queues } = this.#context;
    // If there is no member to gossip to, keep the updates until one arrives.
    if (!table.order.some((record) => this.#isListener(record))) return;
    dropUnsendable(this.#context);
    const budgetBytes = gossipBudgetBytes(this.#context);
    if (config.isAudienceKept) for (const queue of queues) this.#startOver(queue);
    const isWanting = (record: MemberRecord): boolean =>
      !config.isAudienceKept || queues.some((queue) => queue.isNextFor(record));
    const targets = table.pickRandom(
      config.gossipFanoutCount,
      rng,
      (record) => this.#isListener(record) && isWanting(record),
    );
    for (const target of targets) {
      const updates = takeUpdates(this.#context, budgetBytes, target);
      if (updates.length === 0) continue;
      // A member that is alive after all refutes, and then fetches the full state.
      const parts = hasItsAddress(target)
        ? updates
        : [codec.encodeMessage(accusationOf(this.#context, target))];
      sendParts(this.#context, target.endpoint, { parts, protocolMax: target.protocolMax });
    }
  }

  /**
   * Once every member has an update (we sent it there, or received it from there), allows it to be
   * sent again, up to its transmission limit.
   */
  #startOver(queue: BroadcastQueue): void {
    const { order } = this.#context.table;
    const isNextForSome = (): boolean =>
      order.some((record) => this.#isListener(record) && queue.isNextFor(record));
    while (queue.count > 0 && !isNextForSome()) {
      queue.startOver(order.filter((record) => this.#isListener(record)));
    }
  }

  /**
   * Whether a member gets gossip. Members that died recently are told so, so that they can refute.
   */
  #isListener(record: MemberRecord): boolean {
    const { local, nowMs, config } = this.#context;
    if (record === local) return false;
    if (isLive(record.state)) return true;
    const goneForMs = nowMs - record.stateChangedAtMs;
    return record.state === 'dead' && goneForMs <= config.gossipToTheDeadMs;
  }

  #nextBeatMs(): number {
    return nextBeatMs(this.#beatMs, this.#roundMs(), this.#context.nowMs);
  }

  /**
   * Time between gossip rounds. It is shortened while the waiting updates fill several packets, so
   * that many updates spread as fast as a single one would. The total number of packets stays the
   * same.
   */
  #roundMs(): number {
    const { config, queues } = this.#context;
    if (!config.isEagerGossipEnabled) return config.gossipIntervalMs;
    const byteCount = queues.reduce((total, queue) => total + queue.byteCount, 0);
    const packetCount = Math.ceil(byteCount / gossipBudgetBytes(this.#context));
    return config.gossipIntervalMs / Math.min(SPEED_UP_MAX, Math.max(1, packetCount));
  }

  /** Schedules an extra round after `eagerGossipDelayMs`, unless a round is due by then anyway. */
  #scheduleEager(): void {
    const { nowMs, config } = this.#context;
    const atMs = nowMs + config.eagerGossipDelayMs;
    if (this.#deadline?.isPending === true && this.#deadline.atMs <= atMs) return;
    this.#isEager = true;
    this.#schedule(atMs);
  }

  #schedule(atMs: number): void {
    const { deadlines } = this.#context;
    if (this.#deadline === undefined) {
      this.#deadline = deadlines.schedule(atMs, { type: 'gossip' });
    } else {
      deadlines.reschedule(this.#deadline, atMs);
    }
  }
}
