import type { AclDemand } from '../../../request/access-rule.js';
import type { Codec } from '../../../store/codec.js';
import type { State } from '../../../store/state.js';
import {
  catalogDeregister,
  catalogRegister,
  catalogServiceNodes,
} from '../../data/catalog/endpoints.js';
import { summaryInstances } from '../../data/catalog/lookup-endpoints.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import { catalogConnectNodes, healthConnectNodes } from '../../data/catalog/mesh-endpoints.js';
import type { ServiceDefinition } from '../../data/catalog/model.js';
import { deregistrationDemands } from '../../data/catalog/write-rights.js';
import { healthServiceChecks, healthServiceNodes } from '../../data/health/endpoints.js';
import { kvApply, kvGet, kvKeys, kvList } from '../../data/kv/endpoints.js';
import { queryExecute, queryInstances } from '../../data/queries/endpoints.js';
import { resolveQuery } from '../../data/queries/resolve.js';
import { sessionApply } from '../../data/sessions/endpoints.js';
import { summaryPlaces } from '../../data/summary/endpoints.js';
import { txnApply, txnRead } from '../../data/transactions/endpoints.js';
import type { TxnRequest } from '../../data/transactions/messages.js';
import type { RoutedRequest } from '../../residency.js';
import { uiInstances } from '../ui/endpoints.js';
import { uiService } from '../ui/service-detail.js';

type Naming = (request: never, state: State) => readonly AclDemand[];

function names<Request>(
  endpoint: { readonly name: string; readonly request: Codec<Request> },
  subjects: (request: Request, state: State) => readonly AclDemand[],
): readonly [string, Naming] {
  return [endpoint.name, subjects];
}

function subject(resource: 'key' | 'service', name: string | undefined): readonly AclDemand[] {
  return name === undefined ? [] : [{ resource, name, access: 'read' }];
}

function ofService({ service }: { readonly service: string }): readonly AclDemand[] {
  return subject('service', service);
}

function ofInstance(instance: ServiceDefinition | undefined): readonly AclDemand[] {
  if (instance === undefined) return [];
  return [...ofService(instance), ...subject('service', connectNameOf(instance))];
}

/** An access rule names a session by its node. A region needs the id, to find the held keys. */
function ofEndedSession(id: string | undefined): readonly AclDemand[] {
  return id === undefined ? [] : [{ resource: 'session', name: id, access: 'write' }];
}

function ofTransaction({ operations }: TxnRequest): readonly AclDemand[] {
  return operations.flatMap(({ kv, service, sessionId }) => [
    ...ofEndedSession(sessionId),
    ...subject('key', kv?.key),
    ...ofInstance(service),
  ]);
}

const NAMINGS: ReadonlyMap<string, Naming> = new Map([
  names(kvGet, ({ key }) => subject('key', key)),
  names(kvList, ({ prefix }) => subject('key', prefix)),
  names(kvKeys, ({ prefix }) => subject('key', prefix)),
  names(kvApply, (one) => subject('key', one.type === 'kv-delete-tree' ? one.prefix : one.key)),
  names(txnRead, ofTransaction),
  names(txnApply, ofTransaction),
  names(catalogRegister, ({ service }) => ofInstance(service)),
  // The right on the node would otherwise be enough.
  names(catalogDeregister, (request, state) =>
    deregistrationDemands(state, request).filter(({ resource }) => resource === 'service'),
  ),
  names(sessionApply, (one) =>
    one.type === 'session-create' ? [] : one.ids.flatMap(ofEndedSession),
  ),
  names(catalogServiceNodes, ofService),
  names(catalogConnectNodes, ofService),
  names(healthServiceNodes, ofService),
  names(healthConnectNodes, ofService),
  names(healthServiceChecks, ({ name }) => subject('service', name)),
  names(summaryInstances, ofService),
  names(summaryPlaces, ofService),
  names(queryInstances, ({ service }) => ofService(service)),
  names(queryExecute, (request, state) =>
    subject('service', resolveQuery(state, request).query?.service.service),
  ),
  names(uiInstances, ({ name }) => subject('service', name)),
  names(uiService, ({ name }) => subject('service', name)),
]);

/**
 * The keys and services that a request asks for by name. Such a request is refused at the border of
 * their region, in both directions. An answer to any other request is only filtered.
 */
export function subjectsOf(asked: RoutedRequest, state: State): readonly AclDemand[] {
  return NAMINGS.get(asked.endpoint.name)?.(asked.request as never, state) ?? [];
}
