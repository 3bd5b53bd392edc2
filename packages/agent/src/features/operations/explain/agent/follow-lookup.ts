import { formatEndpoint } from '@konsul/runtime';
import { AGENT_SERVICES } from '../../../../config/agent-services.js';
import { dnsNameProblem } from '../../../../config/dns-name.js';
import type { Evidence } from '../explanation.js';
import type { SentCause } from '../messages.js';
import { countOf } from '../verdict.js';
import { type DnsTrial, type FoundInstance, gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

const DIALLED_COUNT_MAX = 16;

export interface Lookup {
  /** The DNS name that the caller has given, if any. The service then works only if it resolves. */
  readonly dnsName: string | undefined;
  /** Whether to connect to the addresses that the lookup gives. */
  readonly isDialling: boolean;
}

/**
 * Looks a working service up as a caller on this machine would. It asks with the token of DNS and
 * with the caller's, and shows only what the latter finds.
 */
export function followLookup(inquiry: Inquiry, { dnsName, isDialling }: Lookup): Promise<Evidence> {
  const { context, name, datacenter, token } = inquiry;
  const { config, local } = context;
  const place = datacenter === config.datacenter ? '' : `${datacenter}.`;
  const host = dnsName ?? `${name}.service.${place}${config.domain.replace(/\.$/, '')}`;
  const hasDns = local.dns.isOn;
  // Nobody calls the services by which servers show their own state.
  if (dnsName === undefined && AGENT_SERVICES.includes(name)) return Promise.resolve({});
  return gather(inquiry, `the lookup of ${host}`, async () => {
    const problem = dnsName === undefined ? dnsNameProblem(name) : undefined;
    if (problem !== undefined) {
      const causes = hasDns ? [lookupCause('no-dns-name', name, problem)] : [];
      return { causes, unchecked: ['whether the instances accept connections'] };
    }
    const [seen, served] = await Promise.all([
      local.dns.lookUp(host, token),
      local.dns.lookUp(host),
    ]);
    const dialled = isDialling
      ? await dial(inquiry, seen.instances)
      : {
          unchecked: [
            'whether the instances accept connections from here; konsul explain -dial tries them',
          ],
        };
    if (!hasDns && dnsName === undefined) return dialled;
    const cause = hasDns
      ? dnsCause(inquiry, host, { seen, served })
      : lookupCause('dns-off', config.nodeName, 'ports.dns is turned off');
    if (cause === undefined) return dialled;
    const isUnanswered = dnsName !== undefined && (!hasDns || served.instances.length === 0);
    return {
      ...dialled,
      causes: [cause, ...(dialled.causes ?? [])],
      isBroken: isUnanswered || dialled.isBroken === true,
    };
  });
}

function dnsCause(
  { context: { config, local }, name }: Inquiry,
  host: string,
  { seen, served }: { readonly seen: DnsTrial; readonly served: DnsTrial },
): SentCause | undefined {
  const [seenCount, servedCount] = [seen.instances.length, served.instances.length];
  if (servedCount < seenCount && config.acl.isEnabled === true) {
    const setting = local.dns.tokenName();
    const result = served.failure ?? `it finds ${servedCount} of ${countOf(seenCount, 'instance')}`;
    return lookupCause('dns-denied', host, `DNS on ${config.nodeName} uses ${setting}: ${result}`);
  }
  if (servedCount > 0) return undefined;
  if (seen.failure !== undefined) return lookupCause('dns-failing', host, seen.failure);
  const resolver = `a service-resolver may redirect it or select a subset: konsul config read -kind=service-resolver -name=${name}`;
  return lookupCause('dns-empty', host, ...(seen.filters.length > 0 ? seen.filters : [resolver]));
}

async function dial({ context, name }: Inquiry, all: readonly FoundInstance[]): Promise<Evidence> {
  const tried = all.filter(({ port }) => port > 0 && port <= 65_535).slice(0, DIALLED_COUNT_MAX);
  const outcomes = await Promise.all(
    tried.map(async (instance) => {
      const failure = await context.local.prober.touch(instance);
      if (failure === undefined) return [];
      const evidence = `${formatEndpoint(instance)}: ${failure.detail}`;
      return [lookupCause('instance-unreachable', `${name} on ${instance.node}`, evidence)];
    }),
  );
  const causes = outcomes.flat();
  const rest = `connections to ${countOf(all.length - tried.length, 'instance')}; -dial tries ${DIALLED_COUNT_MAX} that have a port`;
  return {
    causes,
    unchecked: tried.length < all.length ? [rest] : [],
    isBroken: all.length > 0 && causes.length === all.length,
  };
}
