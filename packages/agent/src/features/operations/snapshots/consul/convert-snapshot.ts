import { convertAccess } from './access.js';
import { convertAuthority } from './authority.js';
import { convertCatalog } from './catalog.js';
import { convertEntry, convertIntentions } from './config-entries.js';
import {
  type ConsulRecord,
  countOf,
  fieldOf,
  jsonOf,
  textOf,
  withoutZeros,
} from './consul-records.js';
import { Conversion, type ConvertedRow, type Finding, foreignOwner } from './conversion.js';
import {
  convertAutopilot,
  convertKey,
  convertQuery,
  convertSession,
  convertTombstone,
  isDeletingKeys,
} from './data.js';
import type { Packed } from './msgpack.js';
import { type ConsulRole, roleOfSnapshot } from './origin.js';

/** A snapshot of Consul as rows of Konsul's tables. */
export interface ConvertedSnapshot {
  /** In the order of their positions. */
  readonly rows: readonly ConvertedRow[];
  readonly findings: readonly Finding[];
  /** The highest index that the snapshot mentions. */
  readonly highestIndex: number;
  readonly role: ConsulRole;
}

/** Types of records that are Consul's own bookkeeping, and that no client reads. */
const INTERNAL = ['Index', 'ChunkingState', 'SystemMetadata', 'FreeVirtualIP'];

const NO_PEERS = 'Konsul has no peering';
const UNNEEDED: Readonly<Record<string, string>> = {
  CoordinateBatchUpdate: 'the agents measure their network coordinates again',
  FederationState: 'gateways announce themselves',
  ServiceVirtualIP: 'only transparent proxies use virtual addresses',
};
const UNSUPPORTED: Readonly<Record<string, string>> = {
  Area: 'create the network areas again',
  Peering: NO_PEERS,
  PeeringTrustBundle: NO_PEERS,
  PeeringSecrets: NO_PEERS,
  Resource: 'Konsul has no resource API',
};

/**
 * Converts a snapshot of Consul. Each object becomes a row or a finding.
 *
 * @param nowMs Milliseconds since 1970.
 * @throws RangeError for damaged records.
 */
export function convertSnapshot(records: Iterable<ConsulRecord>, nowMs: number): ConvertedSnapshot {
  const byType = new Map<string, Packed[]>();
  let highestIndex = 0;
  for (const { type, value } of records) {
    const group = byType.get(type) ?? [];
    byType.set(type, group);
    group.push(value);
    const index = countOf(value, type === 'Index' ? 'Value' : 'ModifyIndex');
    highestIndex = Math.max(highestIndex, index);
  }
  const read = new Set(INTERNAL);
  const recordsOf = (type: string): readonly Packed[] => {
    read.add(type);
    return byType.get(type) ?? [];
  };
  const into = new Conversion();
  // Intentions come before the services that they protect, in case the import is interrupted.
  convertIntentions(into, recordsOf('Intention'));
  for (const entry of recordsOf('ConfigEntry')) convertEntry(into, entry);
  convertAccess(into, recordsOf, nowMs);
  convertAuthority(into, recordsOf);
  const nodeIds = convertCatalog(into, recordsOf('Register'));
  const sessions = recordsOf('Session');
  for (const session of sessions) convertSession(into, session, nodeIds);
  const deleting = new Set(sessions.filter(isDeletingKeys).map((one) => textOf(one, 'ID')));
  for (const key of recordsOf('KVS')) convertKey(into, key, deleting);
  for (const tombstone of recordsOf('Tombstone')) convertTombstone(into, tombstone);
  for (const query of recordsOf('PreparedQuery')) convertQuery(into, query);
  for (const settings of recordsOf('Autopilot')) convertAutopilot(into, settings);
  for (const type of ['Namespace', 'Partition']) {
    for (const scope of recordsOf(type)) convertScope(into, type.toLowerCase(), scope);
  }
  for (const [type, { length }] of byType) {
    if (read.has(type)) continue;
    const kind = length === 1 ? '1 record of' : `${length} records of`;
    const text = UNNEEDED[type] ?? UNSUPPORTED[type] ?? 'this release does not know them';
    into.leave({ kind, name: type }, text, type in UNNEEDED ? 'unneeded' : 'unsupported');
  }
  return {
    rows: into.rows,
    findings: into.findings,
    highestIndex,
    role: roleOfSnapshot(recordsOf),
  };
}

/** Names a namespace or partition of Consul Enterprise. The default ones are the cluster itself. */
function convertScope(into: Conversion, kind: string, record: Packed): void {
  const name = textOf(record, 'Name');
  if (name !== 'default' || foreignOwner(record) !== undefined) {
    into.leave({ kind, name, isCopied: true }, `Konsul has no ${kind}s`);
  } else if (withoutZeros(jsonOf(fieldOf(record, 'ACLs'))) !== undefined) {
    const text = 'tokens do not get its default policies and roles here; link them to the tokens';
    into.leave({ kind, name, denies: true, isCopied: true }, text);
  }
}
