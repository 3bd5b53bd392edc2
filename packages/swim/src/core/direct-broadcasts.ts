import type { Deadline } from '@konsul/runtime/core/internal';
import type { SwimContext } from './context.js';
import { isLive } from './member.js';
import type { MemberRecord } from './membership-table.js';
import { hasItsAddress } from './name-check.js';
import { countFitting, sendParts } from './packets.js';
import { SMALL_CLUSTER_COUNT_MAX } from './small-cluster.js';
import type { SwimTimer } from './timer.js';

/** Together these allow 6,400 datagrams a second. */
const BATCH_COUNT = 64;
const BATCH_PAUSE_MS = 10;
/** A program that broadcasts a payload within this time after its arrival only passes it on. */
const RELAY_MS = 1_000;
const ARRIVAL_COUNT_MAX = 4_096;

interface Pending {
  readonly name: string | undefined;
  /** The encoded user message. */
  readonly bytes: Uint8Array;
}

/**
 * Sends each payload of the host to every member. Gossip does that only in a small cluster: in a
 * larger one it reaches a few members, and SWIM cannot pass on a payload that has no id.
 *
 * Source: not in SWIM or memberlist. Receivers get ordinary user messages.
 */
export class DirectBroadcasts {
  readonly #context: SwimContext;
  /** The time of each payload's latest arrival, by its hash, oldest first. */
  readonly #arrivals = new Map<number, number>();
  #waiting: Pending[] = [];
  /** The payloads that share the packet that is being sent, and the members that still need it. */
  #current: Pending[] = [];
  #targets: MemberRecord[] = [];
  #deadline: Deadline<SwimTimer> | undefined;

  constructor(context: SwimContext) {
    this.#context = context;
  }

  /** Notes a payload that came in a datagram. */
  onArrival(payload: Uint8Array): void {
    if (this.#isSmall()) return;
    const { nowMs } = this.#context;
    const hash = hashOf(payload);
    this.#arrivals.delete(hash);
    for (const [oldest, atMs] of this.#arrivals) {
      if (nowMs - atMs <= RELAY_MS && this.#arrivals.size < ARRIVAL_COUNT_MAX) break;
      this.#arrivals.delete(oldest);
    }
    this.#arrivals.set(hash, nowMs);
  }

  /** Queues a payload in place of the one with the same name. */
  add(payload: Uint8Array, name: string | undefined): void {
    const { codec, config, deadlines, nowMs } = this.#context;
    if (name !== undefined) {
      this.#waiting = this.#waiting.filter((one) => one.name !== name);
      this.#current = this.#current.filter((one) => one.name !== name);
    }
    if (this.#isSmall() || this.#hasJustArrived(payload)) return;
    this.#waiting.push({ name, bytes: codec.encodeMessage({ type: 'user', payload }) });
    if (this.#waiting.length > config.broadcastCountMax) this.#waiting.shift();
    this.#deadline ??= deadlines.schedule(nowMs, { type: 'direct-broadcasts' });
  }

  onDeadline(): void {
    const { deadlines, nowMs, areDatagramsBlocked } = this.#context;
    this.#deadline = undefined;
    if (!this.#hasWork()) return;
    if (!areDatagramsBlocked) this.#sendBatch();
    this.#deadline = deadlines.schedule(nowMs + BATCH_PAUSE_MS, { type: 'direct-broadcasts' });
  }

  #sendBatch(): void {
    for (let count = 0; count < BATCH_COUNT && this.#hasWork(); count += 1) {
      if (!this.#isSending()) this.#beginPacket();
      const target = this.#targets.pop();
      if (target === undefined || !isLive(target.state) || !hasItsAddress(target)) continue;
      const parts = this.#current.map(({ bytes }) => bytes);
      sendParts(this.#context, target.endpoint, { parts, protocolMax: target.protocolMax });
    }
  }

  #beginPacket(): void {
    const { table, local } = this.#context;
    // A payload that has stopped fitting, since encryption was turned on, still leaves the queue.
    const count = Math.max(1, countFitting(this.#context, this.#waiting));
    this.#current = this.#waiting.splice(0, count);
    this.#targets = table.order.filter((record) => record !== local && isLive(record.state));
  }

  #isSending(): boolean {
    return this.#current.length > 0 && this.#targets.length > 0;
  }

  #hasWork(): boolean {
    return this.#isSending() || this.#waiting.length > 0;
  }

  #isSmall(): boolean {
    return this.#context.table.size <= SMALL_CLUSTER_COUNT_MAX;
  }

  /** If every member that passes a payload on sent it to all, the traffic would grow with the square of their number. */
  #hasJustArrived(payload: Uint8Array): boolean {
    const atMs = this.#arrivals.get(hashOf(payload));
    return atMs !== undefined && this.#context.nowMs - atMs <= RELAY_MS;
  }
}

/** FNV-1a in the low 32 bits, and the length above them. */
function hashOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return bytes.length * 2 ** 32 + (hash >>> 0);
}
