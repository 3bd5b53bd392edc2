import type { ByteString } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { State } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';

/** Says why clients cannot change a key, or with `isTree` all keys that begin with it. */
export type KeyGuard = (state: State, key: ByteString, isTree: boolean) => string | undefined;

export const keyGuardHook: Hook<KeyGuard> = defineHook('keyGuard');

/** Every reducer that changes keys for a client asks this first. */
export function refuseReadOnly(
  { hooks, base }: StateTransaction,
  key: ByteString,
  isTree: boolean = false,
): CommandFailure | undefined {
  const refusal = hooks.only(keyGuardHook)?.(base, key, isTree);
  return refusal === undefined ? undefined : commandFailure('CONFLICT', refusal);
}
