import type { AclPermissions } from '../access-rule.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { type ChunkedList, type ChunkOptions, chunkerAfter, finishList } from './chunked-list.js';
import { REUSE_WORK } from './chunker.js';
import type { Part } from './part.js';
import { Hidden, type ItemFilter } from './sharing.js';

/** The items of a part that one caller gets. */
export interface Selection {
  /** Undefined: all. */
  readonly positions: readonly number[] | undefined;
  readonly hidden: Hidden | undefined;
}

const ALL: Selection = { positions: undefined, hidden: undefined };
const NONE: Selection = { positions: [], hidden: undefined };

export interface SelectOptions extends ChunkOptions {
  readonly may: AclPermissions;
  readonly filter: ItemFilter | undefined;
  /** The results so far for these rights and this filter. */
  readonly selections: WeakMap<object, Selection>;
}

/**
 * The items of a list that a caller may see and that match its filter. They are chunked as if the others
 * did not exist, so that neither a boundary nor a hash tells anything about those.
 */
export async function selectItems(list: ChunkedList, options: SelectOptions): Promise<ChunkedList> {
  const { former, pace, selections } = options;
  const chunker = await chunkerAfter(options);
  let hidden: Hidden | undefined;
  for (const part of list.parts) {
    let selection = selections.get(part);
    if (selection === undefined) {
      selection = await selectionOf(part, options);
      selections.set(part, selection);
    }
    hidden = selection.hidden?.join(hidden) ?? hidden;
    let work = selection.positions === undefined ? chunker.addPart(part) : REUSE_WORK;
    for (const at of selection.positions ?? [])
      work += chunker.add(part.items[at], part.weights[at]);
    if (pace.isDue(work)) await pace.next();
  }
  // A change of `hidden` ends a blocking query, which would tell that a hidden item has come.
  return finishList(chunker, former, options.may.isUntrusted === true ? undefined : hidden);
}

async function selectionOf(part: Part, options: SelectOptions): Promise<Selection> {
  const { endpoint, may, filter, pace } = options;
  const { items, weights } = part;
  const { rule } = endpoint;
  const isVisible = part.demands.every((demand) => may(demand));
  const visible = isVisible ? items : (rule.show(items, may).value as readonly unknown[]);
  if (pace.isDue(((isVisible ? 1 : items.length) * PASSED_OVER_WEIGHT) / 4)) await pace.next();
  const positions: number[] = [];
  let at = -1;
  for (const item of visible) {
    at = items.indexOf(item, at + 1);
    if (at < 0) throw new TypeError(`the rule of ${endpoint.name} changes shared items`);
    if (filter?.matches(item) ?? true) positions.push(at);
    if (filter && pace.isDue(filter.cost * (weights[at] as number))) await pace.next();
  }
  if (positions.length === items.length) return ALL;
  if (visible.length === items.length) {
    return positions.length === 0 ? NONE : { positions, hidden: undefined };
  }
  return { positions, hidden: Hidden.from(may, (rights) => !rule.show(items, rights).isTrimmed) };
}
