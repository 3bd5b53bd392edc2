import { isIP } from 'node:net';
import { formatEndpoint } from '@konsul/runtime';
import { AGENT_SERVICES } from '../../../../config/agent-services.js';
import { dnsNameProblem } from '../../../../config/dns-name.js';
import type { Evidence } from '../explanation.js';
import type { SentCause } from '../messages.js';
import { withoutDns, withoutWay } from '../service-verdict.js';
import { countOf, type Verdict } from '../verdict.js';
import { deniedDnsText, NO_DNS_NAME } from './dns-obstacle.js';
import { foreignTokenHint } from './foreign-lookup.js';
import { type DnsTrial, type FoundInstance, gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';
import { queryFailoverText } from './named-query.js';

const DIALLED_COUNT_MAX = 16;
const OWN_HOSTS: readonly string[] = ['127.0.0.1', '::1', 'localhost'];

export interface Lookup {
  /** The DNS name that the caller has given, if any. The service then works only if it resolves. */
  readonly dnsName: string | undefined;
  /** Whether to connect to the addresses that the lookup gives. */
  readonly isDialling: boolean;
  /** Whether only other datacenters have the service. */
  readonly isElsewhere: boolean;
  /** Whether the service has only proxies, so that its plain name is meant to have no answer. */
  readonly isOnlyInMesh: boolean;
  /** The servers' note about a port or address that no check has probed. */
  readonly otherPort: string | undefined;
}

/**
 * Looks a working service or node up as a caller on this machine would. It asks with the token of
 * DNS and with the caller's, and shows only what the latter finds.
 */
export async function followLookup(inquiry: Inquiry, lookup: Lookup): Promise<Evidence> {
  const { context, name, datacenter } = inquiry;
  const { config } = context;
  const place = datacenter === config.datacenter ? '' : `${datacenter}.`;
  const host = lookup.dnsName ?? `${name}.service.${place}${config.domain.replace(/\.$/, '')}`;
  // Nobody calls the services by which servers show their own state.
  if (lookup.dnsName === undefined && AGENT_SERVICES.includes(name)) return {};
  let isDone = false;
  const evidence = await gather(inquiry, `the lookup of ${host}`, async () => {
    const found = await evidenceOf(inquiry, host, lookup);
    isDone = true;
    return found;
  });
  return isDone ? evidence : { ...evidence, revise: qualified('as far as the catalogue knows') };
}

async function evidenceOf(inquiry: Inquiry, host: string, lookup: Lookup): Promise<Evidence> {
  const { dnsName, isDialling, isElsewhere, isOnlyInMesh, otherPort } = lookup;
  const { context, name } = inquiry;
  const { config, local } = context;
  const hasDns = local.dns.isOn;
  const problem = dnsName === undefined ? dnsNameProblem(name) : undefined;
  if (problem !== undefined) {
    const unchecked = ['whether the instances accept connections'];
    if (!hasDns) return { unchecked };
    const causes = [lookupCause('no-dns-name', name, problem)];
    return { causes, unchecked, revise: (verdict) => withoutDns(verdict, NO_DNS_NAME) };
  }
  const trials = await lookUpWithBothTokens(inquiry, host);
  const { instances } = trials.seen;
  const dialled = isDialling
    ? await dial(
        inquiry,
        dnsName === undefined ? await proxiesOr(inquiry, host, instances) : instances,
      )
    : undialled(instances, otherPort);
  if ((!hasDns || isOnlyInMesh) && dnsName === undefined) return dialled;
  const cause = hasDns
    ? dnsCause(inquiry, host, trials, isElsewhere)
    : lookupCause('dns-off', config.nodeName, 'ports.dns is turned off');
  if (cause === undefined) return { ...dialled, isResolved: true };
  const failover =
    isElsewhere && cause.cause === 'dns-empty' ? await queryFailoverText(inquiry, host) : [];
  const named = { ...cause, evidence: [...cause.evidence, ...failover] };
  const found = { ...dialled, causes: [named, ...(dialled.causes ?? [])] };
  if (dialled.isBroken === true || (hasDns && trials.served.instances.length > 0)) return found;
  const isDenied = cause.cause === 'dns-denied';
  const reason = isDenied ? deniedDnsText(config.nodeName) : `${host} has no answer.`;
  return isDenied && dnsName === undefined
    ? { ...found, revise: (verdict) => withoutDns(verdict, reason) }
    : { ...found, isBroken: true, revise: (verdict) => withoutWay(verdict, 'DNS', reason) };
}

/** The callers of a service in the mesh connect to its proxies, and its own port may be closed. */
async function proxiesOr(
  { context, token, name }: Inquiry,
  host: string,
  instances: readonly FoundInstance[],
): Promise<readonly FoundInstance[]> {
  const inMesh = `${name}.connect${host.slice(`${name}.service`.length)}`;
  const proxies = (await context.local.dns.lookUp(inMesh, token)).instances;
  return proxies.length > 0 ? proxies : instances;
}

/** Adds to the headline of a working service how little was checked. */
function qualified(words: string): (verdict: Verdict) => Verdict {
  return (verdict) =>
    verdict.status === 'passing' || verdict.status === 'warning'
      ? { ...verdict, state: verdict.state ?? `works, ${words}` }
      : verdict;
}

/** The results of one lookup with the caller's token, and of one with that of DNS. */
interface Trials {
  readonly seen: DnsTrial;
  readonly served: DnsTrial;
}

/** Repeats lookups that disagree, since an instance may have changed between the two. */
async function lookUpWithBothTokens({ context, token }: Inquiry, host: string): Promise<Trials> {
  const { dns } = context.local;
  const look = async (): Promise<Trials> => {
    const [seen, served] = await Promise.all([dns.lookUp(host, token), dns.lookUp(host)]);
    return { seen, served };
  };
  const first = await look();
  return first.served.instances.length < first.seen.instances.length ? await look() : first;
}

function undialled(instances: readonly FoundInstance[], otherPort: string | undefined): Evidence {
  const what =
    'whether the instances accept connections from here; konsul explain -dial tries them';
  const withPort = instances.filter(({ port }) => port > 0);
  if (withPort.length === 0) return {};
  const named = withPort.find(({ host }) => isIP(host) === 0 && !OWN_HOSTS.includes(host));
  const ofName = named && `whether callers can resolve ${named.host}, the address on ${named.node}`;
  const unchecked = [ofName, otherPort, what].filter((one) => one !== undefined);
  return otherPort === undefined
    ? { unchecked }
    : { unchecked, revise: qualified('as far as its checks tell') };
}

function dnsCause(
  inquiry: Inquiry,
  host: string,
  { seen, served }: Trials,
  isElsewhere: boolean,
): SentCause | undefined {
  const { context, name, datacenter } = inquiry;
  const { config, local } = context;
  const [seenCount, servedCount] = [seen.instances.length, served.instances.length];
  if (servedCount < seenCount && config.acl.isEnabled === true) {
    const setting = local.dns.tokenName(datacenter);
    const result = served.failure ?? `it finds ${servedCount} of ${countOf(seenCount, 'instance')}`;
    const evidence = `DNS on ${config.nodeName} uses ${setting}: ${result}`;
    return lookupCause('dns-denied', host, evidence, ...foreignTokenHint(inquiry));
  }
  if (servedCount > 0) return undefined;
  if (seen.failure !== undefined) return lookupCause('dns-failing', host, seen.failure);
  if (isElsewhere)
    return lookupCause('dns-empty', host, `${datacenter} has no instance of it`, ...seen.filters);
  const resolver = `a service-resolver may redirect it or select a subset: konsul config read -kind=service-resolver -name=${name}`;
  return lookupCause('dns-empty', host, ...(seen.filters.length > 0 ? seen.filters : [resolver]));
}

async function dial({ context, name }: Inquiry, all: readonly FoundInstance[]): Promise<Evidence> {
  // The loopback address of another node, as behind a proxy, would lead to this machine.
  const isReachable = ({ node, host, port }: FoundInstance): boolean =>
    port > 0 && port <= 65_535 && (node === context.config.nodeName || !OWN_HOSTS.includes(host));
  const tried = all.filter(isReachable).slice(0, DIALLED_COUNT_MAX);
  const outcomes = await Promise.all(
    tried.map(async (instance) => {
      const failure = await context.local.prober.touch(instance);
      if (failure === undefined) return [];
      const evidence = `${formatEndpoint(instance)}: ${failure.detail}`;
      return [lookupCause('instance-unreachable', `${name} on ${instance.node}`, evidence)];
    }),
  );
  const causes = outcomes.flat();
  const rest = `connections to ${countOf(all.length - tried.length, 'instance')}; -dial tries ${DIALLED_COUNT_MAX} that have a port, and none on another node's loopback`;
  return {
    causes,
    unchecked: tried.length < all.length ? [rest] : [],
    isBroken: all.length > 0 && causes.length === all.length,
  };
}
