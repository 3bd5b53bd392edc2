import { globalPolicies, globalRoles, globalTokens } from '../acl/global-acl.js';
import { globalRoots } from '../authority/global-roots.js';
import { globalEntries } from '../config-entries/global-entries.js';
import { globalChanges, globalHistoryHead } from '../global-history/global-kinds.js';
import { globalKeys } from '../kv/global-keys.js';
import { globalQueries } from '../queries/global-queries.js';
import { globalRolloutPrefixes, globalRollouts } from '../rollouts/global-rollouts.js';
import type { GlobalKind } from './global-kind.js';
import { executionMark } from './requests/execution-mark.js';

/** Every kind of global data, one line each. */
export const globalKinds: readonly GlobalKind[] = [
  globalKeys as GlobalKind,
  globalQueries as GlobalKind,
  globalPolicies as GlobalKind,
  globalRoles as GlobalKind,
  globalTokens as GlobalKind,
  globalEntries as GlobalKind,
  globalRoots as GlobalKind,
  globalChanges as GlobalKind,
  globalHistoryHead as GlobalKind,
  globalRollouts as GlobalKind,
  globalRolloutPrefixes as GlobalKind,
  executionMark as GlobalKind,
];
