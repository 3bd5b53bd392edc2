import type { ServerParts } from '../../../../cluster/server-module.js';
import { shortDuration } from '../../../../config/schema/short-duration.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import type { CoveredDatacenter } from '../../../data/catalog/lookup-messages.js';
import { summaryPlaces } from '../../../data/summary/endpoints.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import type { Diagnosis } from '../explain-datacenter.js';

/** The most lost datacenters that are probed for one service. */
const PROBED_COUNT_MAX = 3;

/**
 * Names the other datacenters that have a service, according to their service summaries, and
 * explains those that had it and have stopped answering. Returns undefined if the caller may learn
 * of none, or may not read the service.
 */
export async function serviceElsewhere(
  server: ServerParts,
  name: string,
  asker: RequestCaller,
  probe: (datacenter: string) => Promise<Diagnosis>,
): Promise<Diagnosis | undefined> {
  const places = await placesOf(server, name, asker);
  if (places.length === 0) return undefined;
  const heard = places.filter(({ linkType }) => linkType !== 'lost');
  const lost = places.filter(({ linkType }) => linkType === 'lost');
  const probed = await Promise.all(
    lost.slice(0, PROBED_COUNT_MAX).map(({ datacenter }) => probe(datacenter)),
  );
  return {
    isWorking: heard.some(({ passing, warning }) => passing + warning > 0),
    checked: ['the numbers of healthy instances that other datacenters report'],
    causes: [
      ...probed.flatMap(({ causes }) => causes),
      ...lost.map((place) => lostCause(name, place)),
      ...heard.map((place) => heardCause(name, place)),
    ],
  };
}

/** The other datacenters with a service, as far as the caller may learn of them. */
export async function placesOf(
  { use, requester }: ServerParts,
  name: string,
  { token, neighbour, may }: RequestCaller,
): Promise<readonly CoveredDatacenter[]> {
  if (may.withheld?.refusalOf({ resource: 'service', name, access: 'read' })) return [];
  // The endpoint checks the token. It takes this server for the caller, so it hides no datacenter.
  const readable = await requester().serve(summaryPlaces, { service: name }, { token });
  return readable.filter((one) => use(reachServer).mayLearn(neighbour, one.datacenter));
}

function heardCause(name: string, { datacenter, passing, warning }: CoveredDatacenter): Cause {
  const health = `healthy instances in ${datacenter}: ${passing + warning}`;
  const evidence = [`${health}; "konsul explain -datacenter=${datacenter} ${name}" tells more`];
  return { cause: 'service-elsewhere', subject: name, evidence };
}

function lostCause(name: string, place: CoveredDatacenter): Cause {
  const { datacenter, ageMs, passing, warning } = place;
  const health = `healthy instances at that time: ${passing + warning}`;
  const seen = `${lastAnswerText(datacenter, ageMs)}; ${health}`;
  // Only the names of its services outlast a restart.
  const evidence = [ageMs > 0 ? seen : `${datacenter} had it when it last answered`];
  return { cause: 'service-cut-off', subject: name, evidence };
}

/** Says when a datacenter last sent its service summary. */
export function lastAnswerText(datacenter: string, silenceMs: number): string {
  return `${datacenter} last answered ${shortDuration(1000 * Math.round(silenceMs / 1000))} ago`;
}
