import type { ServerParts } from '../../../../cluster/server-module.js';
import { shortDuration } from '../../../../config/schema/short-duration.js';
import { fromByteString, tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import type { Failure } from '../../../../telemetry/conditions.js';
import { kvTable } from '../../kv/table.js';
import { isAdopting } from '../adoption.js';
import { AGE_MS_MAX } from '../copy-core.js';
import { awaitsAcceptance, destinationOf } from '../definition.js';
import type { CopyReport, MirrorReport } from '../endpoints.js';
import { copyBlocker } from '../ownership.js';
import { type Copy, copyTable, type Mirror, mirrorTable } from '../table.js';
import { sourcesOf } from './ask-source.js';
import type { Copies } from './copies.js';

/** Describes all mirrors. Only the leader knows the reasons, and the latest confirmations. */
export function reportMirrors(server: ServerParts, copies: Copies): readonly MirrorReport[] {
  const { state } = server.holder;
  return Array.from(treeOf(state, mirrorTable).entries(), ({ value: mirror }) => {
    const { id, from, prefix, to, token, bytesMax } = mirror;
    const stored = treeOf(state, copyTable, 'mirror');
    const begun = Array.from(stored.entries(tableKey(id)), ({ value }) =>
      reportCopy(server, value, copies),
    );
    const waiting = sourcesOf(server, mirror)
      .filter((datacenter) => stored.get(tableKey(id, datacenter)) === undefined)
      .map((datacenter) => reportWaiting(server, mirror, datacenter));
    return {
      id,
      from,
      prefix,
      to,
      hasToken: token !== '',
      isAdopting: isAdopting(state, id),
      bytesMax,
      copies: [...begun, ...waiting],
    };
  });
}

function reportCopy({ holder, context }: ServerParts, stored: Copy, copies: Copies): CopyReport {
  const { datacenter, key, isPartial, isFromBackup, folder } = stored;
  const driver = copies.driverOf(key);
  const running = driver?.copy;
  const { confirmedAtWallMs } = running?.revision === stored.revision ? running : stored;
  const sinceWallMs = confirmedAtWallMs || stored.createdAtWallMs;
  const ageMs = Math.max(0, Math.round(context.clock.wallMs() - sinceWallMs));
  // Without a leader, nobody can write that a copy is not current.
  const isOutdated = driver === undefined && stored.state === 'current' && ageMs > AGE_MS_MAX;
  const reason = driver?.reason ?? '';
  const isOriginShown = reason !== '' && isFromBackup && awaitsAcceptance(stored.state);
  return {
    datacenter,
    key,
    state: isOutdated ? 'unreachable' : stored.state,
    reason: isOriginShown ? `${reason}; the copy itself comes from a backup` : reason,
    isPartial,
    isFromBackup,
    keyCount: treeOf(holder.state, kvTable).count(key) - (folder === undefined ? 1 : 0),
    confirmedAtWallMs,
    ageMs,
  };
}

function reportWaiting({ holder }: ServerParts, mirror: Mirror, datacenter: string): CopyReport {
  const key = destinationOf(mirror, datacenter);
  const reason = copyBlocker(holder.state, mirror.id, key) ?? '';
  const state = reason === '' ? 'copying' : 'blocked';
  return {
    datacenter,
    key,
    state,
    reason,
    isPartial: false,
    isFromBackup: false,
    keyCount: 0,
    confirmedAtWallMs: 0,
    ageMs: 0,
  };
}

/** Returns a function that publishes the ages of copies as gauges, and their faults as conditions. */
export function createPublisher({
  metrics,
  conditions,
}: ServerParts['context']): (mirrors: readonly MirrorReport[]) => void {
  let published: readonly CopyReport[] = [];
  const gauge = ({ datacenter, key }: CopyReport, value: number): void =>
    metrics.gauge('mirror.age_seconds', value, { source: datacenter, to: fromByteString(key) });
  return (mirrors) => {
    const all = mirrors.flatMap(({ copies }) => copies);
    const begun = all.filter(({ state }) => state !== 'blocked');
    const keys = new Set(begun.map(({ key }) => key));
    // NaN removes a gauge.
    for (const copy of published) if (!keys.has(copy.key)) gauge(copy, Number.NaN);
    for (const copy of begun) gauge(copy, copy.ageMs / 1000);
    published = begun;
    const unreachable = all.filter(({ state }) => state === 'unreachable');
    conditions.replace('mirror-unreachable', unreachable.map(evidenceOf));
    conditions.replace('mirror-stopped', all.filter(hasStopped).map(evidenceOf));
  };
}

/** A copy that is still `copying` has stopped if its answers keep being of no use, as at a full heap. */
function hasStopped({ state, reason, ageMs }: CopyReport): boolean {
  if (state === 'copying') return reason !== '' && ageMs > 2 * AGE_MS_MAX;
  return state !== 'current' && state !== 'unreachable';
}

function evidenceOf({
  datacenter,
  key,
  state,
  reason,
  confirmedAtWallMs,
  ageMs,
}: CopyReport): Failure {
  const age = shortDuration(Math.round(ageMs / 1000) * 1000);
  const confirmed = confirmedAtWallMs === 0 ? 'never confirmed' : `confirmed ${age} ago`;
  const evidence = `${state}, ${confirmed} by "${datacenter}"${reason && `: ${reason}`}`;
  return { subject: fromByteString(key), evidence };
}
