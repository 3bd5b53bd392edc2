import type { AclDemand } from '../../../request/access-rule.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { State } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';

/** The request to give an entry an earlier value. */
export interface Restoration {
  readonly key: ByteString;
  /** The present value; undefined: the entry does not exist. */
  readonly present: Uint8Array | undefined;
  /** The value to restore, which differs from the present one; undefined: delete the entry. */
  readonly wanted: Uint8Array | undefined;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

/**
 * The rules for the history of one kind of global entry. In all methods, `name` is the user's text
 * without the kind's prefix, as a byte string, and all values are valid for the kind.
 */
export interface EntryType {
  readonly prefix: ByteString;
  /** The key of the entry that a user names. */
  keyOf(name: ByteString, state: State): ByteString;
  /** The rights needed to read an entry that has had these values. */
  readDemands(name: ByteString, values: readonly Uint8Array[]): readonly AclDemand[];
  /** Returns the value without its secrets. Kinds without secrets omit this method. */
  redact?(value: Uint8Array): Uint8Array;
  /** Runs the reducer of any other change of such an entry, and returns its result or failure. */
  restore(transaction: StateTransaction, restoration: Restoration): unknown;
}
