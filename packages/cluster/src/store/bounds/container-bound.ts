import { type CancelSignal, containerLimitBytes } from '@konsul/runtime/internal';
import { nameOf } from '../../core/group-view.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import { sleep } from '../../node/waiting.js';
import type { Wakeups } from '../api/wakeups.js';
import type { Operation } from '../core/commands.js';
import { TABLES } from '../core/keys.js';
import { boundedBytes } from '../core/room.js';
import type { LocalStore } from '../replica/local-store.js';
import type { Sender } from '../sending/sender.js';
import { sizeText } from './fullness.js';
import { collectGarbage } from './garbage.js';
import type { Bound } from './memory-bound.js';

/** The share of the container's limit that the store's growth may fill. The rest absorbs peaks of garbage. */
const FULL_SHARE = 0.95;
/** A member has a ceiling from the first of these shares on, and drops it below the second. */
const SHORT_SHARE = 0.8;
const FREE_SHARE = 0.7;
/** A smaller store is not the cause of a full container. */
const SMALL_SHARE = 1 / 16;
/** The other members learn of a ceiling that has moved by this share. */
const MOVED_SHARE = 1 / 2_048;
/** The memory of a process for each byte of data, with garbage and the buffers of the log. */
const MEMORY_FACTOR = 3;
/** A burst takes more for a while, and much of that shows only in later measurements. */
const BURST_FACTOR = 10;
/** The memory is measured after this much growth at the latest, and at intervals while it is short. */
const STEP_BYTES = 128 * 1024;
const LOOK_MS = 1_000;
/** Garbage is collected past `FULL_SHARE`, each time that the process has grown by this share. */
const GARBAGE_SHARE = 1 / 64;
/** A flood of writes leaves over 100 MB of garbage a second. */
const GARBAGE_LOOK_MS = 50;
/** The row of a server that has died outlasts its restart. */
const ROW_MS = 60_000;

export interface ContainerBoundParts {
  readonly replica: Replica;
  readonly local: LocalStore;
  readonly wakeups: Wakeups;
  readonly host: Host;
  readonly closing: CancelSignal;
}

/**
 * Stops the growth of the store before the kernel ends a process at its container's memory limit. While
 * memory is short, the store has a ceiling: its size plus a burst that fits into the free memory. It may
 * also keep the largest size that it has had meanwhile, since a process reuses the memory of deleted keys.
 */
export class ContainerBound {
  readonly #parts: ContainerBoundParts;
  #limit = { bytes: Infinity, readAtMs: -Infinity };
  /** The smallest size of the store since the last measurement. */
  #lowBytes = 0;
  /** The largest size of the store since memory has become short. */
  #highBytes = 0;
  #ceiling: number | undefined;
  #stepBytes = STEP_BYTES;
  /** The key of this server's row. A copy has none. */
  #ownKey: string | undefined;
  /** The least memory that the process has used since the last collection. */
  #collectedBytes = 0;

  constructor(parts: ContainerBoundParts) {
    this.#parts = parts;
  }

  /** The lowest ceiling of this member and of all servers. Infinite while none is short of memory. */
  get bytes(): number {
    return this.#lowest().bytes;
  }

  /** The bound of a container if that is lower, or else the given one. */
  lowered(given: Bound): Bound {
    const { bytes, id } = this.#lowest();
    if (bytes >= given.bytes) return given;
    const { view } = this.#parts.replica;
    const owner = id === '' ? 'this member' : view ? nameOf(view, id) : 'a member';
    return {
      bytes,
      title: `the ${sizeText(bytes)} at which ${owner} has nearly reached the memory limit of its container`,
      advice: 'give that container more memory',
    };
  }

  /** @param sender - tells the other members. Undefined for a copy, which bounds only its own writes. */
  start(bytesMax: number, sender: Sender | undefined): void {
    const { local, host, replica } = this.#parts;
    const limitBytes = this.#limitBytes();
    const growthBytes = MEMORY_FACTOR * (bytesMax - local.state.bytes);
    if ((usedBytes() ?? 0) + growthBytes > FULL_SHARE * limitBytes)
      host.logger.warn(
        'a full store may not fit into the memory limit of this container, so writes may be refused before bytesMax. Give the container more memory, or lower bytesMax',
        { bytesMax, limitBytes },
      );
    if (sender !== undefined) this.#ownKey = TABLES.ceilings + replica.group.status().id;
    local.onChange(() => {
      this.#lowBytes = Math.min(this.#lowBytes, local.state.bytes);
      if (local.state.bytes - this.#lowBytes >= this.#stepBytes) this.#measure();
    });
    void this.#run(sender);
    void this.#limitGarbage();
  }

  #lowest(): { readonly bytes: number; readonly id: string } {
    let lowest = { bytes: this.#ceiling ?? Infinity, id: '' };
    for (const { key, value: row } of this.#parts.local.state.rows.entries(TABLES.ceilings))
      if (key !== this.#ownKey && Number(row.value) < lowest.bytes)
        lowest = { bytes: Number(row.value), id: key.slice(TABLES.ceilings.length) };
    return lowest;
  }

  /** The limit of a running container can change. */
  #limitBytes(): number {
    const { containerBytes, clock } = this.#parts.host;
    if (containerBytes !== undefined) return containerBytes || Infinity;
    if (clock.nowMs() - this.#limit.readAtMs >= LOOK_MS)
      this.#limit = { bytes: containerLimitBytes(), readAtMs: clock.nowMs() };
    return this.#limit.bytes;
  }

  #measure(): void {
    const { local, wakeups } = this.#parts;
    const used = usedBytes();
    if (used === undefined) return;
    const limitBytes = this.#limitBytes();
    const bytes = boundedBytes(local.state);
    const hasCeiling = this.#ceiling !== undefined;
    this.#lowBytes = local.state.bytes;
    this.#stepBytes = STEP_BYTES;
    this.#highBytes = hasCeiling ? Math.max(this.#highBytes, bytes) : bytes;
    const isShort = used >= (hasCeiling ? FREE_SHARE : SHORT_SHARE) * limitBytes;
    if (!isShort || this.#highBytes < SMALL_SHARE * limitBytes) {
      this.#ceiling = undefined;
      return;
    }
    const roomBytes = Math.floor((FULL_SHARE * limitBytes - used) / BURST_FACTOR);
    // Each collection makes room for more data, but a restart needs that room for its own garbage.
    const loadableBytes = Math.floor(limitBytes / MEMORY_FACTOR);
    this.#ceiling = Math.max(this.#highBytes, Math.min(bytes + roomBytes, loadableBytes));
    // Growth that takes no memory moves the ceiling before the store reaches it.
    if (roomBytes > 0) this.#stepBytes = Math.min(STEP_BYTES, roomBytes / 2);
    wakeups.check();
  }

  async #run(sender: Sender | undefined): Promise<void> {
    const { wakeups, host, closing } = this.#parts;
    const isDue = (): boolean => this.#ceiling !== undefined || this.#dueWrite() !== undefined;
    for (;;) {
      await wakeups.until(isDue, closing);
      if (closing.aborted) return;
      this.#measure();
      const write = this.#dueWrite();
      // The status says why the store takes no commands.
      if (write !== undefined)
        await sender?.send(write, { bytesMax: Number.MAX_SAFE_INTEGER }).catch(() => undefined);
      await sleep(host.clock, LOOK_MS, closing);
    }
  }

  /**
   * Overwritten, evicted and refused writes leave garbage, although the store does not grow. V8 collects it
   * by the size of its heap, and may not know that the container has no room for it.
   */
  async #limitGarbage(): Promise<void> {
    const { wakeups, host, closing } = this.#parts;
    for (;;) {
      await wakeups.until(() => this.#ceiling !== undefined, closing);
      if (closing.aborted) return;
      const [used, limitBytes] = [usedBytes(), this.#limitBytes()];
      this.#collectedBytes = Math.min(this.#collectedBytes, used ?? Infinity);
      const dueBytes = this.#collectedBytes + GARBAGE_SHARE * limitBytes;
      if (used !== undefined && used >= Math.max(FULL_SHARE * limitBytes, dueBytes)) {
        collectGarbage();
        this.#collectedBytes = used;
      }
      await sleep(host.clock, GARBAGE_LOOK_MS, closing);
    }
  }

  /** The write that makes this server's row agree with its ceiling. */
  #dueWrite(): Operation | undefined {
    const { local } = this.#parts;
    const [key, ceiling] = [this.#ownKey, this.#ceiling];
    if (key === undefined) return undefined;
    const row = local.state.rows.get(key);
    // A server that is still loading the store does not know yet whether that fits.
    if (ceiling === undefined)
      return row && local.hasCaughtUp ? { type: 'delete', ticket: 0, key } : undefined;
    const isFresh = (row?.endsAt ?? 0) - local.nowMs() >= ROW_MS / 2;
    const isNear = Math.abs(Number(row?.value) - ceiling) < MOVED_SHARE * this.#limitBytes();
    if (isFresh && isNear) return undefined;
    return { type: 'set', ticket: 0, key, value: String(ceiling), ttlMs: ROW_MS };
  }
}

/** On Linux, Node opens a file for this, which fails in a process that has no descriptor left. */
function usedBytes(): number | undefined {
  try {
    return process.memoryUsage.rss();
  } catch {
    return undefined;
  }
}
