import type { Asker, ServerParts } from '../../../cluster/server-half.js';
import { tableKey } from '../../../store/byte-string.js';
import { summaryServices } from '../../summary/endpoints.js';
import { summaryServer } from '../../summary/server/summary-server.js';
import type { Verdict } from '../explain-datacenter.js';

/**
 * Names the other datacenters that have a service, according to their service summaries. Returns
 * undefined if the caller may learn of none, or may not read the service.
 */
export async function serviceElsewhere(
  { use, gateway }: ServerParts,
  name: string,
  { token, neighbour }: Asker,
): Promise<Verdict | undefined> {
  const places = use(summaryServer).datacentersWith(name, neighbour);
  if (places.length === 0) return undefined;
  // This list has only the services that the token may read.
  const readable = await gateway().serve(summaryServices, {}, { token });
  const key = tableKey(name);
  if (!readable.some(({ service }) => tableKey(service) === key)) return undefined;
  const evidence = places.map(({ datacenter, passing, warning }) => {
    const health = `healthy instances in ${datacenter}: ${passing + warning}`;
    return `${health}; "konsul explain -datacenter=${datacenter} ${name}" tells more`;
  });
  return {
    isWorking: places.some(({ passing, warning }) => passing + warning > 0),
    causes: [{ cause: 'service-elsewhere', subject: name, evidence }],
  };
}
