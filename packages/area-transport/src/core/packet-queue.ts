export interface PacketQueueOptions {
  /** Maximum number of packets in the queue. */
  readonly countMax: number;
}

/**
 * Packets that wait for a connection. A full queue drops its oldest packet: new gossip is worth more than
 * old, and the sender of an old probe no longer waits for its answer.
 */
export class PacketQueue {
  readonly #countMax: number;
  #packets: Uint8Array[] = [];

  constructor(options: PacketQueueOptions) {
    this.#countMax = options.countMax;
  }

  get count(): number {
    return this.#packets.length;
  }

  /** @returns whether the oldest packet was dropped to make room. */
  push(packet: Uint8Array): boolean {
    this.#packets.push(packet);
    if (this.#packets.length <= this.#countMax) return false;
    this.#packets.shift();
    return true;
  }

  shift(): Uint8Array | undefined {
    return this.#packets.shift();
  }

  /** Empties the queue. @returns its packets, the oldest first. */
  takeAll(): readonly Uint8Array[] {
    const packets = this.#packets;
    this.#packets = [];
    return packets;
  }
}
