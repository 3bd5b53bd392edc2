import { forgoRest } from '../../../request/long-answer.js';
import type { Requester, RequestOptions } from '../../../request/requester.js';
import { catalogDatacenters } from '../../data/catalog/endpoints.js';
import { healthServiceNodes } from '../../data/health/endpoints.js';
import { configGet } from './endpoints.js';
import { ownDestinationsOf } from './routing-problem.js';
import type { EntryDefinition } from './table.js';

const TRIED_COUNT_MAX = 10;

/**
 * Tells the writer of a resolver, splitter or router about the destinations of which this datacenter
 * knows nothing. The write is valid, since they may be registered later, but more often the name is
 * misspelt.
 */
export async function missingServiceNotice(
  entry: EntryDefinition,
  requester: Requester,
  options: RequestOptions,
): Promise<string | undefined> {
  const names = ownDestinationsOf(entry)
    .filter(({ service, Datacenter }) => service !== entry.name && !Datacenter)
    .map(({ service }) => service);
  const tried = [...new Set(names)].slice(0, TRIED_COUNT_MAX);
  const followsSplitter = entry.kind !== 'service-resolver';
  // The entry is written already, so a failed read must not fail the request.
  const outcomes = await Promise.all(
    tried.map((service) =>
      isMissing(service, followsSplitter, requester, options).catch(() => false),
    ),
  );
  const missing = tried.filter((_, at) => outcomes[at]).map(quoted);
  if (missing.length === 0) return undefined;
  return `this datacenter has no instance of ${missing.join(' or ')}, so callers that are sent there get no address`;
}

/** Likewise for the datacenters that an entry names. */
export async function missingDatacenterNotice(
  entry: EntryDefinition,
  requester: Requester,
  options: RequestOptions,
): Promise<string | undefined> {
  const named = ownDestinationsOf(entry).flatMap((destination) =>
    [destination.Datacenter, (destination as { Datacenters?: unknown }).Datacenters]
      .flat()
      .filter((name): name is string => typeof name === 'string' && name !== ''),
  );
  if (named.length === 0) return undefined;
  const known = await requester.serve(catalogDatacenters, {}, options).catch(() => undefined);
  const missing = [...new Set(named)].filter(
    (name) => known?.includes(name.toLowerCase()) === false,
  );
  if (missing.length === 0) return undefined;
  return `no datacenter ${missing.slice(0, TRIED_COUNT_MAX).map(quoted).join(' or ')} is known here`;
}

/** The notice is sent as a header, which takes only ASCII. */
function quoted(name: string): string {
  return `"${name.slice(0, 100).replace(/[^ -~]/g, '?')}"`;
}

async function isMissing(
  service: string,
  followsSplitter: boolean,
  requester: Requester,
  options: RequestOptions,
): Promise<boolean> {
  const query = { service, tags: [], passingOnly: false, nodeMeta: {}, near: '' };
  const instances = await requester.read(healthServiceNodes, query, { ...options, inParts: true });
  await forgoRest(instances);
  if (instances.value.length > 0 || instances.rest || instances.isTrimmed) return false;
  const contentOf = async (kind: string): Promise<EntryDefinition['content'] | undefined> =>
    (await requester.read(configGet, { kind, name: service }, options)).value[0]?.content;
  // A name needs no instances if its own entries send callers on. A resolver leads to no splitter.
  if (followsSplitter && (await contentOf('service-splitter')) !== undefined) return false;
  const resolver = await contentOf('service-resolver');
  return resolver?.['Redirect'] === undefined && resolver?.['Failover'] === undefined;
}
