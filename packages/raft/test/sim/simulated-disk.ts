import { type Rng, randomBelow } from '@konsul/runtime/core/internal';
import {
  bootstrapState,
  type Configuration,
  type Entry,
  type HardState,
  type PersistEffect,
  RaftCore,
  type RaftCoreOptions,
  type RecoveredState,
  type SnapshotMetadata,
  type TermRun,
} from '../../src/core/index.js';
import { brokenCore } from '../planted/broken-core.js';
import type { PlantedBug } from '../planted/planted-bug.js';

/** The content of a disk. */
interface DiskImage {
  hardState: HardState;
  baseIndex: number;
  baseTerm: number;
  entries: Entry[];
  snapshot: SnapshotMetadata | undefined;
}

function applyUnit(image: DiskImage, unit: PersistEffect): void {
  if (unit.hardState !== undefined) image.hardState = unit.hardState;
  if (unit.snapshot !== undefined) {
    image.baseIndex = unit.snapshot.index;
    image.baseTerm = unit.snapshot.term;
    image.entries = [];
    image.snapshot = unit.snapshot;
  }
  const first = unit.entries[0];
  if (first === undefined) return;
  const kept = first.index - image.baseIndex - 1;
  if (kept < 0 || kept > image.entries.length) {
    throw new Error(`unit at ${first.index} leaves a hole behind ${lastIndexOf(image)}`);
  }
  image.entries = [...image.entries.slice(0, kept), ...unit.entries];
}

function lastIndexOf(image: DiskImage): number {
  return image.baseIndex + image.entries.length;
}

function termIn(image: DiskImage, index: number): number | undefined {
  if (index === image.baseIndex) return image.baseTerm;
  return image.entries[index - image.baseIndex - 1]?.term;
}

type StartOptions = Omit<RaftCoreOptions, 'recovered'> & {
  readonly plantedBug: PlantedBug | undefined;
};

/** A disk that loses unflushed writes when its machine crashes. */
export class SimulatedDisk {
  /** The content that survives a crash. */
  #durable: DiskImage = {
    hardState: { term: 0, votedFor: undefined, commitIndex: 0 },
    baseIndex: 0,
    baseTerm: 0,
    entries: [],
    snapshot: undefined,
  };
  /**
   * Writes that were reported as done without a flush. A crash keeps a random number of the oldest
   * ones and loses the rest.
   */
  #unflushed: PersistEffect[] = [];
  /** The unit being written. */
  #open: PersistEffect | undefined;

  get hardState(): HardState {
    return this.#durable.hardState;
  }

  get lastIndex(): number {
    return lastIndexOf(this.#durable);
  }

  get snapshotIndex(): number {
    return this.#durable.snapshot?.index ?? 0;
  }

  /** The term at `index` if the machine crashed now. */
  termAt(index: number): number | undefined {
    return termIn(this.#durable, index);
  }

  /** True when this entry, or a snapshot that covers it, would survive a crash now. */
  holds(index: number, term: number): boolean {
    return index <= this.#durable.baseIndex || this.termAt(index) === term;
  }

  begin(unit: PersistEffect): void {
    if (this.#open !== undefined) throw new Error('two persist units at once');
    this.#open = unit;
  }

  /** Finishes the open unit. */
  complete(): PersistEffect {
    const unit = this.#open!;
    this.#open = undefined;
    this.#unflushed.push(unit);
    if (unit.mustSync) this.#flush(this.#unflushed.length);
    return unit;
  }

  /**
   * Simulates a power failure. Each unflushed write, including the one in progress, survives whole
   * or not at all, and only if the earlier ones do.
   */
  crash(rng: Rng): void {
    const written = this.#open === undefined ? [] : [this.#open];
    this.#unflushed.push(...written);
    this.#open = undefined;
    this.#flush(randomBelow(rng, this.#unflushed.length + 1));
    this.#unflushed = [];
  }

  read(fromIndex: number, toIndex: number, maxBytes: number): Entry[] | undefined {
    const image = this.#current();
    if (fromIndex <= image.baseIndex) return undefined;
    const entries: Entry[] = [];
    let bytes = 0;
    for (const entry of image.entries.slice(fromIndex - image.baseIndex - 1)) {
      bytes += entry.data.length;
      if (entry.index > toIndex || (bytes > maxBytes && entries.length > 0)) break;
      entries.push(entry);
    }
    return entries;
  }

  storeSnapshot(snapshot: SnapshotMetadata): void {
    if (snapshot.index > this.snapshotIndex) this.#durable.snapshot = snapshot;
  }

  compact(throughIndex: number): void {
    // Compaction is a durable write itself, and flushes all earlier ones with it.
    this.#flush(this.#unflushed.length);
    const image = this.#durable;
    const term = termIn(image, throughIndex);
    if (term === undefined || throughIndex <= image.baseIndex) return;
    image.entries = image.entries.slice(throughIndex - image.baseIndex);
    image.baseIndex = throughIndex;
    image.baseTerm = term;
  }

  /** Bootstraps the disk: writes the initial state of a group with this configuration. */
  found(configuration: Configuration): void {
    const { hardState, entries } = bootstrapState(configuration);
    this.begin({ type: 'persist', sequence: 0, hardState, entries, mustSync: true });
    this.complete();
  }

  /** Starts a core from the durable state. */
  start(options: StartOptions): RaftCore {
    const { plantedBug, ...rest } = options;
    const recovered = this.recover();
    const Core = plantedBug === undefined ? RaftCore : brokenCore(plantedBug);
    return new Core({ ...rest, recovered });
  }

  /** The state that a starting server finds. */
  recover(): RecoveredState {
    const image = this.#durable;
    const terms: TermRun[] = [];
    for (const entry of image.entries) {
      if (terms.at(-1)?.term !== entry.term) {
        terms.push({ firstIndex: entry.index, term: entry.term });
      }
    }
    return {
      hardState: image.hardState,
      ...(image.snapshot === undefined ? {} : { snapshot: image.snapshot }),
      baseIndex: image.baseIndex,
      baseTerm: image.baseTerm,
      lastIndex: lastIndexOf(image),
      terms,
      configurationEntries: image.entries.filter((entry) => entry.kind === 'configuration'),
    };
  }

  #current(): DiskImage {
    const image = { ...this.#durable };
    for (const unit of this.#unflushed) applyUnit(image, unit);
    return image;
  }

  #flush(count: number): void {
    for (const unit of this.#unflushed.splice(0, count)) applyUnit(this.#durable, unit);
  }
}
