import type { Cancel } from '@konsul/runtime';
import {
  type CommitResult,
  type DifferenceSize,
  emptyRoleState,
  type Item,
  type ItemReader,
  type RoleCommand,
  type RoleState,
  reduceRole,
  type SetAside,
  type Version,
} from '../core/index.js';
import { defaultWholeMax } from '../core/whole-limit.js';
import type { ReplicationSource } from '../store.js';

/** Maximum number of stored ids of forwarded writes. */
const WRITE_COUNT_MAX = 100_000;

/** The state of a datacenter, without its role. */
export interface StoredData {
  readonly items: Map<string, Item>;
  /** The versions of recent writes, by their ids. */
  readonly writes: Map<string, Version>;
  readonly setAside: readonly SetAside[];
}

/** The role and the data of one datacenter, in this process's memory. */
export class MemoryState implements ReplicationSource {
  readonly datacenter: string;
  readonly wholeMax: DifferenceSize = defaultWholeMax;
  /**
   * Items that replication has removed although no record shows that anybody deleted them, oldest
   * first.
   */
  readonly setAside: SetAside[] = [];
  #state: RoleState = emptyRoleState;
  #items: Map<string, Item> = new Map();
  #writes: Map<string, Version> = new Map();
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

  /** The version of one of the last 100,000 writes that had an id. */
  versionOf(writeId: string): Version | undefined {
    return this.#writes.get(writeId);
  }

  protected get data(): StoredData {
    return { items: this.#items, writes: this.#writes, setAside: this.setAside };
  }

  protected replace(state: RoleState, { items, writes, setAside }: StoredData): void {
    const keys = new Set([...this.#items.keys(), ...items.keys()]);
    const listed = [...setAside];
    [this.#state, this.#items, this.#writes] = [state, items, writes];
    this.setAside.length = 0;
    for (const entry of listed) this.setAside.push(entry);
    this.#notify([...keys]);
  }

  protected reduce(command: RoleCommand, index: number): CommitResult {
    const outcome = reduceRole(this.#state, command, {
      datacenter: this.datacenter,
      index,
      items: this,
      isKnownWrite: (id) => this.#writes.has(id),
    });
    this.#state = outcome.state;
    for (const [key, item] of outcome.changes) {
      if (item === undefined) this.#items.delete(key);
      else this.#items.set(key, item);
    }
    this.setAside.push(...outcome.setAside);
    const { refusal, reply, version, setAside, writeId } = outcome;
    if (writeId !== undefined && version !== undefined) this.#remember(writeId, version);
    this.#notify([...outcome.changes.keys()]);
    return { refusal, reply, version, setAside };
  }

  #notify(keys: readonly string[]): void {
    for (const listener of [...this.#listeners]) listener(keys);
  }

  #remember(id: string, version: Version): void {
    this.#writes.set(id, version);
    if (this.#writes.size <= WRITE_COUNT_MAX) return;
    const [oldest] = this.#writes.keys();
    if (oldest !== undefined) this.#writes.delete(oldest);
  }
}
