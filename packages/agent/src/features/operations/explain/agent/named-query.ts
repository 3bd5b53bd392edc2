import { hasReason } from '../../../../request/request-error.js';
import { queryExecute, queryExplain } from '../../../data/queries/endpoints.js';
import type { ResolveRequest } from '../../../data/queries/messages.js';
import { explanationOf } from '../explanation.js';
import type { Explanation } from '../messages.js';
import { countOf } from '../verdict.js';
import { gather, type Inquiry } from './inquiry.js';

const QUERY_NAME = /^(.+)\.query\./i;

/** The prepared query that a DNS name asks for. */
export function queryIn(dnsName: string | undefined, segment: string): ResolveRequest | undefined {
  const idOrName = QUERY_NAME.exec(dnsName ?? '')?.[1];
  return idOrName === undefined ? undefined : { idOrName, segment };
}

/**
 * The DNS name of the prepared query that has the inquiry's name, if the caller may read one.
 * A template without a name matches every misspelt name, so it counts only if it takes its service
 * from a part of the name.
 */
export async function dnsNameOfQuery(inquiry: Inquiry): Promise<string | undefined> {
  const { context, name, datacenter } = inquiry;
  const { config, requester } = context;
  let isQuery = false;
  await gather(inquiry, 'the prepared queries', async (options) => {
    const request = { idOrName: name, segment: config.segment };
    const { query } = (await requester.read(queryExplain, request, options)).value;
    if (query === undefined) return {};
    const [whole, part] = [name.toLowerCase(), query.service.service.toLowerCase()];
    isQuery = query.name !== '' || (part !== '' && part !== whole && whole.includes(part));
    return {};
  });
  const place = datacenter === config.datacenter ? '' : `${datacenter}.`;
  return isQuery ? `${name}.query.${place}${config.domain}` : undefined;
}

/**
 * Explains the DNS name of a prepared query that does not run because of its own token. Returns
 * undefined for every other name. The servers must have accepted the caller's token.
 */
export async function explainRefusedQuery(
  inquiry: Inquiry,
  dnsName: string,
): Promise<Explanation | undefined> {
  const { config, requester } = inquiry.context;
  const idOrName = QUERY_NAME.exec(dnsName)?.[1];
  if (idOrName === undefined) return undefined;
  const evidence: string[] = [];
  await gather(inquiry, 'the prepared query', async (options) => {
    const asked = { idOrName, segment: config.segment };
    const { query } = (await requester.read(queryExplain, asked, options)).value;
    if (query === undefined || query.token === '') return {};
    const from = { node: config.nodeName, datacenter: config.datacenter, clientAddress: '' };
    const how = { near: '', limit: 1, isOfMesh: false, consistency: 'default', maxStaleMs: 0 };
    await requester.serve(queryExecute, { ...asked, ...from, ...how }, options).catch((error) => {
      if (!hasReason(error, 'UNKNOWN_TOKEN')) throw error;
      evidence.push(`the servers do not know the token of the query ${query.id}`);
    });
    return {};
  });
  if (evidence.length === 0) return undefined;
  const causes = [{ cause: 'query-token-unknown', subject: idOrName, evidence }] as const;
  return explanationOf(idOrName, ['service'], [{ isWorking: false, causes }]);
}

/**
 * Says where the prepared query of a DNS name fails over to. Empty for every other name, and if the
 * caller may not read the query.
 */
export async function queryFailoverText(
  inquiry: Inquiry,
  dnsName: string,
): Promise<readonly string[]> {
  const { config, requester } = inquiry.context;
  const idOrName = QUERY_NAME.exec(dnsName)?.[1];
  if (idOrName === undefined) return [];
  const texts: string[] = [];
  await gather(inquiry, 'the prepared query', async (options) => {
    const asked = { idOrName, segment: config.segment };
    const { query } = (await requester.read(queryExplain, asked, options)).value;
    if (query === undefined) return {};
    const { nearestCount, datacenters, targets } = query.service.failover;
    const nearest = nearestCount > 0 ? [`the nearest ${countOf(nearestCount, 'datacenter')}`] : [];
    const places = [...nearest, ...datacenters, ...targets].join(', ');
    texts.push(places === '' ? 'it has no Failover' : `its Failover leads only to ${places}`);
    return {};
  });
  return texts;
}
