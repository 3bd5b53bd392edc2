import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { isLeftOut } from '../../../links/areas/trust.js';
import { autopilotState } from '../../autopilot/endpoints.js';
import type { RaftGroup } from '../datacenter-verdict.js';
import { statusCondition } from '../endpoints.js';
import { type Diagnosis, explainDatacenter } from '../explain-datacenter.js';
import { withFindings } from '../explanation.js';
import type { DatacenterFindings, ServerFinding } from '../findings.js';
import { lostServers } from '../lost-servers.js';
import { countOf } from '../verdict.js';
import { linkFailure } from './link-cause.js';

/** The timeout for calls to a datacenter that is reachable only through relaying datacenters. */
const FAR_TIMEOUT_MS = 4000;
const GROUP_TIMEOUT_MS = 2500;

/** Autopilot's report, if it was given, and a note if the caller's token must not go there. */
interface GroupReading {
  readonly group?: RaftGroup;
  readonly unchecked?: readonly string[];
}

/** Requests autopilot's report and the lost servers with the caller's token. */
export function readGroup(
  { context, requester }: Pick<ServerParts, 'context' | 'requester'>,
  datacenter: string,
  token: string,
): Promise<GroupReading> {
  const signal = timeoutSignal(context.clock, GROUP_TIMEOUT_MS);
  const options = { datacenter, token, signal, isOverview: true };
  const lost = requester()
    .serve(lostServers, {}, options)
    .catch(() => []);
  return requester()
    .serve(autopilotState, {}, options)
    .then(
      async (group) => ({ group: { ...group, lost: await lost } }),
      (error: unknown) =>
        isLeftOut(error) ? { unchecked: [`the health of its servers (${error.detail})`] } : {},
    );
}

/** Requests the status of a datacenter that is reached only through relaying datacenters. */
export async function probeRelayed(
  { context, requester }: Pick<ServerParts, 'context' | 'requester'>,
  datacenter: string,
  path: readonly string[],
): Promise<DatacenterFindings> {
  const server = { name: datacenter, address: path.join(' -> ') };
  const signal = timeoutSignal(context.clock, FAR_TIMEOUT_MS);
  const request = { backNode: '', backDatacenter: '' };
  const finding = await requester()
    .serve(statusCondition, request, { datacenter, signal })
    .then(
      (condition): ServerFinding => ({ ...server, condition }),
      (error: unknown): ServerFinding => ({ ...server, failure: linkFailure(error) }),
    );
  return { datacenter, servers: [finding], joins: [], isRelayed: true };
}

/** Judges a datacenter without new connections, whose time limits a full link would exceed. */
export async function probeBusy(
  server: Pick<ServerParts, 'context' | 'requester'>,
  datacenter: string,
  reading: Promise<GroupReading>,
): Promise<Diagnosis> {
  const findings = await probeRelayed(server, datacenter, [datacenter]);
  const diagnosis = withGroup(findings, await reading, 'a call over an open connection');
  return withFindings(diagnosis, {
    unchecked: ['new connections, since a transfer of global data fills the link'],
  });
}

/** Judges a datacenter, and lists what the verdict rests on. */
export function withGroup(
  findings: DatacenterFindings,
  { group, unchecked = [] }: GroupReading,
  way: string = findings.isRelayed ? 'a call through a relay' : 'new connections from one server',
): Diagnosis {
  const { servers } = findings;
  const answeringCount = servers.filter(({ condition, isHub }) => condition || isHub).length;
  const checked = [
    ...(servers.length === 0
      ? []
      : [
          `${way}: ${answeringCount} of ${countOf(servers.length, 'server')} answered; no write was tried`,
        ]),
    ...(group === undefined ? [] : ["autopilot's report on the servers"]),
  ];
  return withFindings(explainDatacenter(findings, group), { checked, unchecked });
}
