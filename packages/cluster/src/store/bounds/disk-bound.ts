import type { CancelSignal, Clock } from '@konsul/runtime';
import { nameOf, type ShortDisk } from '../../core/group-view.js';
import { ClusterError } from '../../errors.js';
import type { Replica } from '../../node/group/replica.js';
import { sleep } from '../../node/waiting.js';
import type { Operation } from '../core/commands.js';
import { boundedBytes } from '../core/room.js';
import { bytesOf, type StoreState } from '../core/rows.js';
import type { Admission } from '../sending/batch.js';
import { sizeText } from './fullness.js';
import type { Bound } from './memory-bound.js';

const LOOK_MS = 50;
const REFRESH_MS = 2_000;
/** The renewal of a lease may share its command with data, and must come in time. */
const WAIT_MS_MAX = 4_000;

export interface DiskBoundParts {
  readonly replica: Replica;
  readonly state: () => StoreState;
  readonly clock: Clock;
  readonly closing: CancelSignal;
  /** The error for a write that the present bound refuses. */
  readonly fullError: () => ClusterError;
}

interface Waiting {
  readonly batch: Admission;
  readonly send: () => void;
  readonly sinceMs: number;
  /** The replica has been refreshed since the batch came. */
  isReplicaFresh?: boolean;
}

/**
 * Keeps the store within the shortest disk of its voters. A bound on its size is not enough, since even a
 * refused write takes room in the log. So new data waits here until the logs have room for it.
 */
export class DiskBound {
  readonly #parts: DiskBoundParts;
  readonly #line: Waiting[] = [];
  /** The commands with data that have no answer yet. */
  #sentBytes = 0;

  constructor(parts: DiskBoundParts) {
    this.#parts = parts;
  }

  /** The bound of a disk if that is lower, or else the given one. */
  lowered(given: Bound): Bound {
    const disk = this.#least(({ isFull, bytesMax }) => (isFull ? 0 : bytesMax));
    if (disk === undefined) return given;
    const bytes = disk.isFull ? 0 : (disk.bytesMax as number);
    if (bytes >= given.bytes) return given;
    const size = disk.isFull ? 'the room that is left on' : `the ${bytes} bytes that fit on`;
    return { bytes, title: `${size} ${this.#titleOf(disk)}`, advice: 'make room on that disk' };
  }

  /** Calls `send` when the disks have room for the batch, after taking out the writes that get none. */
  admit(batch: Admission, send: () => void): void {
    const isFree = this.#parts.replica.diskLimits.short.length === 0 && this.#line.length === 0;
    if (isFree || !batch.some(hasData)) send();
    else if (this.#line.push({ batch, send, sinceMs: this.#parts.clock.nowMs() }) === 1)
      void this.#drain();
  }

  /** Whether the logs get room for data in time, for an operation that can do without that data. */
  async awaitRoom(bytes: number): Promise<boolean> {
    const { replica, clock } = this.#parts;
    const endMs = clock.nowMs() + WAIT_MS_MAX;
    while (!this.#hasRoomFor({ bytes })) {
      if (clock.nowMs() >= endMs || replica.diskLimits.short.some((one) => one.isFull))
        return false;
      await sleep(clock, LOOK_MS);
    }
    return true;
  }

  async #drain(): Promise<void> {
    for (let [first] = this.#line; first !== undefined; [first] = this.#line) {
      const { batch, send } = first;
      if (!this.#hasRoomFor(batch) && !first.isReplicaFresh && batch.some(this.#isTooLarge))
        await this.#refresh();
      if (!this.#hasRoomFor(batch)) this.#refuseHopeless(first);
      if (batch.some(hasData) && !this.#hasRoomFor(batch)) {
        await sleep(this.#parts.clock, LOOK_MS);
        continue;
      }
      const { bytes } = batch;
      this.#line.shift();
      this.#sentBytes += bytes;
      void batch.ended.then(() => {
        this.#sentBytes -= bytes;
      });
      send();
    }
  }

  /** A refusal goes by the size of this member's replica, which may lack deletes that were answered. */
  async #refresh(): Promise<void> {
    for (const waiting of this.#line) waiting.isReplicaFresh = true;
    const reading = this.#parts.replica.group.read(() => undefined, { timeoutMs: REFRESH_MS });
    await reading.catch(() => undefined);
  }

  #hasRoomFor({ bytes }: Pick<Admission, 'bytes'>): boolean {
    const { diskLimits, view } = this.#parts.replica;
    // Every member may be sending as much as this one.
    return diskLimits.hasRoomFor(bytes, this.#sentBytes * (view?.servers.size ?? 1));
  }

  readonly #isTooLarge = (operation: Operation): boolean => {
    const state = this.#parts.state();
    const bytesMax = this.#least((one) => one.bytesMax)?.bytesMax ?? Infinity;
    const growth = growthOf(operation, state);
    return growth > 0 && boundedBytes(state) + growth > bytesMax;
  };

  #refuseHopeless({ batch, sinceMs }: Waiting): void {
    const { clock, closing, fullError } = this.#parts;
    const disk = this.#least(({ writableBytes }) => writableBytes) as ShortDisk;
    batch.refuse(
      (operation) => hasData(operation) && (disk.isFull || this.#isTooLarge(operation)),
      fullError,
    );
    if (clock.nowMs() - sinceMs < WAIT_MS_MAX && !closing.aborted) return;
    const title = this.#titleOf(disk);
    const isTooLong = batch.bytes > ((disk.measuredBytes ?? disk.writableBytes) as number);
    batch.refuse(hasData, () =>
      isTooLong
        ? new ClusterError(
            'STORE_FULL',
            `the log has no room for the write on ${title}. Delete keys or jobs, or make room on that disk`,
          )
        : new ClusterError(
            'OVERLOADED',
            `writes come faster than the log is compacted on ${title}; write more slowly, or make room on that disk`,
          ),
    );
  }

  #least(sizeOf: (disk: ShortDisk) => number | undefined): ShortDisk | undefined {
    let least: ShortDisk | undefined;
    let leastSize = Infinity;
    for (const disk of this.#parts.replica.diskLimits.short) {
      const size = sizeOf(disk) ?? Infinity;
      if (size < leastSize) [least, leastSize] = [disk, size];
    }
    return least;
  }

  #titleOf({ id, path, freeBytes }: ShortDisk): string {
    const { view } = this.#parts.replica;
    const owner = view === undefined ? 'a member' : nameOf(view, id);
    return `the disk of ${path} at ${owner}, which has ${sizeText(freeBytes)} free and must hold the log and two snapshots`;
  }
}

function hasData(operation: Operation): boolean {
  const { type } = operation;
  if (type !== 'commit')
    return type === 'set' || type === 'increment' || type === 'add' || type === 'progress';
  const { writes, jobs } = operation.commit;
  if (jobs?.adds.length || jobs?.finishes.some(({ result }) => result)) return true;
  return writes.some(({ value }) => value !== null);
}

/** The bytes that a large write adds to this version. It is 0 where only the log can tell. */
function growthOf(operation: Operation, { rows }: StoreState): number {
  if (operation.type === 'add') return operation.data.length;
  if (operation.type !== 'set' || operation.mapBytesMax !== undefined) return 0;
  const { key, value, mustExist } = operation;
  const old = rows.get(key);
  if (mustExist === (old === undefined)) return 0;
  return bytesOf(key, value) - (old === undefined ? 0 : bytesOf(key, old.value));
}
