import type * as api from '@konsul/client/api';
import type { ServiceDefinition } from '../../../data/catalog/model.js';
import { defaultDecision } from '../../../mesh/intentions/default-decision.js';
import { intentionCheck } from '../../../mesh/intentions/endpoints.js';
import type { Evidence } from '../explanation.js';
import { gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

const CHECKED_COUNT_MAX = 20;

interface Upstream {
  readonly proxy: ServiceDefinition;
  readonly source: string;
  readonly destination: string;
}

/**
 * Checks the intentions of the asked agent's upstreams from or to a service. A denial alone is no
 * fault, but an upstream shows that the connection is wanted.
 */
export function deniedUpstreams(inquiry: Inquiry): Promise<Evidence> {
  const { local, config, requester } = inquiry.context;
  const isAsked = (name: string): boolean => name.toLowerCase() === inquiry.name.toLowerCase();
  const all = [...local.services.services().values()]
    .flatMap((proxy) => upstreamsOf(proxy, config.datacenter))
    .filter(({ source, destination }) => isAsked(source) || isAsked(destination));
  if (all.length === 0 || inquiry.datacenter !== config.datacenter) return Promise.resolve({});
  return gather(inquiry, "the intentions of this agent's upstreams", async (options) => {
    const may = await local.authorizer.permissionsOf(inquiry.token);
    const mayRead = (name: string): boolean => may({ resource: 'service', name, access: 'read' });
    const visible = all.filter((one) =>
      [one.proxy.service, one.source, one.destination].every(mayRead),
    );
    const outcomes = visible
      .slice(0, CHECKED_COUNT_MAX)
      .map(async ({ proxy, source, destination }) => {
        const question = { source, destination, isAuthorization: false };
        const [intention] = (await requester.read(intentionCheck, question, options)).value;
        if (intention ? intention.action !== 'deny' : defaultDecision(config).isAllowed) return [];
        const evidence = `${intention ? 'an intention' : 'the default policy'} denies ${source} => ${destination}`;
        return [lookupCause('upstream-denied', `${proxy.id} on ${config.nodeName}`, evidence)];
      });
    const rest = `the intentions of ${visible.length - outcomes.length} more upstreams`;
    const causes = (await Promise.all(outcomes)).flat();
    return { causes, unchecked: outcomes.length < visible.length ? [rest] : [] };
  });
}

function upstreamsOf(proxy: ServiceDefinition, datacenter: string): readonly Upstream[] {
  const { destinationServiceName: source = '', settings = '' } = proxy.proxy ?? {};
  const { Upstreams }: { Upstreams?: readonly api.Upstream[] } = JSON.parse(settings || '{}');
  return (Upstreams ?? [])
    .filter(
      (one) =>
        one.DestinationType !== 'prepared_query' && (one.Datacenter || datacenter) === datacenter,
    )
    .map((one) => ({ proxy, source, destination: one.DestinationName ?? '' }));
}
