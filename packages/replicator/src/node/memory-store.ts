import type { Cancel } from '@konsul/runtime';
import {
  type CommitResult,
  type DifferenceSize,
  defaultWholeMax,
  emptyRoleState,
  type Item,
  type ItemReader,
  type RoleCommand,
  type RoleState,
  reduceRole,
  type SetAside,
} from '../core/index.js';
import type { ReplicationTarget } from '../store.js';

/** Maximum number of stored ids of forwarded writes. */
const WRITE_COUNT_MAX = 100_000;

/**
 * A store in this process's memory, with the data of one datacenter. Commands take effect at once.
 */
export class MemoryStore implements ReplicationTarget {
  readonly datacenter: string;
  readonly wholeMax: DifferenceSize = defaultWholeMax;
  /**
   * Items that replication has removed although no record shows that anybody deleted them, oldest
   * first.
   */
  readonly setAside: SetAside[] = [];
  #state: RoleState = emptyRoleState;
  #index = 0;
  readonly #items: Map<string, Item> = new Map();
  readonly #writes: Set<string> = new Set();
  readonly #listeners: Set<(keys: readonly string[]) => void> = new Set();

  constructor(datacenter: string) {
    this.datacenter = datacenter;
  }

  get state(): RoleState {
    return this.#state;
  }

  get(key: string): Item | undefined {
    return this.#items.get(key);
  }

  items(): Iterable<Item> {
    return this.#items.values();
  }

  snapshot(keys: readonly string[]): Pick<ItemReader, 'get'> {
    return new Map(keys.map((key) => [key, this.#items.get(key)]));
  }

  /** The keys and values, without deleted items. */
  values(): Map<string, Uint8Array> {
    const values = new Map<string, Uint8Array>();
    for (const { key, value } of this.#items.values())
      if (value !== undefined) values.set(key, value);
    return values;
  }

  watch(listener: (keys: readonly string[]) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async commit(command: RoleCommand): Promise<CommitResult> {
    this.#index += 1;
    const outcome = reduceRole(this.#state, command, {
      datacenter: this.datacenter,
      index: this.#index,
      items: this,
      isKnownWrite: (id) => this.#writes.has(id),
    });
    this.#state = outcome.state;
    for (const [key, item] of outcome.changes) {
      if (item === undefined) this.#items.delete(key);
      else this.#items.set(key, item);
    }
    this.setAside.push(...outcome.setAside);
    if (outcome.writeId !== undefined) this.#remember(outcome.writeId);
    const keys = [...outcome.changes.keys()];
    for (const listener of [...this.#listeners]) listener(keys);
    const { refusal, reply, version, setAside } = outcome;
    return { refusal, reply, version, setAside };
  }

  #remember(id: string): void {
    this.#writes.add(id);
    if (this.#writes.size <= WRITE_COUNT_MAX) return;
    const [oldest] = this.#writes;
    if (oldest !== undefined) this.#writes.delete(oldest);
  }
}
