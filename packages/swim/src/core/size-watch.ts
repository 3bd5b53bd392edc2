import type { SizeWarning, SwimEffect } from './effect.js';

/** The warning begins at this share of a limit, and ends below the lower one, so it does not flap. */
const WARNING_RATIO = 0.7;
const CLEARING_RATIO = 0.6;

interface SizeWatchParts {
  readonly table: { readonly liveCount: number };
  readonly config: { readonly memberCountMax: number };
  emit(effect: SwimEffect): void;
}

/** Compares the cluster with the limits of its size, in constant time. Not in SWIM or memberlist. */
export class SizeWatch {
  readonly #context: SizeWatchParts;
  /** The length of the latest state that we have sent. */
  #stateBytes = 0;
  #stateBytesMax = Number.POSITIVE_INFINITY;
  #isWarning = false;

  constructor(context: SizeWatchParts) {
    this.#context = context;
  }

  /** The nearest limit, while the warning lasts. */
  get warning(): SizeWarning | undefined {
    return this.#isWarning ? this.#nearest() : undefined;
  }

  noteState(lengthBytes: number, bytesMax: number = Number.POSITIVE_INFINITY): void {
    this.#stateBytesMax = bytesMax;
    this.#stateBytes = lengthBytes;
  }

  /** Reports the beginning and the end of the warning. Called at the end of each turn. */
  check(): void {
    const nearest = this.#nearest();
    const ratio = this.#isWarning ? CLEARING_RATIO : WARNING_RATIO;
    const isWarning = nearest.size >= nearest.sizeMax * ratio;
    if (isWarning === this.#isWarning) return;
    this.#isWarning = isWarning;
    this.#context.emit({ type: 'size-warning', warning: nearest, isOver: !isWarning });
  }

  /** Members that are gone make room in the table, but count in the state. */
  #nearest(): SizeWarning {
    const { table, config } = this.#context;
    const bytesMax = this.#stateBytesMax;
    return this.#stateBytes / bytesMax > table.liveCount / config.memberCountMax
      ? { limit: 'bytes', size: this.#stateBytes, sizeMax: bytesMax }
      : { limit: 'members', size: table.liveCount, sizeMax: config.memberCountMax };
  }
}
