import { ClusterError } from '../../errors.js';
import type { Row, StoreState } from '../core/rows.js';
import { checkedKey, DEFAULT_PAGE_LENGTH, PAGE_LENGTH_MAX } from './limits.js';
import type { ListOptions } from './store.js';

/** Some rows in their order, by whole keys of the tree. */
export interface Page {
  readonly prefix: string;
  /** The last key of the previous page; empty for the first page. */
  readonly after: string;
  readonly limit: number;
}

type Paging = Pick<ListOptions, 'after' | 'limit'>;

/** A loop over pages begins with `{ after: undefined }`, so the presence of that key asks for a page. */
function isPaged(options: Paging): boolean {
  return options.limit !== undefined || 'after' in options;
}

export function limitOf(options: Paging): number {
  return options.limit ?? (isPaged(options) ? DEFAULT_PAGE_LENGTH : PAGE_LENGTH_MAX);
}

/**
 * Returns the items of a list, unless the caller has asked for all of them and some may be missing.
 *
 * @throws ClusterError TOO_LARGE
 */
export function uncut<Item>(items: Item[], options: Paging): Item[] {
  if (items.length < PAGE_LENGTH_MAX || isPaged(options)) return items;
  const detail = `the list has ${PAGE_LENGTH_MAX} entries or more; read it in pages, with the options limit and after`;
  throw new ClusterError('TOO_LARGE', detail);
}

/** @throws ClusterError INVALID_CONFIG, TOO_LARGE */
export function pageOf(space: string, options: ListOptions): Page {
  const { prefix = '', after } = options;
  return {
    prefix: space + prefix,
    after: after === undefined ? '' : space + checkedKey(after, 'option after'),
    limit: limitOf(options),
  };
}

/** The rows from the start of a page on, without its limit, and expired ones included. */
export function* rowsOf({ rows }: StoreState, { prefix, after }: Page): Generator<Row, void> {
  for (const { key, value } of rows.entriesFrom(after > prefix ? after : prefix)) {
    if (!key.startsWith(prefix)) return;
    if (key !== after) yield value;
  }
}
