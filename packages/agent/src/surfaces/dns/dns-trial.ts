import type { Clock } from '@konsul/runtime';
import type { AgentConfig } from '../../config/agent-config.js';
import { foreignDnsTokenOf } from '../../config/own-tokens.js';
import type {
  DnsTrial,
  ExplainingAgent,
  FoundInstance,
} from '../../features/operations/explain/agent/inquiry.js';
import type { Requester } from '../../request/requester.js';
import type { DnsBackend, DnsInstance, DnsOutcome, ServiceLookup } from './backend.js';
import { createCatalogBackend } from './catalog-backend.js';
import { backendSettings, domainsOf } from './dns-listeners.js';
import { parseDnsName } from './name.js';
import { isUsable } from './resolver.js';

const NOTHING: DnsTrial = { service: '', instances: [], filters: [] };

/** Lets `explain` look names up with the parser, the backend and the settings of the DNS server. */
export function createDnsTrial(
  { config, clock }: { readonly config: AgentConfig; readonly clock: Clock },
  requester: Requester,
): ExplainingAgent['dns'] {
  const lookUp = async (name: string, token?: string): Promise<DnsTrial> => {
    const { lookup } = parseDnsName(`${name}.`, domainsOf(config), true);
    // The caller's token is meant for the datacenter in the name, and not for those of a failover.
    const named = 'datacenter' in lookup ? lookup.datacenter : undefined;
    const tokenFor = (datacenter: string): string | undefined =>
      datacenter === named ? token : undefined;
    const own = token === undefined ? {} : { token: () => token, tokenFor };
    const backend = createCatalogBackend({ requester, clock, ...backendSettings(config), ...own });
    if (lookup.type === 'service') return await tryService(backend, lookup, config);
    if (lookup.type === 'node') {
      const found = await backend.node(lookup);
      if (found.type === 'failed') return notFound(found);
      const nodes = found.type === 'found' ? [found.value] : [];
      const instances = nodes.map(({ node, datacenter, address }) => ({
        node,
        datacenter,
        host: address,
        port: 0,
      }));
      return { service: '', instances, filters: ['the name asks for a node'] };
    }
    if (lookup.type !== 'query') return NOTHING;
    const outcome = await backend.preparedQuery({ ...lookup, clientAddress: '' });
    if (outcome.type !== 'found') return notFound(outcome);
    const { service, instances } = outcome.value;
    const filters = [`the prepared query ${lookup.query} selects none of them`];
    return { service, instances: instances.map(shown), filters };
  };
  const hasTokenOf = (datacenter: string): boolean =>
    datacenter !== config.datacenter && foreignDnsTokenOf(config, datacenter) !== undefined;
  const tokenName = (datacenter: string): string => {
    if (hasTokenOf(datacenter)) return `acl.tokens.dns_by_datacenter.${datacenter}`;
    const name = (['dns', 'default'] as const).find((one) => config.acl.tokens[one]);
    return name === undefined ? 'the anonymous token' : `acl.tokens.${name}`;
  };
  const token = (): string => backendSettings(config).token();
  return { isOn: config.listeners.dns.length > 0, token, tokenName, hasTokenOf, lookUp };
}

async function tryService(
  backend: DnsBackend,
  lookup: ServiceLookup,
  { dns }: AgentConfig,
): Promise<DnsTrial> {
  const { service, tag, port, isConnect } = lookup;
  const outcome = await backend.serviceInstances(lookup);
  if (outcome.type === 'failed') return notFound(outcome);
  const all = outcome.type === 'found' ? outcome.value : [];
  const filters = [
    tag !== undefined && `the name asks for instances with the tag ${tag}`,
    port !== undefined && `the name asks for instances with the port ${port}`,
    isConnect === true && 'the name asks for instances in the service mesh',
    dns.onlyPassing && 'dns_config.only_passing leaves out instances with a warning',
  ].filter((text) => text !== false);
  return { service, instances: all.filter((one) => isUsable(one, dns)).map(shown), filters };
}

function notFound(outcome: DnsOutcome<unknown>): DnsTrial {
  return outcome.type === 'failed' ? { ...NOTHING, failure: outcome.reason } : NOTHING;
}

function shown({ node, address, port, proxyName }: DnsInstance): FoundInstance {
  const host = address || node.address;
  return { node: node.node, datacenter: node.datacenter, host, port, proxyName };
}
