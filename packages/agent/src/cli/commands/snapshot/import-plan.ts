import { createHash } from 'node:crypto';
import { AgentError } from '../../../errors.js';
import { ensureBuiltIns } from '../../../features/access/acl/bootstrap-commands.js';
import { anonymousToken, builtInPolicies } from '../../../features/access/acl/built-in.js';
import { policyTable, roleTable } from '../../../features/access/acl/table.js';
import { otherPrimary } from '../../../features/global/federation/table.js';
import type { OpenArchive } from '../../../features/operations/snapshots/archive.js';
import { ACCESS_TABLES } from '../../../features/operations/snapshots/consul/access.js';
import { AUTHORITY_TABLES } from '../../../features/operations/snapshots/consul/authority.js';
import { consulRecords } from '../../../features/operations/snapshots/consul/consul-records.js';
import type {
  ConvertedRow,
  Finding,
} from '../../../features/operations/snapshots/consul/conversion.js';
import {
  type ConvertedSnapshot,
  convertSnapshot,
} from '../../../features/operations/snapshots/consul/convert-snapshot.js';
import type {
  ImportBatch,
  ImportTerms,
  RowRemark,
} from '../../../features/operations/snapshots/import/batch.js';
import {
  BATCH_ROW_COUNT_MAX,
  importCommand,
} from '../../../features/operations/snapshots/import/command.js';
import { globalKindOf } from '../../../features/operations/snapshots/import/row-writer.js';
import { stateSchema } from '../../../features/state-machine.js';
import { isFailure } from '../../../store/apply-entry.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import type { Table } from '../../../store/table.js';

/** A batch ends at this size, so that no log entry holds the servers up. */
const BATCH_BYTES = 256 * 1024;

/**
 * The distance by which later indexes exceed the snapshot's. Consul may have gone on after the
 * snapshot, and watchers and fencing tokens would then know higher indexes than it has.
 */
const INDEX_MARGIN = 1_000_000;

/** A converted snapshot with its identity. */
export interface Source extends ConvertedSnapshot {
  readonly id: string;
  readonly indexFloor: number;
}

/** A copy of a datacenter's state. */
export interface Target {
  readonly datacenter: string;
  readonly state: State;
  readonly index: number;
}

/** Converts an archive of Consul. @throws AgentError if its state is damaged. */
export function sourceOf(path: string, { meta, state }: OpenArchive, nowMs: number): Source {
  try {
    const converted = convertSnapshot(consulRecords(state), nowMs);
    const savedAt = Number.isSafeInteger(meta['Index']) ? Number(meta['Index']) : 0;
    return {
      ...converted,
      id: createHash('sha256').update(state).digest('hex'),
      indexFloor: Math.max(savedAt, converted.highestIndex) + INDEX_MARGIN,
    };
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    const detail = `${path}: state.bin is damaged: ${cause.message}`;
    throw new AgentError('INVALID_USAGE', detail, { cause });
  }
}

/** A new cluster with access control. */
export function emptyTarget(): Target {
  const transaction = new StateTransaction(emptyState(stateSchema), 1);
  ensureBuiltIns.reduce(transaction, { policies: builtInPolicies, tokens: [anonymousToken] });
  return { datacenter: '', state: transaction.commit().state, index: 1 };
}

/** The rows of a snapshot by the datacenter that takes them. */
export interface SortedRows {
  readonly local: readonly ConvertedRow[];
  /** Global data, if the target is a secondary datacenter. */
  readonly forPrimary: readonly ConvertedRow[];
  readonly findings: readonly Finding[];
}

export function sortRows(
  { rows }: Source,
  { state, datacenter }: Target,
  hasAccessControl: boolean,
): SortedRows {
  const primary = otherPrimary(state, datacenter);
  const local: ConvertedRow[] = [];
  const forPrimary: ConvertedRow[] = [];
  const findings: Finding[] = [];
  for (const row of rows) {
    const leave = (text: string): void =>
      void findings.push({ ...row.subject, type: 'unsupported', text });
    if (!hasAccessControl && ACCESS_TABLES.includes(row.table)) leave('access control is off here');
    else if (primary === undefined) local.push(row);
    else if (AUTHORITY_TABLES.includes(row.table))
      leave(`the federation uses the CA of ${primary}`);
    else (globalKindOf(state, { name: row.tableName }, row.key) ? forPrimary : local).push(row);
  }
  return { local, forPrimary, findings };
}

/** A copy of a secondary datacenter, once the policies and roles of its primary have arrived. */
export function withPoliciesOf(primary: State, secondary: Target): Target {
  const transaction = new StateTransaction(secondary.state, secondary.index);
  const copy = <Value>(table: Table<Value, 'name'>): void => {
    for (const { value } of treeOf(primary, table).entries()) transaction.table(table).put(value);
  };
  copy(policyTable);
  copy(roleTable);
  return { ...secondary, state: transaction.commit().state };
}

/** Divides rows into batches. The first batch has no rows. */
export function batchesOf(
  rows: readonly ConvertedRow[],
  terms: ImportTerms,
  isRestart: boolean,
): readonly ImportBatch[] {
  const groups: ConvertedRow[][] = [[]];
  let bytes = Number.POSITIVE_INFINITY;
  for (const row of rows) {
    const isFull = groups.at(-1)?.length === BATCH_ROW_COUNT_MAX;
    if (isFull || bytes + row.bytes.length > BATCH_BYTES) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(row);
    bytes += row.bytes.length;
  }
  return groups.map((group, at) => ({
    ...terms,
    rows: group,
    isRestart: isRestart && at === 0,
    isLast: at === groups.length - 1,
  }));
}

/**
 * Applies batches to a copy of a datacenter's state, as its servers would.
 *
 * @throws AgentError if the servers would refuse a whole batch.
 */
export function rehearse(
  target: Target,
  batches: readonly ImportBatch[],
): { readonly state: State; readonly remarks: readonly RowRemark[] } {
  let { state, index } = target;
  const remarks: RowRemark[] = [];
  for (const batch of batches) {
    const transaction = new StateTransaction(state, index + 1);
    const result = importCommand.reduce(transaction, { ...batch, datacenter: target.datacenter });
    if (isFailure(result)) {
      throw new AgentError('INVALID_USAGE', `Nothing was imported: ${result.message}`);
    }
    remarks.push(...result.remarks);
    state = transaction.commit().state;
    index = Math.max(index + 1, batch.indexFloor);
  }
  return { state, remarks };
}

/** Turns the servers' remarks about rows into findings. */
export function findingsOf({ rows }: Source, remarks: readonly RowRemark[]): readonly Finding[] {
  const byPosition = new Map(remarks.map((remark) => [remark.position, remark]));
  return rows.flatMap(({ position, subject }) => {
    const { isLeftOut, text } = byPosition.get(position) ?? {};
    if (text === undefined) return [];
    return isLeftOut
      ? { ...subject, type: 'refused', text }
      : { ...subject, denies: subject.deniesByName === true, type: 'changed', text };
  });
}

/** A finding as one line. */
export function findingText({ type, kind, name, text }: Finding): string {
  return `${type === 'changed' ? 'Changed' : 'Left out'} ${kind} ${JSON.stringify(name)}: ${text}`;
}
