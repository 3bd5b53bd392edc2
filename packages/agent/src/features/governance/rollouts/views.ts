import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/internal';
import { fromByteString } from '../../../store/byte-string.js';
import { kindOf } from '../../global/federation/replace-items.js';
import { changeableKinds, itemTypeOf } from './item-types.js';
import type { Overview } from './messages.js';
import {
  isActive,
  isSameRollout,
  type Rollout,
  type RolloutChange,
  type RolloutPrefix,
  type RolloutRecord,
} from './model.js';
import type { DatacenterReport } from './reports.js';
import { waveOf } from './waves.js';

/** JSON of a rollout. A change has `Before` and `After` only if it contains its values. */
export function rolloutView(rollout: RolloutRecord | Rollout): api.Rollout {
  return {
    ID: rollout.id,
    Description: rollout.description,
    State: rollout.state,
    Reason: rollout.reason,
    Hold: durationOf(rollout.holdMs),
    Wave: rollout.openWaveCount,
    Waves: rollout.waves.map(({ patterns, openedAtMs, watched, unwatched }) => ({
      Datacenters: patterns,
      OpenedAt: timeOf(openedAtMs),
      Watched: watched,
      Unwatched: unwatched.map((one) => ({ Datacenter: one.datacenter, Reason: one.reason })),
    })),
    Changes: rollout.changes.map(changeView),
    Prefix: fromByteString(rollout.prefix),
    StartedBy: rollout.startedBy,
    StartedAt: timeOf(rollout.startedAtMs),
    EndedAt: timeOf(rollout.endedAtMs),
    ...('modifyIndex' in rollout
      ? ({
          CreateIndex: rollout.createIndex,
          ModifyIndex: rollout.modifyIndex,
        } satisfies Partial<api.Rollout>)
      : {}),
  };
}

function changeView({
  key,
  name,
  isDeletion,
  base,
  value,
  before,
}: RolloutChange): api.RolloutChange {
  const hasValues = value.length + before.length > 0;
  return {
    Kind: itemTypeOf(key),
    Name: name,
    Action: isDeletion ? 'delete' : base === undefined ? 'create' : 'change',
    ...(hasValues
      ? ({
          Before: contentOf(key, before),
          After: contentOf(key, value),
        } satisfies Partial<api.RolloutChange>)
      : {}),
  };
}

function contentOf(key: string, bytes: Uint8Array): string | null {
  if (bytes.length === 0) return null;
  const kind = kindOf(changeableKinds, key);
  const isReadable = kind !== undefined && kind.problemOf(key, bytes) === undefined;
  return Buffer.from(isReadable ? kind.contentOf(bytes).value : bytes).toString('base64');
}

/** JSON of each datacenter's status in a rollout, in the order of the waves. */
export function datacentersView({ rollout, reports }: Overview): readonly api.RolloutDatacenter[] {
  return reports
    .map((report) => ({
      Datacenter: report.datacenter,
      Wave: waveOf(rollout.waves, report.datacenter),
      ...statusOf(rollout, report),
    }))
    .sort((a, b) => a.Wave - b.Wave || (a.Datacenter < b.Datacenter ? -1 : 1));
}

function statusOf(
  rollout: RolloutRecord,
  { statuses, obstacle }: DatacenterReport,
): Omit<api.RolloutDatacenter, 'Datacenter' | 'Wave'> {
  const localStatus = statuses.find((one) => isSameRollout(one, rollout));
  if (localStatus === undefined) {
    const status = !isActive(rollout) ? 'ended' : obstacle === '' ? 'waiting' : 'unwatched';
    return { Status: status, Reason: obstacle, HealthyFor: null };
  }
  const { reason, suspect, watchedForMs, suspectForMs } = localStatus;
  if (reason !== '') return { Status: 'taken-back', Reason: reason, HealthyFor: null };
  const healthyForMs = Math.max(0, watchedForMs - suspectForMs);
  return { Status: 'showing', Reason: suspect, HealthyFor: durationOf(healthyForMs) };
}

/** JSON of a rollout prefix. */
export function prefixView(setting: RolloutPrefix): api.RolloutPrefix {
  return {
    Prefix: fromByteString(setting.prefix),
    Waves: setting.waves,
    Hold: durationOf(setting.holdMs),
    CreateIndex: setting.createIndex,
    ModifyIndex: setting.modifyIndex,
  };
}

function durationOf(durationMs: number): string {
  return formatGoDuration(durationMs * 1_000_000);
}

function timeOf(wallMs: number): string | null {
  return wallMs === 0 ? null : new Date(wallMs).toJSON();
}
