import type * as api from '@konsul/client/api';
import { linkTo } from '../data/place';
import { countOf, momentOf, spanOf } from '../data/words';
import { meaningOf, stateOf, titleOf } from '../rollouts/rollout-answer';
import { globalSentence, isGlobalDataWell } from './global-data';
import { disagreementsOf, failuresOf } from './opinions';

/** Something that needs the attention of an operator. */
export interface Trouble {
  readonly tone: 'bad' | 'warning';
  readonly title: string;
  /** The page that explains it. */
  readonly href: string;
  readonly text: string;
  readonly output?: string;
  /** Where the output comes from, if the trouble has several sources. */
  readonly outputNode?: string | undefined;
  readonly since?: string | null;
  /** A change that may have caused it. */
  readonly suspect?: api.UiChange | null;
}

/** The check by which servers report that an agent does not answer gossip. */
const GOSSIP_CHECK = 'serfHealth';
const MAINTENANCE_CHECK = /^_(node|service)_maintenance/;

/** Everything that is wrong, the worst first. */
export function troublesOf(now: api.UiNow, nowMs: number): readonly Trouble[] {
  const all = [
    ...ofLinks(now.Datacenter, now.Reached.Value ?? []),
    ...ofFailedAgents(now),
    ...(now.LostServers ?? []).map(ofLostServer),
    ...now.Certificates.map((certificate) => ofCertificate(certificate, nowMs)),
    ...(now.Causes.Value ?? []).map((cause) => ofCause(cause, now.DownServices)),
    ...(now.Rollouts.Value ?? []).map(ofRollout),
    ...ofServers(now),
    ...ofGlobalData(now),
  ];
  if (now.Causes.Error !== '') {
    const title = 'The checks could not be read';
    all.push({ tone: 'warning', title, href: linkTo('servers'), text: now.Causes.Error });
  }
  return [...all.filter(({ tone }) => tone === 'bad'), ...all.filter(({ tone }) => tone !== 'bad')];
}

/** Datacenters without a failed link share one warning, since a hub may have many prepared areas. */
function ofLinks(own: string, others: readonly api.UiReachedDatacenter[]): readonly Trouble[] {
  const silent = others.filter(({ Route, Failures }) => Route.length + Failures.length === 0);
  if (silent.length < 2) return others.flatMap((other) => ofLink(own, other));
  const failed = others.filter(({ Failures }) => Failures.length > 0);
  return [
    ...failed.flatMap((other) => ofLink(own, other)),
    {
      tone: 'warning',
      title: `${silent.length} datacenters are not reached`,
      href: linkTo('map'),
      text: `${own} has no route to ${silent.map(({ Datacenter }) => Datacenter).join(', ')}.`,
    },
  ];
}

function ofLink(
  own: string,
  { Datacenter, Route, Failures }: api.UiReachedDatacenter,
): readonly Trouble[] {
  if (Route.length > 0) return [];
  const [failure] = Failures;
  return [
    {
      // Without a failed link, it may be a spoke to which the hub is not meant to relay.
      tone: failure === undefined ? 'warning' : 'bad',
      title: `Datacenter ${Datacenter} is not reached`,
      href: linkTo('map', Datacenter),
      text: `Requests from ${own} to ${Datacenter} fail.`,
      output: failure === undefined ? '' : `${failure.Server}: ${failure.Reason}`,
      since: failure?.Since ?? null,
    },
  ];
}

/**
 * Troubles for failed agents whose `serfHealth` check does not report the failure. Only a leader
 * writes that check, so it is not updated while there is no leader.
 */
function ofFailedAgents({ Members, Causes }: api.UiNow): readonly Trouble[] {
  const reported = (Causes.Value ?? []).filter(({ CheckID }) => CheckID === GOSSIP_CHECK);
  return (Members?.Value?.Failed ?? [])
    .filter(({ Name }) => !reported.some(({ Nodes }) => Nodes.includes(Name)))
    .map(({ Name, Address }) => ({
      tone: 'bad',
      title: `Node ${Name} is down`,
      href: linkTo('nodes', Name),
      text: `Its agent at ${Address} does not answer.`,
    }));
}

function ofLostServer({ Name, FailedAt, Services }: api.UiLostServer): Trouble {
  const loss = Services.length === 0 ? '' : ` It had the only instance of ${Services.join(', ')}.`;
  return {
    tone: 'bad',
    title: `Server ${Name} is down`,
    href: linkTo('nodes', Name),
    text: `It was removed from the Raft group.${loss}`,
    since: FailedAt,
  };
}

function ofCertificate({ Name, Expires, Nodes }: api.UiCertificate, nowMs: number): Trouble {
  const leftMs = Date.parse(Expires) - nowMs;
  const when = leftMs > 0 ? `expires in ${spanOf(leftMs)}` : `expired ${spanOf(-leftMs)} ago`;
  const cure = Name.startsWith('tls.')
    ? 'Replace the file and reload the agent.'
    : 'The page of the node says how to renew it.';
  return {
    tone: leftMs > 0 ? 'warning' : 'bad',
    title: `A certificate of ${Nodes.join(', ')} ${when}`,
    href: linkTo('nodes', Nodes[0]),
    text: `${Name} is valid until ${momentOf(Expires)}. ${cure}`,
  };
}

function ofCause(cause: api.UiCause, downServices: readonly string[]): Trouble {
  const { Status, Service, CheckID, Output, Nodes, Since } = cause;
  const isMaintenance = MAINTENANCE_CHECK.test(CheckID);
  const subject = Service === '' ? `Node ${Nodes.join(', ')}` : `Service ${Service}`;
  const extent = downServices.includes(Service) ? 'is down' : 'has failing instances';
  const failure =
    Status !== 'critical' ? 'has a warning' : Service === '' ? 'has a critical check' : extent;
  const state =
    CheckID === GOSSIP_CHECK ? 'is down' : isMaintenance ? 'is in maintenance' : failure;
  return {
    tone: Status === 'critical' && !isMaintenance ? 'bad' : 'warning',
    title: `${subject} ${state}`,
    href: Service === '' ? linkTo('nodes', Nodes[0]) : linkTo('services', Service),
    text: extentOf(cause),
    output: CheckID === GOSSIP_CHECK ? '' : Output,
    outputNode: cause.InstanceCount > 1 && Service !== '' ? Nodes[0] : undefined,
    since: Since,
    suspect: isMaintenance ? null : cause.JustBefore,
  };
}

/** Describes in words how a failed check affects callers. */
export function extentOf(cause: api.UiCause): string {
  const { Status, Service, CheckID, CheckName, Nodes, Services, InstanceCount } = cause;
  const instances = countOf(InstanceCount, 'instance');
  if (Service !== '') return `${CheckName}: ${instances} on ${Nodes.join(', ')}.`;
  const what = CheckID === GOSSIP_CHECK ? 'Its agent does not answer.' : `${CheckName}.`;
  if (Status !== 'critical' || Services.length === 0) return what;
  return `${what} Callers are not sent to its ${instances} of ${Services.join(', ')}.`;
}

function ofRollout(rollout: api.Rollout): Trouble {
  return {
    tone: 'warning',
    title: `Rollout “${titleOf(rollout)}” is ${stateOf(rollout)}`,
    href: linkTo('rollouts', rollout.ID),
    text: meaningOf(rollout),
    output: rollout.Reason,
    since: rollout.EndedAt ?? rollout.StartedAt,
  };
}

/** Servers that answer gossip but do not follow the leader, and problems of the whole Raft group. */
function ofServers({ Raft, Leader, Opinions }: api.UiNow): readonly Trouble[] {
  const { Servers = [], Warnings = [] } = Raft.Value ?? {};
  const common = { tone: 'warning', href: linkTo('servers') } as const;
  const trailing = Servers.filter(({ Status, Healthy }) => Status === 'alive' && !Healthy);
  const cuts = disagreementsOf(Opinions);
  const cut: Trouble = {
    ...common,
    tone: 'bad',
    title: cuts.join(' '),
    text: 'Look for a firewall rule or a broken route between them, on the server port.',
    output: failuresOf(Opinions),
  };
  return [
    ...(cuts.length > 0 ? [cut] : []),
    ...(Leader.Value && cuts.length === 0 ? trailing : []).map(({ Name, StableSince }) => ({
      ...common,
      title: `${Name} does not keep up with the leader`,
      text: 'It answers gossip, but the leader does not hear from it in time, or its log is behind.',
      since: StableSince,
    })),
    ...Warnings.map((text) => ({ ...common, title: 'The servers need attention', text })),
  ];
}

function ofGlobalData({ Datacenter, GlobalData: { Value: data } }: api.UiNow): readonly Trouble[] {
  if (data?.FailureTolerance === 0 && isGlobalDataWell(data)) {
    const text = data.Failover?.join(' ') ?? '';
    return [{ tone: 'warning', title: 'No voting datacenter is spare', href: linkTo('map'), text }];
  }
  if (data === null || data.State === 'leaderless' || isGlobalDataWell(data)) return [];
  const text = globalSentence(Datacenter, data);
  const title = 'Global data is not current';
  return [{ tone: 'warning', title, href: linkTo('map'), text, output: data.Reason }];
}
