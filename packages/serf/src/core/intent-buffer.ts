/** An intent about a member that is not known yet. */
export interface BufferedIntent {
  readonly kind: 'join' | 'leave';
  readonly time: number;
  readonly receivedAtMs: number;
}

/** Largest number of names, so that peers cannot fill our memory. Beyond it, the oldest intent is dropped. */
const INTENT_COUNT_MAX = 4096;
/** Member names have at most 255 bytes, so no valid name is longer. */
const NAME_LENGTH_MAX = 255;

/**
 * Keeps the newest intent about each unknown member for a while, because an intent may
 * arrive before its member.
 */
export class IntentBuffer {
  readonly #intents = new Map<string, BufferedIntent>();

  get size(): number {
    return this.#intents.size;
  }

  /**
   * Stores an intent, unless one about this member with the same or a later Lamport time is stored
   * already, or the name is too long.
   * @returns whether it was stored.
   */
  put(node: string, intent: BufferedIntent): boolean {
    if (node.length > NAME_LENGTH_MAX) return false;
    const known = this.#intents.get(node);
    if (known !== undefined && intent.time <= known.time) return false;
    this.#intents.delete(node);
    this.#intents.set(node, intent);
    if (this.#intents.size > INTENT_COUNT_MAX) {
      const [oldest] = this.#intents.keys();
      if (oldest !== undefined) this.#intents.delete(oldest);
    }
    return true;
  }

  get(node: string): BufferedIntent | undefined {
    return this.#intents.get(node);
  }

  /** Drops intents that were received before this instant. */
  expire(beforeMs: number): void {
    for (const [node, intent] of this.#intents) {
      if (intent.receivedAtMs < beforeMs) this.#intents.delete(node);
    }
  }
}
