import type { Version, WriteOperation } from '@konsul/replicator/core';
import type { AclPermissions } from '../../../../request/access-rule.js';
import type { ByteString } from '../../../../store/byte-string.js';
import { defineHook, type Hook } from '../../../../store/hooks.js';
import type { State } from '../../../../store/state.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import type { LoggedRequest } from './messages.js';
import type { Plan, PlanInput } from './plan.js';

/** The change of a request that only denies access; see `GlobalRule.denialOf`. */
export type Denial = (transaction: StateTransaction) => void;

/** The operations that replace a plain write below a rollout prefix. */
export interface Conversion {
  readonly operations: readonly WriteOperation[];
  /** The id of the new rollout; absent: the write changes no value, so it needs none. */
  readonly rolloutId?: string;
}

/** The say that rollouts have in writes of global data. A text as a result refuses the write. */
export interface RolloutRules {
  /** Refuses a request whose subjects an active rollout is changing. */
  conflict(input: PlanInput): string | undefined;
  /** The further operations that carry a denial, which gets `version`, into a rollout of its item. */
  carryDenial(plan: Plan & PlanInput, deny: Denial, version: Version): readonly WriteOperation[];
  /**
   * The operation that aborts a rollout in the way of a denial, for a primary that does not execute
   * requests and so cannot carry the denial. Undefined if no rollout is in the way.
   */
  abortForDenial(
    plan: Plan & PlanInput,
    deny: Denial,
    caller: {
      readonly shown: State;
      readonly may: AclPermissions | undefined;
      readonly nowMs: number;
    },
  ): WriteOperation | string | undefined;
  /** Turns a request's write into the start of a rollout. Undefined if it stays as it is. */
  convert(
    state: State,
    operations: readonly WriteOperation[],
    request: LoggedRequest,
  ): Conversion | string | undefined;
  /** Whether only rollouts may change an item. */
  isRolloutOnly(state: State, key: ByteString): boolean;
}

/** Gives rollouts their say. Without a handler, every write takes effect at once. */
export const rolloutHook: Hook<RolloutRules> = defineHook('rollout');
