import type { HostHeap } from '../../src/index.js';

const MIB = 1_048_576;

/** A heap of 100 MiB, so that its size in MiB is also its share in percent. */
export class SetHeap implements HostHeap {
  readonly limitBytes: number;
  liveMib = 10;
  garbageMib = 0;
  isCollecting = true;
  readonly #listeners = new Set<(liveBytes: number) => void>();

  /** @param mibBytes - scales the whole heap down, for a test that must really fill a share of it. */
  constructor(mibBytes: number = MIB) {
    this.limitBytes = 100 * mibBytes;
  }

  usedBytes(): number {
    return ((this.liveMib + this.garbageMib) * this.limitBytes) / 100;
  }

  onCollected(listener: (liveBytes: number) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  startCollection(): void {
    if (this.isCollecting) this.collectTo(this.liveMib);
  }

  collectTo(liveMib: number): void {
    this.liveMib = liveMib;
    this.garbageMib = 0;
    for (const listener of this.#listeners) listener(this.usedBytes());
  }
}

/** Gives each agent its heap, by name. */
export function setHeaps(): (name: string) => SetHeap {
  const heaps = new Map<string, SetHeap>();
  return (name) => heaps.get(name) ?? (heaps.set(name, new SetHeap()).get(name) as SetHeap);
}
