import {
  covers,
  type ElectionStatus,
  type FederationRecord,
  hasElections,
  isOpen,
  isPrimary,
} from '@konsul/replicator/core/internal';
import type { Pace } from '@konsul/runtime/internal';
import { type State, treeOf } from '../../../../store/state.js';
import { globalItemsOf } from '../../../global/federation/global-items.js';
import { globalKindsOf } from '../../../global/federation/kinds.js';
import { isUsersItem } from '../../../global/federation/replace-items.js';
import { isLone } from '../../../global/federation/server/lone-state.js';
import { withoutStaged } from '../../../global/federation/staged-items.js';
import { roleOf } from '../../../global/federation/table.js';
import { areaTable } from '../../../links/areas/table.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { pinTable } from '../../regions/table.js';
import type { Difference, RestorePlan } from '../restore-plan.js';
import { type DifferentRow, differentRows } from './differences.js';
import { restoreBlocker } from './restore-blocker.js';

export interface RestoreFacts {
  readonly datacenter: string;
  readonly clusterId: string;
  readonly savedFederation: FederationRecord | undefined;
  readonly running: State;
  /** The state that the restore would install: the backup, adapted to the running cluster. */
  readonly restored: State;
  readonly election: ElectionStatus | undefined;
  /** The other members that do not answer. */
  readonly silent: readonly string[];
  readonly dialled: readonly string[];
  readonly needsRecover: string;
}

/**
 * Describes a restore by the state that it would install. The role in that state decides what
 * replication then does with the global data.
 */
export async function planRestore(facts: RestoreFacts, pace: Pace): Promise<RestorePlan> {
  const { datacenter, running, restored, election } = facts;
  const { record, line } = roleOf(restored);
  const globalData = globalDataOf(facts);
  const kinds = globalKindsOf(running);
  const items = globalItemsOf(restored);
  const isForeign = ({ key, how }: DifferentRow): boolean => {
    const version = how === 'notInBackup' ? undefined : items.head(key)?.version;
    return version !== undefined && !covers(roleOf(running).line, version);
  };
  const replaced = new Map<string, Difference>();
  const notRestored = new Map<string, Difference>();
  let foreignCount = 0;
  for (const row of differentRows(withoutStaged(restored, kinds), withoutStaged(running, kinds))) {
    await pace.spend();
    if (row === undefined) continue;
    if (!row.isGlobal || globalData === 'replaced') countIn(replaced, row);
    else if (globalData === 'rejoined') {
      // The data of the others is unknown here, but entries that were written without them are lost.
      if (row.how !== 'onlyInBackup') countIn(replaced, row);
    } else if (isForeign(row)) foreignCount += 1;
    else countIn(notRestored, row);
  }
  // A merge keeps only the items of runs that the datacenter's history lists. Without a history it
  // sets all items aside, even those that equal the federation's.
  if (globalData === 'merged' && line.length === 0) {
    foreignCount = 0;
    for (const { key, value } of items.items()) {
      await pace.spend();
      if (value !== undefined && isUsersItem(kinds, key)) foreignCount += 1;
    }
  }
  const others = record?.members.filter((name) => name !== datacenter) ?? [];
  return {
    datacenter,
    clusterId: facts.clusterId,
    backupFederation: backupFederationOf(facts),
    replaced: [...replaced.values()],
    globalData,
    notRestored: [...notRestored.values()],
    foreignCount,
    isForeignMerged: globalData === 'merged' && line.length > 0,
    keptAreaCount: treeOf(running, areaTable).size,
    keptRegionCount: treeOf(running, pinTable).size,
    primary: record?.primary ?? '',
    losesVote: roleOf(running).voter !== undefined && roleOf(restored).voter === undefined,
    silent: globalData === 'rejoined' ? others : facts.silent,
    needsForce: restoreBlocker(datacenter, election) ?? '',
    needsRecover: facts.needsRecover,
    isIsolated: isIsolated(restored),
    dialled: facts.dialled,
    unheardMembers: unheardMembersOf(facts),
    ...primaryAfter(facts, globalData),
  };
}

function backupFederationOf({ savedFederation, running }: RestoreFacts): string {
  if (savedFederation === undefined) return 'none';
  return savedFederation.id === roleOf(running).record?.id ? 'same' : 'other';
}

/** The backup's other members, if a sign of one of them would make this restore return to them. */
function unheardMembersOf({
  datacenter,
  savedFederation,
  restored,
}: RestoreFacts): readonly string[] {
  const { id, members = [] } = savedFederation ?? {};
  const isApart = isLone(restored) && roleOf(restored).record?.id !== id;
  return isApart && members.includes(datacenter)
    ? members.filter((name) => name !== datacenter)
    : [];
}

function globalDataOf({ datacenter, running, restored }: RestoreFacts): string {
  const role = roleOf(restored);
  if (role.record === undefined || isOpen(role, datacenter)) return 'replaced';
  if (roleOf(running).record?.id !== role.record.id) return 'rejoined';
  return isPrimary(role, datacenter) && !hasElections(role.record) ? 'merged' : 'copied';
}

function primaryAfter(
  { datacenter, restored, election, silent }: RestoreFacts,
  globalData: string,
): Pick<RestorePlan, 'primaryAfter' | 'candidates'> {
  const { record } = roleOf(restored);
  if (record === undefined) return { primaryAfter: '', candidates: [] };
  const unknown = { primaryAfter: 'unknown', candidates: [] };
  if (globalData === 'rejoined') return unknown;
  const isHere = record.primary === datacenter;
  if (!isHere || !hasElections(record)) {
    // Datacenters that do not answer may have chosen another primary.
    const isDoubtful = isHere ? silent.length > 0 : silent.includes(record.primary);
    const isStopped = restoreBlocker(datacenter, election) !== undefined;
    return isDoubtful || isStopped ? unknown : { primaryAfter: 'stays', candidates: [] };
  }
  // The restored primary has no vote, so the other voters must be a majority without it.
  const voters = election?.voters ?? [];
  const heard = voters.filter((voter) => voter.datacenter !== datacenter && voter.isHeard);
  const candidates = heard.filter(({ isWitness }) => !isWitness).map((voter) => voter.datacenter);
  const isElected = 2 * heard.length > voters.length && candidates.length > 0;
  return isElected ? { primaryAfter: 'moves', candidates } : unknown;
}

function countIn(counts: Map<string, Difference>, { kind, how }: DifferentRow): void {
  const known = counts.get(kind) ?? { kind, onlyInBackup: 0, different: 0, notInBackup: 0 };
  counts.set(kind, { ...known, [how]: known[how] + 1 });
}
