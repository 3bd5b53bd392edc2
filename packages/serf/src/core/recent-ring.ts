/** Whether the ring accepted an item (`new`), or why it did not. */
export type Admission = 'new' | 'duplicate' | 'too-old' | 'before-start' | 'slot-full';

/** The properties of a ring and its items. */
export interface RecentRingOptions<Item> {
  /** Number of Lamport times that are remembered; at least 1. */
  readonly slotCount: number;
  readonly isSame: (a: Item, b: Item) => boolean;
  /** The size of an item within its slot. */
  readonly sizeOf: (item: Item) => number;
  /** Largest sum of the sizes (`sizeOf`) in one slot, so that peers cannot fill our memory. */
  readonly slotSizeMax: number;
}

/** The items with the same Lamport time. */
export interface RecentSlot<Item> {
  readonly time: number;
  readonly items: readonly Item[];
}

interface FillingSlot<Item> {
  readonly time: number;
  readonly items: Item[];
  size: number;
}

/**
 * Remembers recent events or queries, so that each is handled once. There is one slot per Lamport time.
 *
 * Source: Serf. A slot keeps all different items with its Lamport time. An item with another time takes the
 * slot over, whether that time is older or newer.
 */
export class RecentRing<Item> {
  readonly #options: RecentRingOptions<Item>;
  readonly #slots: (FillingSlot<Item> | undefined)[];
  #timeMin = 0;

  constructor(options: RecentRingOptions<Item>) {
    this.#options = options;
    this.#slots = new Array<undefined>(options.slotCount).fill(undefined);
  }

  /** Ignores items before this time from now on. A lower value has no effect. */
  raiseTimeMin(time: number): void {
    this.#timeMin = Math.max(this.#timeMin, time);
  }

  admit(time: number, item: Item, currentTime: number): Admission {
    const { isSame, sizeOf, slotSizeMax } = this.#options;
    const slotCount = this.#slots.length;
    if (time < this.#timeMin) return 'before-start';
    if (currentTime > slotCount && time < currentTime - slotCount) return 'too-old';
    const index = time % slotCount;
    const known = this.#slots[index];
    const slot = known?.time === time ? known : { time, items: [], size: 0 };
    if (slot.items.some((other) => isSame(other, item))) return 'duplicate';
    const size = slot.size + sizeOf(item);
    if (size > slotSizeMax) return 'slot-full';
    slot.items.push(item);
    slot.size = size;
    this.#slots[index] = slot;
    return 'new';
  }

  /** All slots; undefined for unused ones. */
  slots(): readonly (RecentSlot<Item> | undefined)[] {
    return this.#slots;
  }
}
