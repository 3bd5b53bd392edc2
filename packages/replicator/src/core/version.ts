/**
 * The id of a run: one period in which a datacenter accepts global writes as primary. 64 random
 * bits as 16 hexadecimal digits. Empty for items that were written before their datacenter belonged
 * to a federation.
 */
export type RunId = string;

/**
 * The version of an item, which names the write that it comes from: the run of the primary, and the
 * index in that primary's log. Indexes of different runs cannot be compared.
 */
export interface Version {
  readonly run: RunId;
  readonly index: number;
}

export function isSameVersion(one: Version, other: Version): boolean {
  return one.index === other.index && one.run === other.run;
}

/** A position in the sequence of changes: a version, and the last key of it that was read. */
export interface Position extends Version {
  /**
   * If several items have this version, the reader has those up to this key. If `key` is undefined,
   * the reader has all of them.
   */
  readonly key?: string | undefined;
}
