import type { ByteString } from '../../store/byte-string.js';
import type { Filtered } from '../../store/filtered.js';
import type { State } from '../../store/state.js';
import type { AclDemand, AclPermissions } from '../access-rule.js';

/**
 * Describes a list that travels as shared parts. Its items must be plain data, and its codec a
 * `listCodec`. Without `summing`, its rule may only leave out whole items, and only for the lack of
 * a right.
 */
export interface ListSharing<Request, Item> {
  /** Tells an item from the others, and stays the same when the item changes. */
  nameOf(item: Item): string;
  /** Whether the answer to a request can change without firing a watch. It is then not shared. */
  isUnwatched?(request: Request): boolean;
  /**
   * Whether a request reads far more than it answers. Its list is then shared even if it is short, and
   * its blocking queries wait on while the items stay the same.
   */
  isSelective?(request: Request): boolean;
  /** The longest time for which such a query keeps a higher index from its caller. Default: any. */
  indexDelayMsMax?(request: Request): number;
  /** Without it, each change walks the whole list. */
  readonly editing?: ListEditing<Request, Item>;
  readonly filtering?: ListFiltering<Request, Item>;
  readonly summing?: ListSumming<Request, Item>;
}

/** Tells which items a changed key affects, so that only their parts are made again. */
export interface ListEditing<Request, Item> {
  /** The list is sorted by it. */
  positionOf(item: Item): ByteString;
  /** An editor for each tree that the items are made from, by the name of the tree. */
  editors(state: State, request: Request): Readonly<Record<string, Editor<Item>>>;
}

/** @returns undefined if the key does not matter to the list. */
export type Editor<Item> = (changedKey: ByteString) => Edit<Item> | undefined;

/** Replaces the items from position `from` to before `to`. Two ranges are nested or disjoint. */
export interface Edit<Item> {
  readonly from: ByteString;
  readonly to: ByteString;
  /** The present items in that range. */
  items(): Filtered<Item>;
}

/** An edit of the item at one position. */
export function editAt<Item>(position: ByteString, item: () => Item | undefined): Edit<Item> {
  const items = (): readonly Item[] => {
    const found = item();
    return found === undefined ? [] : [found];
  };
  return { from: position, to: `${position}\0`, items };
}

/** An edit of all items whose positions begin with a prefix. */
export function editBelow<Item>(prefix: ByteString, items: () => Filtered<Item>): Edit<Item> {
  // This character sorts above every byte.
  return { from: prefix, to: `${prefix}\u0100`, items };
}

/**
 * The filter of a request, which `read` ignores. It is applied after the rights, so that neither an
 * answer nor its timing tells whether a hidden item matches.
 */
export interface ListFiltering<Request, Item> {
  /** The request without its filter; undefined if it has none. */
  without(request: Request): Request | undefined;
  /** Undefined if this release cannot read the filter. The caller's agent applies it in any case. */
  compile(request: Request): ItemFilter<Item> | undefined;
}

export interface ItemFilter<Item = unknown> {
  matches(item: Item): boolean;
  /** The most time for a test, as a multiple of the time that encoding the item takes. At least 1. */
  readonly cost: number;
}

/** Describes a list whose items sum up many rows, so that the rights decide what an item holds. */
export interface ListSumming<Request, Item> {
  /** All callers with these rights get the same list. */
  readonly demands: readonly AclDemand[];
  /** Whether every request of it takes less than a turn of the event loop. */
  isShort(state: State): boolean;
  /**
   * Reads the list for one caller. It depends on no more than `read` watches. For an untrusted caller it
   * tests no hidden row, and yields no `Hidden`.
   */
  readAs(state: State, request: Request, may: AclPermissions, memo: Memo): Filtered<Item | Hidden>;
}

/** Results that one version of a list leaves to the next, by the objects that they are made from. */
export interface Memo {
  readonly results: WeakMap<object, unknown>;
  /** The memory of the results that this version has used. */
  bytes: number;
}

/** Stands for something that a caller may not see. */
export class Hidden {
  static readonly byToken: Hidden = new Hidden();
  /** The caller's token would allow it, but a feature's rule withholds it. */
  static readonly withheld: Hidden = new Hidden();

  /** The reason why `may` fails a test. */
  static from(may: AclPermissions, isAllowed: (rights: AclPermissions) => boolean): Hidden {
    const granted = may.withheld?.granted;
    return granted !== undefined && isAllowed(granted) ? Hidden.withheld : Hidden.byToken;
  }

  /** A rule counts as the reason only while the token hides nothing. */
  join(other: Hidden | undefined): Hidden {
    return other === Hidden.byToken ? other : this;
  }
}
