import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { minQuorumProblem, tagProblem } from '../../../../config/server-settings.js';
import { type ByteString, byteStringOf } from '../../../../store/byte-string.js';
import { kvTable, tombstoneTable } from '../../../data/kv/table.js';
import { queryOfJson } from '../../../data/queries/body.js';
import {
  queryFields,
  queryServiceFields,
  queryTable,
  queryTemplateFields,
} from '../../../data/queries/table.js';
import { queryProblem } from '../../../data/queries/validation.js';
import { sessionTable } from '../../../data/sessions/table.js';
import { autopilotTable } from '../../autopilot/settings.js';
import { bytesOf, countOf, fieldOf, itemsOf, picked, textOf, textsOf } from './consul-records.js';
import { type Conversion, demandValid, foreignOwner, indexesOf } from './conversion.js';
import type { Packed } from './msgpack.js';

/** @param nodeIds the ids of the snapshot's nodes by their names. */
export function convertSession(
  into: Conversion,
  record: Packed,
  nodeIds: ReadonlyMap<string, string>,
): void {
  const [id, node] = [textOf(record, 'ID'), textOf(record, 'Node')];
  const subject = { kind: 'session', name: id };
  into.attempt(subject, record, () => {
    const session = {
      ...{ id, node, name: textOf(record, 'Name'), ttl: textOf(record, 'TTL') },
      nodeChecks: textsOf(record, 'NodeChecks'),
      serviceChecks: itemsOf(fieldOf(record, 'ServiceChecks')).map((check) => ({
        id: textOf(check, 'ID'),
        namespace: textOf(check, 'Namespace'),
      })),
      olderChecks: textsOf(record, 'Checks'),
      lockDelayNs: countOf(record, 'LockDelay'),
      isDeletingKeys: isDeletingKeys(record),
      ...indexesOf(record),
    };
    const facts = { counts: { sessions: 1 }, nodeId: nodeIds.get(node) ?? '' };
    into.add(subject, [sessionTable, session], facts);
  });
}

export function isDeletingKeys(session: Packed): boolean {
  return textOf(session, 'Behavior') === 'delete';
}

function keyOf(record: Packed): ByteString {
  return byteStringOf(bytesOf(record, 'Key'));
}

/** @param deleting the ids of the sessions whose end deletes their keys. */
export function convertKey(into: Conversion, record: Packed, deleting: ReadonlySet<string>): void {
  const subject = { kind: 'key', name: textOf(record, 'Key') };
  into.attempt(subject, record, () => {
    const flags = fieldOf(record, 'Flags');
    const session = textOf(record, 'Session');
    const pair = {
      key: keyOf(record),
      value: bytesOf(record, 'Value'),
      flags:
        typeof flags === 'bigint' ? BigInt.asUintN(64, flags) : BigInt(countOf(record, 'Flags')),
      lockIndex: countOf(record, 'LockIndex'),
      session,
      ...indexesOf(record),
    };
    const counts = { keys: 1, locks: session === '' ? 0 : 1 };
    into.add(subject, [kvTable, pair], { counts, isEphemeral: deleting.has(session) });
  });
}

/** Converts the mark of a deleted key, without which the index of its prefix would fall. */
export function convertTombstone(into: Conversion, record: Packed): void {
  if (foreignOwner(record) !== undefined) return;
  const tombstone = { key: keyOf(record), modifyIndex: countOf(record, 'ModifyIndex') };
  into.add({ kind: 'deleted key', name: textOf(record, 'Key') }, [tombstoneTable, tombstone]);
}

const QUERY_SERVICE_FIELDS = ['Service', 'Peer', 'SamenessGroup', 'Namespace', 'Partition'];

export function convertQuery(into: Conversion, record: Packed): void {
  // The id of a query without a name is its secret, so name only the beginning.
  const name = textOf(record, 'Name') || `${textOf(record, 'ID').slice(0, 8)}...`;
  const subject = { kind: 'prepared query', name };
  into.attempt(subject, record, () => {
    const service = fieldOf(record, 'Service');
    const query = queryOfJson({
      ...picked(record, [...jsonNamesOf(queryFields), 'DNS']),
      Template: picked(fieldOf(record, 'Template'), jsonNamesOf(queryTemplateFields)),
      Service: {
        ...picked(service, [...QUERY_SERVICE_FIELDS, ...jsonNamesOf(queryServiceFields)]),
        Failover: picked(fieldOf(service, 'Failover'), ['NearestN', 'Datacenters', 'Targets']),
      },
    });
    demandValid(queryProblem(query));
    const row = { ...query, ...indexesOf(record) };
    into.add(subject, [queryTable, row], { counts: { 'prepared queries': 1 } });
  });
}

/** Converts the settings of autopilot if an operator has changed them over the API. */
export function convertAutopilot(into: Conversion, record: Packed): void {
  const indexes = indexesOf(record);
  // Consul stores the settings of its files at the first start. Konsul reads the same files.
  if (indexes.modifyIndex === indexes.createIndex) return;
  const ms = (name: string): number => Math.round(countOf(record, name) / 1e6);
  const settings = {
    cleanupDeadServers: fieldOf(record, 'CleanupDeadServers') === true,
    lastContactThresholdMs: ms('LastContactThreshold'),
    trailingLogCountMax: countOf(record, 'MaxTrailingLogs'),
    minQuorum: countOf(record, 'MinQuorum'),
    serverStabilizationTimeMs: ms('ServerStabilizationTime'),
    redundancyZoneTag: textOf(record, 'RedundancyZoneTag'),
    upgradeVersionTag: textOf(record, 'UpgradeVersionTag'),
    disableUpgradeMigration: fieldOf(record, 'DisableUpgradeMigration') === true,
    ...indexes,
  };
  const counts = { 'settings of autopilot': 1 };
  const subject = { kind: 'settings of', name: 'autopilot' };
  into.attempt(subject, record, () => {
    demandValid(minQuorumProblem(settings.minQuorum));
    for (const tag of [settings.redundancyZoneTag, settings.upgradeVersionTag]) {
      const problem = tagProblem(tag);
      demandValid(problem && `the tag ${JSON.stringify(tag)} ${problem}`);
    }
    into.add(subject, [autopilotTable, settings], { counts });
  });
}
