import { queryExplain } from '../../../data/queries/endpoints.js';
import { gather, type Inquiry } from './inquiry.js';

/**
 * The DNS name of the prepared query that has the inquiry's name, if the caller may read one.
 * Templates do not count, since one of them can match every misspelt name.
 */
export async function dnsNameOfQuery(inquiry: Inquiry): Promise<string | undefined> {
  const { context, name, datacenter } = inquiry;
  const { config, requester } = context;
  let isQuery = false;
  await gather(inquiry, 'the prepared queries', async (options) => {
    const request = { idOrName: name, segment: config.segment };
    const { query } = (await requester.read(queryExplain, request, options)).value;
    isQuery = query?.name.toLowerCase() === name.toLowerCase();
    return {};
  });
  const place = datacenter === config.datacenter ? '' : `${datacenter}.`;
  return isQuery ? `${name}.query.${place}${config.domain}` : undefined;
}
