import { Audience } from './audience.js';

/**
 * Stands for "no limit". The value is kept small because JavaScript engines store small integers
 * more cheaply than larger numbers.
 */
const COUNT_UNBOUNDED = 2 ** 24;

/** Number of times that an update is sent in a cluster of this size. Source: SWIM 4.1, lambda log n. */
export function transmitLimit(multiplier: number, memberCount: number): number {
  return multiplier * Math.ceil(Math.log10(memberCount + 1));
}

/** An encoded update to be spread. */
export interface Broadcast {
  readonly bytes: Uint8Array;
  /** A newer update with the same name replaces this one. Without a name it is never replaced. */
  readonly name?: string;
  /** The member that we received the update from. The update is not sent back to it. */
  readonly heardFrom?: object | undefined;
  /** The largest number of transmissions. Updates with more transmissions left are sent first. */
  readonly sendCountMax?: number | undefined;
  /**
   * Called once when the update was sent often enough, was replaced or was pruned. The call comes from
   * within a method of the queue.
   */
  readonly onFinished?: () => void;
}

/** The options of a queue. */
export interface BroadcastQueueOptions {
  /** Factor of the logarithm of the cluster's size; see {@link transmitLimit}. */
  readonly multiplier: number;
  /**
   * Returns the number of known members, ourselves included. Called at every `take`,
   * since the number changes.
   */
  readonly memberCount: () => number;
  /**
   * In clusters of up to this size, an update is sent at least once for each other member, so that every
   * member can get it. Default 0.
   */
  readonly completeCountMax?: number;
}

/**
 * One update in the queue. It keeps its own copies of the fields that sorting reads, because a busy
 * queue spends most of its time reading those fields.
 */
class Queued {
  readonly bytes: Uint8Array;
  readonly lengthBytes: number;
  readonly order: number;
  readonly name: string | undefined;
  readonly audience: Audience;
  readonly onFinished: (() => void) | undefined;
  readonly sendCountMax: number | undefined;
  /**
   * The number of transmissions so far, by which the queue is ordered. An update with a low
   * `sendCountMax` starts above 0, so that it is sent after updates with more transmissions left.
   */
  transmitCount: number;
  /** The update is finished at this count, even if the general limit is higher. */
  readonly transmitCountMax: number;

  constructor(broadcast: Broadcast, order: number, limit: number) {
    const { sendCountMax = COUNT_UNBOUNDED } = broadcast;
    this.sendCountMax = broadcast.sendCountMax;
    this.bytes = broadcast.bytes;
    this.lengthBytes = broadcast.bytes.length;
    this.order = order;
    this.name = broadcast.name;
    this.audience = new Audience(broadcast.heardFrom);
    this.onFinished = broadcast.onFinished;
    this.transmitCount = Math.max(0, limit - sendCountMax);
    this.transmitCountMax = this.transmitCount + sendCountMax;
  }
}

/**
 * Updates that wait to be sent in packets, each a limited number of times. The least sent updates
 * go first; among these the longest, and among equally long ones the newest. If an update does not
 * fit into a packet, shorter ones are taken. If the caller names the receiver, updates that came
 * from it or were already sent to it are skipped.
 *
 * Source: SWIM 4.1; order and selection are those of memberlist's `TransmitLimitedQueue`. Neither
 * remembers receivers; but if every packet goes to random members, some member soon misses an
 * update.
 */
export class BroadcastQueue {
  readonly #options: BroadcastQueueOptions;
  /**
   * The updates, in tiers by their number of transmissions. Each tier is sorted by length, then by
   * age.
   */
  readonly #tiers: Queued[][] = [];
  readonly #named = new Map<string, Queued>();
  #orderNext = 0;
  #count = 0;
  #byteCount = 0;

  constructor(options: BroadcastQueueOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#count;
  }

  /** Total bytes of the waiting updates. */
  get byteCount(): number {
    return this.#byteCount;
  }

  queue(broadcast: Broadcast): void {
    if (broadcast.name !== undefined) this.drop(broadcast.name);
    const queued = new Queued(broadcast, this.#orderNext, this.#transmitLimit());
    this.#orderNext += 1;
    this.#insert(queued);
    if (queued.name !== undefined) this.#named.set(queued.name, queued);
  }

  /** Removes the update with this name, if there is one, and calls its `onFinished`. */
  drop(name: string): void {
    const outdated = this.#named.get(name);
    if (outdated !== undefined) this.#finish(outdated);
  }

  /** Whether an update with this name is waiting. */
  has(name: string): boolean {
    return this.#named.has(name);
  }

  /** The `sendCountMax` of the waiting update with this name, if it has one. */
  sendCountMaxOf(name: string): number | undefined {
    return this.#named.get(name)?.sendCountMax;
  }

  /** Records that we received the update with this name from this member. */
  hear(name: string, from: object): void {
    this.#named.get(name)?.audience.hear(from);
  }

  /** Whether the next update in the queue would be new to the receiver. */
  isNextFor(receiver: object): boolean {
    const next = this.#next();
    return next !== undefined && !next.audience.has(receiver);
  }

  /**
   * Resets each update that has already reached all given receivers. If we sent the update to any
   * of them, it may be sent to them again, up to its transmission limit. If we only received it
   * from them, it is finished. All such updates are reset together, so that they can share packets.
   */
  startOver(receivers: readonly object[]): void {
    const finished: Queued[] = [];
    for (const tier of this.#tiers) {
      for (const queued of tier) {
        const { audience } = queued;
        if (!receivers.every((receiver) => audience.has(receiver))) continue;
        if (!audience.startOver()) finished.push(queued);
      }
    }
    for (const queued of finished) this.#finish(queued);
  }

  /**
   * Takes updates for one packet. Each costs its length plus `overheadBytes`, and together they cost at most
   * `limitBytes`. A packet has no update twice, and none that the receiver is known to have.
   */
  take(overheadBytes: number, limitBytes: number, receiver?: object): Uint8Array[] {
    if (this.#count === 0) return [];
    const taken = this.#select(overheadBytes, limitBytes, receiver);
    if (taken.length === 0) return [];
    const limit = this.#transmitLimit();
    const finished: Queued[] = [];
    for (const queued of taken) {
      if (receiver !== undefined) queued.audience.add(receiver);
      queued.transmitCount += 1;
      if (queued.transmitCount >= Math.min(limit, queued.transmitCountMax)) finished.push(queued);
      else this.#insert(queued);
    }
    for (const queued of finished) this.#forget(queued);
    return taken.map((queued) => queued.bytes);
  }

  /** Removes updates longer than this, without calling their `onFinished`. @returns their number. */
  dropLongerThan(lengthBytesMax: number): number {
    let count = 0;
    for (const tier of this.#tiers) {
      // The first update of a tier is its longest.
      for (let longest = tier[0]; longest !== undefined; longest = tier[0]) {
        if (longest.lengthBytes <= lengthBytesMax) break;
        this.#remove(longest);
        this.#unname(longest);
        count += 1;
      }
    }
    return count;
  }

  /**
   * Drops updates until at most `countMax` remain: the most sent ones first, among these the
   * shortest, then the oldest.
   */
  prune(countMax: number): void {
    while (this.#count > countMax) {
      const tier = this.#tiers.at(-1);
      const last = tier?.at(-1);
      if (last === undefined) this.#tiers.pop();
      else this.#finish(last);
    }
  }

  #next(): Queued | undefined {
    for (const tier of this.#tiers) if (tier.length > 0) return tier[0];
    return undefined;
  }

  #transmitLimit(): number {
    const { multiplier, memberCount, completeCountMax = 0 } = this.#options;
    const count = memberCount();
    const limit = transmitLimit(multiplier, count);
    return count <= completeCountMax ? Math.max(limit, count - 1) : limit;
  }

  /** Removes and returns the updates that fit, tier by tier. */
  #select(overheadBytes: number, limitBytes: number, receiver: object | undefined): Queued[] {
    const taken: Queued[] = [];
    let roomBytes = limitBytes - overheadBytes;
    for (const tier of this.#tiers) {
      let index = 0;
      while (roomBytes > 0) {
        index = firstThatFits(tier, roomBytes, index);
        const queued = tier[index];
        if (queued === undefined) break;
        if (receiver !== undefined && queued.audience.has(receiver)) {
          index += 1;
          continue;
        }
        tier.splice(index, 1);
        this.#count -= 1;
        this.#byteCount -= queued.lengthBytes;
        taken.push(queued);
        roomBytes -= queued.lengthBytes + overheadBytes;
      }
    }
    return taken;
  }

  #insert(queued: Queued): void {
    while (this.#tiers.length <= queued.transmitCount) this.#tiers.push([]);
    const tier = this.#tiers[queued.transmitCount];
    tier?.splice(position(tier, queued), 0, queued);
    this.#count += 1;
    this.#byteCount += queued.lengthBytes;
  }

  #finish(queued: Queued): void {
    this.#remove(queued);
    this.#forget(queued);
  }

  #remove(queued: Queued): void {
    const tier = this.#tiers[queued.transmitCount] ?? [];
    tier.splice(position(tier, queued), 1);
    this.#count -= 1;
    this.#byteCount -= queued.lengthBytes;
  }

  #forget(queued: Queued): void {
    this.#unname(queued);
    queued.onFinished?.();
  }

  #unname(queued: Queued): void {
    if (queued.name !== undefined && this.#named.get(queued.name) === queued) {
      this.#named.delete(queued.name);
    }
  }
}

/** Index of the first update from `from` on that has at most `roomBytes`. */
function firstThatFits(tier: readonly Queued[], roomBytes: number, from: number): number {
  // Most updates have about the same length, so the next one nearly always fits.
  const next = tier[from];
  if (next === undefined || next.lengthBytes <= roomBytes) return from;
  let low = from + 1;
  let high = tier.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((tier[middle] as Queued).lengthBytes > roomBytes) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * The index of this update in its tier: after all longer updates, and after newer ones of the same
 * length.
 */
function position(tier: readonly Queued[], wanted: Queued): number {
  const wantedBytes = wanted.lengthBytes;
  let low = 0;
  let high = tier.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const queued = tier[middle] as Queued;
    const longerBytes = queued.lengthBytes - wantedBytes;
    const isAhead = longerBytes === 0 ? queued.order > wanted.order : longerBytes > 0;
    if (isAhead) low = middle + 1;
    else high = middle;
  }
  return low;
}
