import { formatEndpoint } from '@konsul/runtime/internal';
import { AGENT_SERVICES } from '../../../../config/agent-services.js';
import { dnsNameProblem } from '../../../../config/dns-name.js';
import type { Evidence } from '../explanation.js';
import type { SentCause } from '../messages.js';
import { withoutDns, withoutWay } from '../service-verdict.js';
import { countOf } from '../verdict.js';
import { type DialMode, dialInstances, undialled } from './dial-instances.js';
import { deniedDnsText, NO_DNS_NAME } from './dns-obstacle.js';
import { foreignTokenHint } from './foreign-lookup.js';
import { type DnsTrial, type FoundInstance, gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';
import { queryFailoverText } from './named-query.js';

const SHOWN_COUNT_MAX = 3;

export interface Lookup {
  /** The DNS name that the caller has given, if any. The service then works only if it resolves. */
  readonly dnsName: string | undefined;
  /** How to connect to the addresses that the lookup gives; undefined: not at all. */
  readonly dial: DialMode | undefined;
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
  const host = lookup.dnsName ?? plainNameOf(inquiry);
  // Nobody calls the services by which servers show their own state.
  if (lookup.dnsName === undefined && AGENT_SERVICES.includes(inquiry.name)) return {};
  return await gather(inquiry, `the lookup of ${host}`, () => evidenceOf(inquiry, host, lookup));
}

function plainNameOf({ context: { config }, name, datacenter }: Inquiry): string {
  const place = datacenter === config.datacenter ? '' : `${datacenter}.`;
  return `${name}.service.${place}${config.domain.replace(/\.$/, '')}`;
}

/** A name with a tag, or that of a query, can fail while the service's other names have answers. */
function failedWay(inquiry: Inquiry, host: string): string {
  const isPlain = host.toLowerCase() === plainNameOf(inquiry).toLowerCase();
  return isPlain ? 'DNS' : `DNS under the name ${host}`;
}

async function evidenceOf(inquiry: Inquiry, host: string, lookup: Lookup): Promise<Evidence> {
  const { dnsName, isElsewhere, isOnlyInMesh } = lookup;
  const { context, name } = inquiry;
  const { config, local } = context;
  const hasDns = local.dns.isOn;
  const problem = dnsName === undefined ? dnsNameProblem(name) : undefined;
  if (problem !== undefined) {
    const unchecked = ['whether the instances accept connections'];
    if (!hasDns || isOnlyInMesh || isElsewhere) return { unchecked };
    const causes = [lookupCause('no-dns-name', name, problem)];
    return { causes, unchecked, revise: (verdict) => withoutDns(verdict, NO_DNS_NAME) };
  }
  const trials = await lookUpWithBothTokens(inquiry, host);
  const dialled = await connectTo(inquiry, host, trials.seen.instances, lookup);
  if ((!hasDns || isOnlyInMesh) && dnsName === undefined) return dialled;
  const cause = hasDns
    ? dnsCause(inquiry, host, trials, isElsewhere)
    : lookupCause('dns-off', config.nodeName, 'ports.dns is turned off');
  if (cause === undefined) return { ...dialled, isResolved: true };
  // The cause `service-elsewhere` already says why the plain name has no answer.
  if (isElsewhere && dnsName === undefined && cause.cause === 'dns-empty') return dialled;
  const failover =
    isElsewhere && cause.cause === 'dns-empty' ? await queryFailoverText(inquiry, host) : [];
  const named = { ...cause, evidence: [...cause.evidence, ...failover] };
  const found = { ...dialled, causes: [named, ...(dialled.causes ?? [])] };
  if (dialled.isBroken === true || (hasDns && trials.served.instances.length > 0)) return found;
  const isDenied = cause.cause === 'dns-denied';
  const reason = isDenied ? deniedDnsText(config.nodeName) : `${host} has no answer.`;
  return isDenied && dnsName === undefined
    ? { ...found, revise: (verdict) => withoutDns(verdict, reason) }
    : {
        ...found,
        isBroken: true,
        revise: (verdict) => withoutWay(verdict, failedWay(inquiry, host), reason),
      };
}

/** Lists the addresses that callers get, and dials them if that is wanted. */
async function connectTo(
  inquiry: Inquiry,
  host: string,
  instances: readonly FoundInstance[],
  { dnsName, dial, otherPort }: Lookup,
): Promise<Evidence> {
  const { context, token, name } = inquiry;
  const checked = [lookupText(host, instances)];
  if (dial === undefined) return { ...undialled(instances, otherPort), checked };
  // The callers of a service in the mesh connect to its proxies, and its own port may be closed.
  const inMesh = `${name}.connect${host.slice(`${name}.service`.length)}`;
  const proxies =
    dnsName === undefined ? (await context.local.dns.lookUp(inMesh, token)).instances : [];
  if (proxies.length > 0) checked.push(lookupText(inMesh, proxies));
  const all = proxies.length > 0 ? proxies : instances;
  const found = await dialInstances(inquiry, all, dial, otherPort);
  return { ...found, checked: [...checked, ...(found.checked ?? [])] };
}

function lookupText(host: string, instances: readonly FoundInstance[]): string {
  const shown = instances
    .slice(0, SHOWN_COUNT_MAX)
    .map((one) => (one.port > 0 ? formatEndpoint(one) : one.host));
  const more =
    instances.length > shown.length ? ` and ${instances.length - shown.length} more` : '';
  return `the lookup of ${host}, which gives you ${shown.join(', ') || 'no address'}${more}; no DNS packet was sent`;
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
