import type { WriteOperation } from '@konsul/replicator/core';
import { isFailure } from '../../../../store/apply-entry.js';
import type { ByteString } from '../../../../store/byte-string.js';
import type { CommandFailure } from '../../../../store/command-failure.js';
import { type State, treeOf } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import type { GlobalRule, Subject } from '../../../global-rule.js';
import { changedItems } from '../changed-items.js';
import { globalItemsOf } from '../global-items.js';
import { globalKindsOf } from '../kinds.js';
import { kindOf } from '../replace-items.js';
import { withoutStaged } from '../staged-items.js';
import { federationRoleTable } from '../table.js';

/** The index of a run whose result never enters a state. It is higher than any real index. */
export const DRY_RUN_INDEX: number = Number.MAX_SAFE_INTEGER;

/** The data on which a request is planned. */
export interface PlanInput {
  /** A state in which the request meets no value that a rollout has only staged. */
  readonly state: State;
  readonly subjects: readonly Subject[];
}

/** The result of a request on one state. */
export interface Plan<Response = unknown> {
  readonly response: Response | CommandFailure;
  /** The state after the request; absent: it failed, or its conditions did not hold. */
  readonly after?: State;
  /** The difference between the two states. Each operation expects the version that it replaces. */
  readonly operations: readonly WriteOperation[];
}

/** Finds the subjects of a request, and puts the federation's values in place of staged ones. */
export function planInputOf<Request>(
  rule: GlobalRule<Request, unknown>,
  request: Request,
  shown: State,
): PlanInput {
  const subjects = rule.subjects(request, shown);
  const places = subjects.map((one) => ('key' in one ? one.key : one.prefix));
  const kinds = globalKindsOf(shown);
  // A request that reads nothing but its subjects need not pay for other rollouts.
  const isNarrow = places.length > 0 && places.every((one) => kindOf(kinds, one)?.isSelfContained);
  const state = withoutStaged(shown, kinds, isNarrow ? places : ['']);
  return { state, subjects: state === shown ? subjects : rule.subjects(request, state) };
}

/**
 * Plans a global write: runs the request's ordinary reducer on a transaction that is thrown away,
 * and returns the global items that it has changed.
 */
export function planOf<Request, Response>(
  rule: GlobalRule<Request, Response>,
  request: Request,
  input: PlanInput & { readonly index?: number; readonly nowMs: number },
): Plan<Response> {
  const { state, subjects, index = DRY_RUN_INDEX, nowMs } = input;
  const transaction = new StateTransaction(state, index);
  // Reducers refuse to change global data in a member of a federation, so hide the membership.
  transaction.table(federationRoleTable).delete('');
  const response = rule.run(transaction, request, nowMs);
  if (isFailure(response) || rule.isMet?.(response) === false) return { response, operations: [] };
  const { state: after, touched } = transaction.commit();
  // A deleted tree stays one operation, so that its cost does not depend on its size.
  const trees = targetsOf(subjects).filter((one) => 'prefix' in one && hasRows(state, one.prefix));
  const operations = [
    ...trees,
    ...writesBetween(state, after, changedItems(globalKindsOf(state), touched)),
  ];
  return { response, after, operations };
}

/** The subjects that a request may write, as deletions: the rules of rollouts judge operations. */
export function targetsOf(subjects: readonly Subject[]): readonly WriteOperation[] {
  return subjects.flatMap((one): readonly WriteOperation[] => {
    if (one.type === 'delete-tree') return [{ type: 'delete-prefix', prefix: one.prefix }];
    return 'key' in one && one.type !== 'read' ? [{ type: 'delete', key: one.key }] : [];
  });
}

function hasRows(state: State, prefix: ByteString): boolean {
  const kind = kindOf(globalKindsOf(state), prefix);
  return kind !== undefined && treeOf(state, kind.table).count(prefix) > 0;
}

/** The writes that give items their values in `after`, if they still have their versions in `before`. */
export function writesBetween(
  before: State,
  after: State,
  keys: readonly ByteString[],
): readonly WriteOperation[] {
  const items = globalItemsOf(before);
  return keys.flatMap((key): readonly WriteOperation[] => {
    const kind = kindOf(items.kinds, key);
    if (kind === undefined) return [];
    const head = items.head(key);
    const expected = head?.isDeleted === false ? head.version : 'absent';
    const row = treeOf(after, kind.table).get(key);
    if (row === undefined) return expected === 'absent' ? [] : [{ type: 'delete', key, expected }];
    return [{ type: 'set', key, kind: kind.number, value: kind.encode(row), expected }];
  });
}
