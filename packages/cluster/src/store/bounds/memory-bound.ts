import type { CancelSignal } from '@konsul/runtime';
import { allVoters, nameOf } from '../../core/group-view.js';
import { isAlive } from '../../core/member.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import { sleep } from '../../node/waiting.js';
import { DEFAULT_BYTES_MAX } from '../api/limits.js';
import type { Wakeups } from '../api/wakeups.js';
import type { Operation } from '../core/commands.js';
import { TABLES } from '../core/keys.js';
import { NO_EXPIRY } from '../core/map-operations.js';
import type { LocalStore } from '../replica/local-store.js';
import type { Sender } from '../sending/sender.js';

/** A repair, and a snapshot beside new writes, hold the data twice. The last third is the program's. */
const DEFAULT_SHARE = 1 / 3;
/** A store of version 1 may fill half of the heap. One that has passed a quarter keeps that share for good. */
const OLD_SHARE = 1 / 2;
const LARGE_SHARE = 1 / 4;
/** Past this, the data alone and the open writes end the process, whatever the option says. */
const GIVEN_SHARE = 2 / 3;
const WRITE_PAUSE_MS = 2_000;
const MIB = 1024 * 1024;

/** The size past which this member's writes may not make the store grow. */
export interface Bound {
  readonly bytes: number;
  /** Names the bound and its cause, after "the store is larger than". */
  readonly title: string;
  /** The way to a larger bound. */
  readonly advice: string;
}

export interface MemoryBoundParts {
  readonly replica: Replica;
  readonly local: LocalStore;
  readonly wakeups: Wakeups;
  readonly host: Host;
  readonly closing: CancelSignal;
  /** The option `bytesMax`. */
  readonly given: number | undefined;
  /** Infinite for a copy, which bounds nobody. */
  readonly heapBytes: number;
}

/**
 * Derives the bound from the option and from the smallest heap of the store's servers. A server with a
 * small heap notes it in the store, so that the others keep to it also while that server is down.
 */
export class MemoryBound {
  readonly #parts: MemoryBoundParts;
  #wasLargeAtVersion1 = false;

  constructor(parts: MemoryBoundParts) {
    const { given, heapBytes, host } = parts;
    this.#parts = parts;
    if (given === undefined || 2 * given <= heapBytes) return;
    const fields = { bytesMax: given, heapBytes, effectiveBytesMax: this.bound.bytes };
    host.logger.warn(
      'bytesMax is over half of the heap, so a repair of a full store ends the process',
      fields,
    );
  }

  get bound(): Bound {
    const { given, local, replica } = this.#parts;
    let smallest = { bytes: this.#parts.heapBytes, id: '' };
    for (const { key, value: row } of local.state.rows.entries(TABLES.heaps)) {
      const other = { bytes: Number(row.value), id: key.slice(TABLES.heaps.length) };
      if (other.bytes < smallest.bytes && this.#isServer(other.id)) smallest = other;
    }
    const wanted = given ?? DEFAULT_BYTES_MAX;
    const bytes = Math.floor(
      smallest.bytes * (given === undefined ? this.#defaultShare(smallest.bytes) : GIVEN_SHARE),
    );
    if (wanted <= bytes)
      return { bytes: wanted, title: `its bytesMax of ${wanted}`, advice: 'raise the option' };
    const { view } = replica;
    const owner =
      smallest.id === '' ? 'this member' : view ? nameOf(view, smallest.id) : 'a member';
    return {
      bytes,
      title: `its bytesMax of ${bytes}, which the heap of ${Math.round(smallest.bytes / MIB)} MiB at ${owner} allows`,
      advice: "give that process a larger heap with Node's flag --max-old-space-size",
    };
  }

  /** Keeps this server's row true, and that of a large store. The leader also deletes those of servers that have gone. */
  async run(sender: Sender): Promise<void> {
    const { local, wakeups, host, closing, heapBytes, replica, given = 0 } = this.#parts;
    const { id } = replica.group.status();
    const key = TABLES.heaps + id;
    const isSmall =
      heapBytes * DEFAULT_SHARE < DEFAULT_BYTES_MAX || heapBytes * GIVEN_SHARE < given;
    const value = isSmall ? String(heapBytes) : undefined;
    const limits = { bytesMax: Number.MAX_SAFE_INTEGER };
    const dueWrite = (): Operation | undefined => {
      const { rows } = local.state;
      if (this.#wasLargeAtVersion1 && !rows.get(TABLES.largeStore))
        return writeOf(TABLES.largeStore, '');
      if (rows.get(key)?.value !== value) return writeOf(key, value);
      const former = this.#rowOfFormerServer();
      return former === undefined ? undefined : writeOf(former, undefined);
    };
    while (!closing.aborted) {
      const operation = dueWrite();
      if (operation === undefined) {
        await wakeups.until(() => dueWrite() !== undefined, closing);
        continue;
      }
      // The status says why the store takes no commands.
      await sender.send(operation, limits).catch(() => undefined);
      await sleep(host.clock, WRITE_PAUSE_MS, closing);
    }
  }

  #defaultShare(heapBytes: number): number {
    const { version, bytes, rows } = this.#parts.local.state;
    this.#wasLargeAtVersion1 ||= version === 1 && bytes > heapBytes * LARGE_SHARE;
    return this.#wasLargeAtVersion1 || rows.get(TABLES.largeStore) ? OLD_SHARE : DEFAULT_SHARE;
  }

  #rowOfFormerServer(): string | undefined {
    const { local, replica } = this.#parts;
    const { view } = replica;
    if (view === undefined || view.log.leaderId !== view.own.id) return undefined;
    const keys = [...local.state.rows.entries(TABLES.heaps)].map(({ key }) => key);
    return keys.find((key) => !this.#isServer(key.slice(TABLES.heaps.length)));
  }

  #isServer(id: string): boolean {
    const { view } = this.#parts.replica;
    if (view === undefined) return true;
    const member = view.servers.get(id);
    if (member !== undefined && isAlive(member)) return true;
    return allVoters(view.log).includes(id) || view.log.learners.includes(id);
  }
}

function writeOf(key: string, value: string | undefined): Operation {
  return value === undefined
    ? { type: 'delete', ticket: 0, key }
    : { type: 'set', ticket: 0, key, value, ttlMs: NO_EXPIRY };
}
