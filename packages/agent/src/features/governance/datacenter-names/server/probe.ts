import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { statusSummary } from '../../../data/summary/endpoints.js';
import { START } from '../../../data/summary/messages.js';
import { SUMMARY_SUBJECT } from '../../../data/summary/server/summary-fetcher.js';
import { proveMember } from '../../../global/federation/server/member-proof.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { statusLeader } from '../../../status-leader.js';
import type { Target } from '../names-core.js';
import type { Outcome, TimedReport } from '../report.js';
import { type Announced, linkedServers, peerOf } from './cluster-servers.js';

export const PROBE_TIMEOUT_MS = 3000;
/** One server of a running cluster has this long to answer before all are asked. */
const HEAD_START_MS = 1000;

/** Asks one server for its report. Rejects if it gives none for that cluster. */
export type Ask = (server: Announced) => Promise<TimedReport>;

/** Finds out whether a cluster runs and has a leader. Never rejects. */
export async function runProbe(parts: ServerParts, ask: Ask, target: Target): Promise<Outcome> {
  const { datacenter, cluster, isExpected } = target;
  const reports: TimedReport[] = [];
  const questions = (servers: typeof cluster.servers): Promise<TimedReport>[] =>
    servers.map(async (server) => {
      const report = await ask({ datacenter, clusterId: cluster.id, server });
      reports.push(report);
      if (!report.hasLeader) throw new Error('no leader');
      return report;
    });
  // A conflict can last for days, and then costs one call to each cluster.
  const first = questions(cluster.servers.slice(0, isExpected ? 1 : 0));
  const quick = answerWithin(HEAD_START_MS, parts.context.clock, () => Promise.any(first));
  const early = await quick.catch(() => undefined);
  if (early !== undefined) return early;
  const reaching = reach(parts, target);
  const all = [...first, ...questions(cluster.servers.slice(first.length))];
  return await Promise.any(all).catch(() => reports[0] ?? reaching);
}

/** Uses means that every release has, and that a busy connection does not delay. */
async function reach(parts: ServerParts, { datacenter, cluster }: Target): Promise<Outcome> {
  const { servers } = cluster;
  let takenCount = 0;
  const dials = servers.map(async (server) => {
    const peer = peerOf(parts, datacenter, server);
    const limits = { dialTimeoutMs: PROBE_TIMEOUT_MS };
    const { stream, identity } = await parts.connections.open(peer, 'rpc', limits);
    stream.destroy();
    // A gateway or a reverse connection finds a server by its name, which a copy may share.
    if (peer.name === undefined) takenCount += 1;
    return servers.some(({ id }) => id === identity.nodeId);
  });
  const routed = askByRoute(parts, datacenter).then((id) => id === cluster.id);
  if (await isAnyTrue([...dials, routed])) return 'running';
  if (servers.length > 0 && takenCount === servers.length) return 'gone';
  return linkedServers(parts).some(({ clusterId }) => clusterId === cluster.id)
    ? 'listed'
    : 'silent';
}

/** The id of the cluster that gets this server's calls, also behind a hub, if it has a leader. */
async function askByRoute(parts: ServerParts, datacenter: string): Promise<string | undefined> {
  const { context, holder, requester, use } = parts;
  const hasRoute = use(reachServer).reach.pathsTo(datacenter).length > 0;
  if (!hasRoute || isTenant(holder.state, datacenter)) return undefined;
  const from = context.config.datacenter;
  const seals = proveMember(holder.state, { from, to: datacenter, subject: SUMMARY_SUBJECT });
  const request = { from, clusterId: '', after: START, seals };
  const [page, leader] = await answerWithin(PROBE_TIMEOUT_MS, context.clock, (signal) =>
    Promise.all([
      requester().serve(statusSummary, request, { datacenter, signal }),
      requester().serve(statusLeader, {}, { datacenter, signal }),
    ]),
  );
  return leader === '' ? undefined : page.clusterId.split('/')[0];
}

/** Resolves at the first true. A rejection counts as false. */
function isAnyTrue(answers: readonly Promise<boolean>[]): Promise<boolean> {
  return new Promise((resolve) => {
    const all = answers.map(async (answer) => (await answer) && resolve(true));
    void Promise.allSettled(all).then(() => resolve(false));
  });
}
