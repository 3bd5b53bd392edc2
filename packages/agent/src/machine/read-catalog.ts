import { catalogNodeServices } from '../features/data/catalog/endpoints.js';
import { joinNode } from '../features/data/catalog/messages.js';
import { healthNodeChecks } from '../features/data/health/endpoints.js';
import { RequestError } from '../request/request-error.js';
import type { ReadOptions, Requester } from '../request/requester.js';
import type { LocalState } from './local-state.js';
import type { RemoteCatalog } from './sync-plan.js';

interface CatalogSource {
  readonly state: LocalState;
  readonly requester: Requester;
  readonly agentToken: () => string;
  readonly defaultToken: () => string;
}

/**
 * Reads this machine's entries with the agent's token. A service that this token does not show is
 * read with its own, if a blind write would do harm: after a start it would replace the last results
 * by "critical", and it would undo tags that others may set.
 */
export async function readCatalog(
  source: CatalogSource,
  options: ReadOptions,
): Promise<RemoteCatalog> {
  const { state, agentToken, defaultToken } = source;
  let { node, services, checks } = await readAs(source, { token: agentToken(), ...options });
  const seen = new Set(services.map(({ id }) => id));
  const idsByToken = new Map<string, Set<string>>();
  for (const [id, record] of state.services) {
    const token = record.token || defaultToken();
    if (seen.has(id) || token === agentToken()) continue;
    const isNeeded =
      record.service.enableTagOverride ||
      (!state.isCompared && state.checkIdsOf(id).some((checkId) => state.lacksResult(checkId)));
    if (isNeeded) idsByToken.set(token, (idsByToken.get(token) ?? new Set<string>()).add(id));
  }
  for (const [token, ids] of idsByToken) {
    const more = await readAs(source, { token, ...options });
    services = services.concat(more.services.filter(({ id }) => ids.has(id)));
    checks = checks.concat(more.checks.filter(({ serviceId }) => ids.has(serviceId)));
  }
  return { node, services, checks };
}

/** A token that has ended sees nothing, like one without rights. Other tokens may still write. */
async function readAs(
  { state, requester }: CatalogSource,
  options: ReadOptions,
): Promise<RemoteCatalog> {
  const request = { name: state.node.node };
  try {
    const [found, checks] = await Promise.all([
      requester.read(catalogNodeServices, request, options),
      requester.read(healthNodeChecks, request, options),
    ]);
    const { node, services = [] } = joinNode(found.value) ?? {};
    return { node, services, checks: checks.value };
  } catch (error) {
    if (!(error instanceof RequestError) || error.code !== 'DENIED') throw error;
    return { node: undefined, services: [], checks: [] };
  }
}
