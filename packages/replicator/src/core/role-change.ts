import type { Run } from './history.js';
import type { Item, ItemHead, ItemReader } from './item.js';
import { headIn, headOf, headsIn } from './item-head.js';
import type { ResponseMessage } from './messages.js';
import type { RoleCommand, RoleRefusal } from './role-command.js';
import type { RoleState } from './role-state.js';
import type { Version } from './version.js';

/** The inputs of the reducer, besides state and command. */
export interface RoleContext {
  /** The name of this datacenter. */
  readonly datacenter: string;
  /** The index of the log entry that is being applied. */
  readonly index: number;
  readonly items: ItemReader;
  /**
   * Whether a write with this id was applied before. Store the ids for as long as a client may
   * repeat its write.
   */
  isKnownWrite(id: string): boolean;
  /**
   * The maximum number of items that one command may list; set by hosts with very many items. Such
   * a host has two duties: it must treat items without a run as having the version in the state's
   * `origin`, and it must delete everything under the prefixes in the outcome's `cleared`. Its
   * leader splits all other large changes into several `settle` actions. Without `namedMax`, every
   * outcome lists each item that it changes.
   */
  readonly namedMax?: number | undefined;
}

/**
 * Why an item was set aside.
 *
 * - `replaced`: the source has another value, and never had this one.
 * - `missing`: the source does not have the key, and never had it.
 * - `deleted-here`: the key was deleted here but exists at the source, which never learned of the
 * deletion.
 * - `foreign`: the item was here before the datacenter joined.
 */
export type SetAsideReason = 'replaced' | 'missing' | 'deleted-here' | 'foreign';

/**
 * An item that replication removed or replaced in this datacenter although no write had deleted or
 * overwritten it. It is kept so that operators can inspect it and write it again.
 */
export interface SetAside {
  readonly item: Item;
  readonly reason: SetAsideReason;
}

/** The result of an action. The host must store all of it in the same commit. */
export interface RoleOutcome {
  readonly state: RoleState;
  /** New items and tombstones; undefined removes the key without a tombstone. */
  readonly changes: ReadonlyMap<string, Item | undefined>;
  /** Prefixes under which to delete everything, including tombstones, before applying `changes`. */
  readonly cleared: readonly string[];
  /** Items to add to the list of set-aside items, which operators can inspect. */
  readonly setAside: readonly SetAside[];
  readonly refusal: RoleRefusal | undefined;
  /** The answer to the sender of the message. Send it once the outcome is committed. */
  readonly reply: ResponseMessage | undefined;
  /** The version that the items received, if the action was an accepted write. */
  readonly version: Version | undefined;
  /** The id of a write. Store it, so that the write is not applied again. */
  readonly writeId: string | undefined;
  /**
   * The new run (period as primary), if this datacenter has just begun one. Locks held by sessions
   * of another primary are then invalid.
   */
  readonly opened: Run | undefined;
}

/**
 * Collects the changes that one command makes to a datacenter's role and items. The original state
 * is not modified, so the changes can be discarded.
 */
export class RoleChange implements RoleOutcome {
  state: RoleState;
  readonly changes: Map<string, Item | undefined> = new Map();
  readonly cleared: string[] = [];
  readonly setAside: SetAside[] = [];
  refusal: RoleRefusal | undefined = undefined;
  reply: ResponseMessage | undefined = undefined;
  version: Version | undefined = undefined;
  writeId: string | undefined = undefined;
  opened: Run | undefined = undefined;
  readonly context: RoleContext;
  readonly command: RoleCommand;

  constructor(state: RoleState, command: RoleCommand, context: RoleContext) {
    this.state = state;
    this.command = command;
    this.context = context;
  }

  /** Replaces parts of the state. */
  update(parts: Partial<RoleState>): void {
    this.state = { ...this.state, ...parts };
  }

  get(key: string): Item | undefined {
    if (this.changes.has(key)) return this.changes.get(key);
    return this.#isCleared(key) ? undefined : this.context.items.get(key);
  }

  /** The same as {@link get}, without the value. */
  head(key: string): ItemHead | undefined {
    const changed = this.changes.get(key);
    if (changed !== undefined) return headOf(changed);
    return this.changes.has(key) || this.#isCleared(key)
      ? undefined
      : headIn(this.context.items, key);
  }

  put(item: Item): void {
    this.changes.set(item.key, item);
  }

  drop(key: string): void {
    this.changes.set(key, undefined);
  }

  /** Deletes everything under a prefix. */
  clear(prefix: string): void {
    for (const key of this.changes.keys()) if (key.startsWith(prefix)) this.changes.delete(key);
    this.cleared.push(prefix);
  }

  giveUp(item: Item, reason: SetAsideReason): void {
    this.setAside.push({ item, reason });
  }

  /**
   * All items and tombstones at the time of the call. Later changes do not affect the iteration.
   */
  *items(prefix?: string): Iterable<Item> {
    const changed = new Map(this.changes);
    for (const item of this.context.items.items(prefix)) {
      if (!changed.has(item.key) && !this.#isCleared(item.key)) yield item;
    }
    for (const item of changed.values()) if (item !== undefined) yield item;
  }

  /** The same as {@link items}, without the values. */
  *heads(prefix?: string): Iterable<ItemHead> {
    const changed = new Map(this.changes);
    for (const head of headsIn(this.context.items, prefix)) {
      if (!changed.has(head.key) && !this.#isCleared(head.key)) yield head;
    }
    for (const item of changed.values()) if (item !== undefined) yield headOf(item);
  }

  #isCleared(key: string): boolean {
    return this.cleared.some((prefix) => key.startsWith(prefix));
  }
}
