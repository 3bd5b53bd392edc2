import type * as api from '@konsul/client/api';
import { fromByteString } from '../../../store/byte-string.js';
import { failoverSentences } from '../../global/federation/failover-text.js';
import type { FederationReport } from '../../global/federation/messages.js';
import { federationView } from '../../global/federation/views.js';
import type { ReachedDatacenter } from '../../links/reach/messages.js';
import { reachedDatacenterView } from '../../links/reach/views.js';
import { type AutopilotReport, warningsOf } from '../autopilot/endpoints.js';
import type { Opinion } from '../autopilot/opinion.js';
import { datacenterVerdict } from '../explain/datacenter-verdict.js';
import { nodeVerdict } from '../explain/explain-node.js';
import { verdictView } from '../explain/explanation.js';
import type { LostServer } from '../explain/lost-servers.js';
import type { JudgedService } from './counted-services.js';
import type { FoundKey } from './key-search.js';
import type { Change, CriticalCause, ShortInstance } from './messages.js';
import type { NodeDetail, ShortNode } from './nodes.js';
import type { Part } from './part-views.js';
import { firstFailureOf, suspectOf } from './recent-changes.js';
import type { ServiceDetail } from './service-detail.js';

/**
 * JSON of a service's instance counts, with the field names that Consul's API uses for its own web
 * interface.
 */
export function countedServiceView({
  counted,
  usableCount,
  verdict,
}: JudgedService): api.UiService {
  const { service, passing, warning, critical, hiddenCount } = counted;
  return {
    Name: service,
    InstanceCount: passing + warning + critical,
    InstancesPassing: passing,
    InstancesWarning: warning,
    InstancesCritical: critical,
    InstancesUsable: usableCount,
    ...(hiddenCount === undefined
      ? {}
      : ({ InstancesHidden: hiddenCount } satisfies Partial<api.UiService>)),
    Verdict: verdictView(verdict),
  };
}

/** A service on its own page. */
export function serviceDetailView(detail: ServiceDetail, agentNode: string): api.UiServiceDetail {
  return {
    Verdict: verdictView(detail.verdict),
    AgentNode: agentNode,
    InstanceCount: detail.instanceCount,
    Labels: detail.labels,
    Upstreams: detail.upstreams,
    Maintenance: detail.maintenance,
  };
}

/** An instance of a service. */
export function shortInstanceView(instance: ShortInstance): api.UiInstance {
  return {
    Service: instance.service,
    Node: instance.node,
    ID: instance.id,
    Address: instance.address,
    Port: instance.port,
    Status: instance.status,
    CheckName: instance.checkName,
    Output: instance.output,
    IsOfNode: instance.isOfNode,
    ...(instance.labels && { Tags: instance.labels.tags, Meta: instance.labels.meta }),
  };
}

/** A node in the list of all nodes. */
export function shortNodeView({ labels, ...node }: ShortNode): api.UiNode {
  return Object.assign(node, labels && { Meta: labels.meta });
}

/** A node on its own page. */
export function nodeDetailView(
  { node, address, checks, instances, labels }: NodeDetail,
  agentNode: string,
): api.UiNodeDetail {
  return {
    Node: node,
    Address: address,
    Verdict: verdictView(
      nodeVerdict(checks.map((one) => ({ checkId: one.CheckID, status: one.Status }))),
    ),
    AgentNode: agentNode,
    Checks: checks,
    Instances: instances.map(shortInstanceView),
    ...(labels && { Meta: labels.meta }),
  };
}

/** A key that matches a search. */
export function foundKeyView({ key, valueBytes, isLocked, excerpt }: FoundKey): api.UiKey {
  return { Key: fromByteString(key), Size: valueBytes, Locked: isLocked, Excerpt: excerpt };
}

/** JSON of the route to another datacenter, with the time since the last answer over that route. */
export function routeView(reached: ReachedDatacenter): api.UiReachedDatacenter {
  const { silenceMs } = reached;
  const AgeMs = silenceMs === undefined ? null : Math.round(silenceMs);
  return { ...reachedDatacenterView(reached), AgeMs };
}

/** One server's view of the others. */
export function opinionView({ observer, error, leader, others }: Opinion): api.UiOpinion {
  return {
    Observer: observer,
    Error: error,
    Leader: leader,
    Others: others.map(({ name, gossip, callMs, failure }) => ({
      Name: name,
      Gossip: gossip,
      Failure: failure,
      CallMs: callMs ?? null,
    })),
  };
}

/** The state of the data that all datacenters share. */
export function globalDataView(report: FederationReport): api.UiGlobalData {
  const status = federationView(report);
  // The primary speaks for all datacenters, unless this one knows of no elected primary.
  const sentences =
    status.Role === 'primary' || status.Election?.Leader === '' ? failoverSentences([status]) : [];
  const { FailureTolerance: tolerance, MissingLinks } = status.Election ?? {};
  return {
    Primary: report.primary,
    ...(report.home === undefined ? {} : { Home: report.home }),
    State: report.state,
    Reason: report.reason || report.lastError,
    LagSeconds: report.lagSeconds ?? null,
    ...(sentences.length === 0 ? {} : { Failover: sentences }),
    ...(tolerance === undefined ? {} : { FailureTolerance: tolerance }),
    ...(MissingLinks === undefined ? {} : { MissingLinks }),
  };
}

/** Something that happened in the cluster. */
export function changeView(change: Change): api.UiChange {
  return {
    Time: new Date(change.atMs).toISOString(),
    Kind: change.kind,
    Subject: change.subject,
    Node: change.node,
    Service: change.service,
    Before: change.before,
    After: change.after,
    Detail: change.detail,
    ...(change.revision === undefined
      ? {}
      : ({ Revision: change.revision } satisfies Partial<api.UiChange>)),
  };
}

/** The change of global data that came just before a failure; null if there was none. */
export function suspectView(changes: readonly Change[], failure: Change): api.UiChange | null {
  const suspect = suspectOf(changes, failure);
  return suspect === undefined ? null : changeView(suspect);
}

/**
 * JSON of a reason why checks are critical or have a warning. Its start time is looked up in the
 * recent changes.
 */
export function causeView(cause: CriticalCause, changes: readonly Change[]): api.UiCause {
  const failure = firstFailureOf(changes, cause);
  // Suggest a recent data change as the likely cause only for service failures, since a data change
  // cannot bring down a node.
  const hasSuspect = failure !== undefined && cause.service !== '';
  return {
    JustBefore: hasSuspect ? suspectView(changes, failure) : null,
    Since: failure === undefined ? null : new Date(failure.atMs).toISOString(),
    Status: cause.status,
    Service: cause.service,
    CheckID: cause.checkId,
    CheckName: cause.checkName,
    Output: cause.output,
    Nodes: cause.nodes,
    Services: cause.services,
    InstanceCount: cause.instanceCount,
  };
}

/** The servers as their leader sees them, or as one of them does if there is no leader. */
export function serversView(report: AutopilotReport): api.UiRaft {
  return {
    Warnings: warningsOf(report),
    Servers: report.servers.map((server) => ({
      Name: server.name,
      Address: server.address,
      Version: server.version,
      Status: server.status,
      Leader: server.isLeader,
      Voter: server.isVoter,
      Standby: server.isStandby,
      Zone: server.zone,
      UpgradeVersion: server.upgradeVersion,
      Healthy: server.isHealthy,
      LastContactMs: server.lastContactMs === undefined ? null : Math.round(server.lastContactMs),
      LastIndex: server.lastIndex,
      StableSince: server.stableSince,
    })),
  };
}

export function lostServerView(server: LostServer): api.UiLostServer {
  return {
    Name: server.name,
    FailedAt: server.failedAt,
    Services: server.services,
    Replaced: server.isReplaced,
  };
}

/** The verdict on a datacenter, from its leader's address, autopilot's report and the lost servers. */
export function groupVerdictView(
  leader: Part<string>,
  group: Part<AutopilotReport>,
  lost: Part<readonly LostServer[]>,
): api.Verdict {
  const hasLeader = leader.Value === null ? undefined : leader.Value !== '';
  const whole = group.Value === null ? undefined : { ...group.Value, lost: lost.Value ?? [] };
  return verdictView(datacenterVerdict(hasLeader, whole));
}
