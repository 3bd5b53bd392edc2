import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { waitingChanges } from '../../../access/acl/token-changes.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import type { FederationReport } from '../../../global/federation/messages.js';
import { isolationOf } from '../../../global/federation/server/isolation.js';
import { roleOf } from '../../../global/federation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import type { Diagnosis } from '../explain-datacenter.js';
import {
  explainReplication,
  explainSilentSecondary,
  explainWaitingChanges,
  laggingSecondaries,
} from '../explain-replication.js';

const STATUS_TIMEOUT_MS = 2000;
/** The probes wait for this answer of the datacenter's own leader. */
const BUSY_TIMEOUT_MS = 500;
/** The most silent secondaries that are probed for one explanation. */
const PROBED_COUNT_MAX = 3;

/** The report of one end of the replication, as far as it concerns a datacenter. */
interface Reading {
  readonly report: FederationReport;
  readonly transfers: readonly Cause[];
  /** Whether the caller may learn of a secondary, and has asked about it or about its primary. */
  concerns(secondary: string): boolean;
  /** Asks the same end which changes of permissions wait. */
  waitingCauses(): Promise<readonly Cause[]>;
}

/** Whether a long transfer of global data fills the link between this datacenter and another. */
export async function isLinkBusy(
  server: ServerParts,
  other: string,
  asker: RequestCaller,
): Promise<boolean> {
  const own = server.context.config.datacenter;
  const primary = roleOf(server.holder.state).record?.primary;
  if (other === own || (primary !== own && primary !== other)) return false;
  const reading = await readReplication(server, other, asker, BUSY_TIMEOUT_MS);
  return reading !== undefined && reading.transfers.length > 0;
}

/**
 * Explains why global data from or to a datacenter is late: by a long transfer, or by a fault of a
 * secondary.
 *
 * @param probe examines a secondary that the primary does not hear from.
 */
export async function replicationCauses(
  server: ServerParts,
  explained: string,
  asker: RequestCaller,
  probe: (secondary: string) => Promise<Diagnosis>,
): Promise<readonly Cause[]> {
  const reading = await readReplication(server, explained, asker, STATUS_TIMEOUT_MS);
  if (reading === undefined) return [];
  const { report, transfers, concerns } = reading;
  const copying = transfers.map(({ subject }) => subject);
  const silent = report.silent.filter((name) => concerns(name) && !copying.includes(name));
  // A full link has moments without a transfer, between two answers.
  const behind = [...copying, ...laggingSecondaries(report).filter(concerns)];
  const all = behind.length === 0 ? [] : await reading.waitingCauses();
  const waiting = all.filter(({ subject }) => behind.includes(subject));
  // A lost secondary is a fault of its primary only if it has a consequence there. A primary that
  // takes no writes has causes of its own.
  const isIsolated = report.state === 'open' && isolationOf(report) !== undefined;
  const ofSilent = silent
    .map((name) => ({ name, waits: waiting.filter(({ subject }) => subject === name) }))
    .filter(({ waits }) => isIsolated || waits.length > 0)
    .map(async ({ name, waits }, at) =>
      explainSilentSecondary(name, waits, at < PROBED_COUNT_MAX ? await probe(name) : undefined),
    );
  return [
    ...transfers,
    ...waiting.filter(({ subject }) => !silent.includes(subject)),
    ...(await Promise.all(ofSilent)).flat(),
  ];
}

/**
 * Asks with the caller's token. If this datacenter is one of the two ends, the question stays off
 * the link, which may be busy.
 */
async function readReplication(
  { holder, context, requester, use }: ServerParts,
  explained: string,
  { token, neighbour }: RequestCaller,
  timeoutMs: number,
): Promise<Reading | undefined> {
  const { record } = roleOf(holder.state);
  const isShown = (name: string): boolean => use(reachServer).mayLearn(neighbour, name);
  if (!record?.members.includes(explained) || ![explained, record.primary].every(isShown))
    return undefined;
  const own = context.config.datacenter;
  const datacenter = [own, explained].includes(record.primary) ? own : explained;
  const signal = timeoutSignal(context.clock, timeoutMs);
  const options = { datacenter, token, signal, isOverview: true };
  const report = await requester()
    .serve(federationStatus, {}, options)
    .catch(() => undefined);
  if (report === undefined) return undefined;
  const concerns = (name: string): boolean =>
    isShown(name) && [name, record.primary].includes(explained);
  return {
    report,
    transfers: explainReplication(report).filter(({ subject }) => concerns(subject)),
    concerns,
    waitingCauses: () =>
      requester()
        .serve(waitingChanges, {}, options)
        .then(
          (all) => all.flatMap(explainWaitingChanges),
          () => [],
        ),
  };
}
