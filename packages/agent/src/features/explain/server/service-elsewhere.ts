import type { Asker, ServerParts } from '../../../cluster/server-half.js';
import { shortDuration } from '../../../config/schema/values.js';
import { reachServer } from '../../reach/server/reach-server.js';
import { summaryPlaces } from '../../summary/endpoints.js';
import type { CoveredDatacenter } from '../../summary/lookup-messages.js';
import type { Cause } from '../causes.js';
import type { Verdict } from '../explain-datacenter.js';
import type { ServiceVerdict } from '../explain-service.js';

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
  asker: Asker,
  probe: (datacenter: string) => Promise<Verdict>,
): Promise<Verdict | undefined> {
  const places = await placesOf(server, name, asker);
  if (places.length === 0) return undefined;
  const heard = places.filter(({ way }) => way !== 'lost');
  const lost = places.filter(({ way }) => way === 'lost');
  const probed = await Promise.all(
    lost.slice(0, PROBED_COUNT_MAX).map(({ datacenter }) => probe(datacenter)),
  );
  return {
    isWorking: heard.some(({ passing, warning }) => passing + warning > 0),
    causes: [
      ...probed.flatMap(({ causes }) => causes),
      ...lost.map((place) => lostCause(name, place)),
      ...heard.map((place) => heardCause(name, place)),
    ],
  };
}

/**
 * Adds the effect of a service's `failover` block to the verdict on its local instances: the
 * datacenter that has taken over, and those that could not.
 */
export async function withFailover(
  server: ServerParts,
  name: string,
  asker: Asker,
  { failover, isAllCritical, ...verdict }: ServiceVerdict,
): Promise<Verdict> {
  const { mayLearn } = server.use(reachServer);
  const targets = failover
    .map(({ datacenter }) => datacenter.toLowerCase())
    .filter(
      (target) => target !== server.context.config.datacenter && mayLearn(asker.neighbour, target),
    );
  if (targets.length === 0) return verdict;
  const places = await placesOf(server, name, asker);
  const usable = places.filter(
    ({ way, passing, warning }) => way !== 'lost' && passing + warning > 0,
  );
  const isUsable = (target: string): boolean =>
    usable.some(({ datacenter }) => datacenter === target);
  const causes = targets
    .filter((target) => !isUsable(target))
    .map((target): Cause => {
      const evidence = [`${target} reports no healthy instance that this token may read`];
      return { cause: 'failover-unusable', subject: name, evidence };
    });
  const taker = isAllCritical ? targets.find(isUsable) : undefined;
  if (taker !== undefined) {
    causes.push({ cause: 'failed-over', subject: name, evidence: [`${taker} has taken over`] });
  }
  return {
    isWorking: verdict.isWorking || taker !== undefined,
    causes: [...verdict.causes, ...causes],
  };
}

async function placesOf(
  { use, gateway }: ServerParts,
  name: string,
  { token, neighbour }: Asker,
): Promise<readonly CoveredDatacenter[]> {
  // The endpoint checks the token. It takes this server for the caller, so it hides no datacenter.
  const readable = await gateway().serve(summaryPlaces, { service: name }, { token });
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
  const evidence = [`${lastAnswerText(datacenter, ageMs)}; ${health}`];
  return { cause: 'service-cut-off', subject: name, evidence };
}

/** Says when a datacenter last sent its service summary. */
export function lastAnswerText(datacenter: string, silenceMs: number): string {
  return `${datacenter} last answered ${shortDuration(1000 * Math.round(silenceMs / 1000))} ago`;
}
