import type { RoleAction, RoleState } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { State } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { GlobalKind } from '../../global-kind.js';

/** The changes that one log entry has made to the federation's data in a datacenter. */
export interface AppliedChange {
  readonly datacenter: string;
  readonly kinds: readonly GlobalKind[];
  readonly action: RoleAction;
  /** The datacenter's role before the entry. */
  readonly before: RoleState;
  /**
   * Keys of the items that were written, deleted or decoded individually, rather than by prefix.
   */
  readonly keys: readonly ByteString[];
  /** Prefixes below which all items were deleted. */
  readonly cleared: readonly ByteString[];
}

/** Called in every datacenter at the end of each log entry about the federation. */
export const globalChangeHook: Hook<
  (transaction: StateTransaction, change: AppliedChange) => void
> = defineHook('globalChange');

/** Finds the accessor id of a token's secret, by which the log names the author of a request. */
export const accessorHook: Hook<(state: State, secret: string) => string | undefined> =
  defineHook('accessor');

/** Like {@link accessorHook}, but finds only tokens that are local to this datacenter. */
export const localAccessorHook: Hook<(state: State, secret: string) => string | undefined> =
  defineHook('localAccessor');
