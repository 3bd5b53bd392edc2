/** A text of at most 4,096 characters. A number stands for its text. */
export type StoreKey = string | number;

/**
 * Selects keys, which are ordered as JavaScript compares texts. Without `after` and `limit`, a list has all
 * of them, and fails with `TOO_LARGE` from 100,000 on.
 */
export interface ListOptions {
  readonly prefix?: string | undefined;
  /** The last key of the previous page; undefined for the first page. */
  readonly after?: StoreKey | undefined;
  /** Default 1,000 beside `after`; at most 100,000. */
  readonly limit?: number | undefined;
}
