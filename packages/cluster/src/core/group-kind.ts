/** A member has up to two Raft groups: that of `replicate`, and that of the store. */
export type GroupKind = 'state' | 'store';

/**
 * The most voters of both groups together. Gossip carries 512 bytes of tags, which name the first
 * voters of each group.
 */
export const VOTER_COUNT_MAX = 12;

/** The newest version of the store's commands that this release applies. */
export const STORE_VERSION = 2;

/** The method that opens each kind of group. */
export const OPENERS: Readonly<Record<GroupKind, string>> = {
  state: 'replicate',
  store: 'openStore',
};

/**
 * The id of a new server. That of a store begins with a letter that is no digit, so every value of
 * `recover` shows its group.
 *
 * @param digits - twelve random hexadecimal digits.
 */
export function serverId(kind: GroupKind, digits: string): string {
  return kind === 'store' ? `s${digits.slice(0, 8)}` : digits;
}

/** The group of a server's id, or of a value of `recover`. */
export function kindOf(value: string): GroupKind {
  return /^(empty-)?s[\da-f]{3}/.test(value) ? 'store' : 'state';
}

/**
 * The values of the option `recover` that are meant for one group. They may come with the quotes that
 * they are printed in.
 */
export function recoverValues(kind: GroupKind, given: string | undefined): readonly string[] {
  const values = given?.toLowerCase().split(/[\s'",;]+/) ?? [];
  return values.filter((value) => value !== '' && kindOf(value) === kind);
}
