import type { State } from '../../../../store/state.js';
import type { CommandClient } from '../../../http-client.js';
import type { KeyWrite } from '../../kv/key-writer.js';

/** The global data of a backup and of the running datacenter, without values that rollouts stage. */
export interface Compared {
  readonly saved: State;
  readonly present: State;
  readonly nowMs: number;
}

/** Writes the saved value. Resolves with false, without writing, if the entry has changed meanwhile. */
export type EntryWrite = (client: CommandClient) => Promise<boolean>;

/** A global entry of a backup, compared with the present one. */
export interface SavedEntry {
  /** The kind and the name, as `konsul history` takes them: `acl-policy/web`. Never a secret. */
  readonly name: string;
  /** The kind and the ID, as `konsul datacenter set-aside` prints them, if that is another name. */
  readonly alias?: string;
  readonly status: 'same' | 'deleted' | 'changed';
  /** An explanation for the preview. */
  readonly note?: string | undefined;
  /** The rights that the write gives to others, or to the entry's holder, for the preview. */
  readonly effect?: string | undefined;
  /** Replaces `effect` where that depends on the names of all entries that are written. */
  readonly effectAmong?: (written: ReadonlySet<string>) => string | undefined;
  /** The reason why the entry can never come back. */
  readonly obstacle?: string | undefined;
  /** Whether the entry comes back only if the user gives its whole name. */
  readonly mustBeNamed?: boolean;
  /** The names of the deleted entries that this one links. */
  readonly needs?: readonly string[];
  /** Keys are written in transactions, and other entries one by one. */
  readonly write: EntryWrite | KeyWrite;
}

/** One kind of global data that can be brought back. */
export interface EntryKind {
  /** The first part of the names of its entries. */
  readonly word: string;
  entries(compared: Compared): Iterable<SavedEntry>;
}

export function statusOf<Row>(
  present: Row | undefined,
  isSaved: (present: Row) => boolean,
): SavedEntry['status'] {
  if (present === undefined) return 'deleted';
  return isSaved(present) ? 'same' : 'changed';
}
