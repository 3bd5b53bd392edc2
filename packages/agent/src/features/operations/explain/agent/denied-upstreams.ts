import { healthConnectNodes } from '../../../data/catalog/mesh-endpoints.js';
import type { ServiceDefinition } from '../../../data/catalog/model.js';
import { defaultDecision } from '../../../mesh/intentions/default-decision.js';
import { intentionCheck } from '../../../mesh/intentions/endpoints.js';
import type { Evidence } from '../explanation.js';
import { upstreamsOf } from '../references.js';
import { countOf } from '../verdict.js';
import { gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

const CHECKED_COUNT_MAX = 20;

interface Upstream {
  readonly proxy: ServiceDefinition;
  readonly node: string;
  readonly source: string;
  readonly destination: string;
}

/**
 * Checks the intentions of a service's upstreams, and of the asked agent's upstreams that lead to
 * it. A denial alone is no fault, but an upstream shows that the connection is wanted.
 */
export function deniedUpstreams(inquiry: Inquiry): Promise<Evidence> {
  const { context, name, datacenter } = inquiry;
  const { local, config, requester } = context;
  const isAsked = (one: string): boolean => one.toLowerCase() === name.toLowerCase();
  // The default policy of another datacenter is not known here.
  if (datacenter !== config.datacenter) return Promise.resolve({});
  return gather(inquiry, 'the intentions of upstreams', async (options) => {
    const may = await local.authorizer.permissionsOf(inquiry.token);
    const mayRead = (one: string): boolean =>
      may({ resource: 'service', name: one, access: 'read' });
    if (!mayRead(name)) return {};
    const request = { service: name, tags: [], passingOnly: false, nodeMeta: {}, near: '' };
    const listed = (await requester.read(healthConnectNodes, request, options)).value;
    const own = [...local.services.services().values()];
    const all = [
      ...listed.flatMap(({ node, service }) => localUpstreams(service, node.node, datacenter)),
      ...own.flatMap((proxy) => localUpstreams(proxy, config.nodeName, datacenter)),
    ].filter(
      ({ proxy, source, destination }) =>
        (isAsked(source) || isAsked(destination)) &&
        [proxy.service, source, destination].every(mayRead),
    );
    // One proxy stands for all that have the same upstream; this agent's own if it has one.
    const visible = [
      ...new Map(all.map((one) => [`${one.source}/${one.destination}`, one])).values(),
    ];
    const outcomes = visible
      .slice(0, CHECKED_COUNT_MAX)
      .map(async ({ proxy, node, source, destination }) => {
        const question = { source, destination, isAuthorization: false };
        const [intention] = (await requester.read(intentionCheck, question, options)).value;
        if (intention ? intention.action !== 'deny' : defaultDecision(config).isAllowed) return [];
        const evidence = `${intention ? 'an intention' : 'the default policy'} denies ${source} => ${destination}`;
        return [lookupCause('upstream-denied', `${proxy.id} on ${node}`, evidence)];
      });
    const rest = `the intentions of ${visible.length - outcomes.length} more upstreams`;
    const causes = (await Promise.all(outcomes)).flat();
    const checked =
      outcomes.length === 0 ? [] : [`the intentions of ${countOf(outcomes.length, 'upstream')}`];
    return { causes, checked, unchecked: outcomes.length < visible.length ? [rest] : [] };
  });
}

function localUpstreams(
  proxy: ServiceDefinition,
  node: string,
  datacenter: string,
): readonly Upstream[] {
  const source = proxy.proxy?.destinationServiceName ?? '';
  return upstreamsOf(proxy)
    .filter(
      (one) =>
        one.DestinationType !== 'prepared_query' && (one.Datacenter || datacenter) === datacenter,
    )
    .map((one) => ({ proxy, node, source, destination: one.DestinationName ?? '' }));
}
