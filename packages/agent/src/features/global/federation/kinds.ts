import { globalPolicies, globalRoles, globalTokens } from '../../access/acl/global-acl.js';
import { globalKeys } from '../../data/kv/global-keys.js';
import { globalQueries } from '../../data/queries/global-queries.js';
import { globalChanges, globalHistoryHead } from '../../governance/global-history/global-kinds.js';
import {
  globalRolloutPrefixes,
  globalRollouts,
} from '../../governance/rollouts/global-rollouts.js';
import { globalRoots } from '../../mesh/authority/global-roots.js';
import { globalEntries } from '../../mesh/config-entries/global-entries.js';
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
