import type { AclDemand } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { hiddenServiceHook, type NodePart } from './hooks.js';
import { CONNECT_PROXY, connectNameOf } from './mesh.js';
import type {
  CatalogNode,
  Deregistration,
  HealthCheck,
  Registration,
  ServiceDefinition,
} from './model.js';
import { partOf } from './register.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

type NodeIdentity = Pick<Registration['node'], 'node' | 'id'>;
type Check = Pick<HealthCheck, 'checkId' | 'serviceId'>;

/** The right to write each of the named nodes or services. */
function write(resource: 'node' | 'service', names: readonly (string | undefined)[]): AclDemand[] {
  return names
    .filter((name, at): name is string => name !== undefined && names.indexOf(name) === at)
    .map((name) => ({ resource, name, access: 'write' }));
}

/** The right to write the instances of the named services on one node. */
function writeOn(onNode: string, names: readonly (string | undefined)[]): AclDemand[] {
  return write('service', names).map((demand) => ({ onNode, ...demand }));
}

/**
 * The rights needed to write a node. The caller needs the write right on three names: the new name,
 * that name as the catalogue spells it, and the current name of the node with the same id, which
 * the write replaces.
 */
export function nodeWriteDemands(state: State, { node, id }: NodeIdentity): readonly AclDemand[] {
  const nodes = treeOf(state, nodeTable);
  const identified = id === '' ? undefined : treeOf(state, nodeTable, 'id').get(tableKey(id));
  const names = [node, nodes.get(tableKey(node))?.node, identified?.node];
  return write('node', node === '' ? names.slice(1) : names);
}

/**
 * The rights needed to write a service. The caller needs the write right on the service's name, on
 * any existing service with the same id, and, for a proxy, on the service behind the proxy.
 */
export function serviceWriteDemands(
  state: State,
  node: string,
  service: ServiceDefinition,
): readonly AclDemand[] {
  const id = service.id || service.service;
  const known = serviceNameOfPart(state, node, { type: 'service', id });
  const names = [service.service, known, connectNameOf(service)];
  // A gateway carries the traffic of other services, whatever its own name is.
  const isGateway = service.kind !== '' && service.kind !== CONNECT_PROXY;
  return isGateway ? write('service', names) : writeOn(node, names);
}

/**
 * The rights needed to write a check: the write right on its service, or on the node for a check
 * without a service. The caller needs the same right for any existing check with the same id,
 * because replacing that check changes the health of its service.
 */
export function checkWriteDemands(
  state: State,
  node: string,
  { checkId, serviceId }: Check,
  registered?: ServiceDefinition,
): readonly AclDemand[] {
  const serviceNameOf = (id: string): string | undefined =>
    registered !== undefined && id === (registered.id || registered.service)
      ? registered.service
      : treeOf(state, serviceTable).get(tableKey(node, id))?.service;
  const known = treeOf(state, checkTable).get(tableKey(node, checkId));
  const wanted = serviceId === '' ? undefined : serviceNameOf(serviceId);
  const isOfNode = wanted === undefined || known?.serviceName === '';
  return [
    ...(isOfNode ? nodeWriteDemands(state, { node, id: '' }) : []),
    ...writeOn(node, [wanted, known?.serviceName || undefined]),
  ];
}

/** Whether a registration only repeats the stored data of a node. The id may be missing. */
function isRepeated(node: Registration['node'], known: CatalogNode): boolean {
  const { createIndex, modifyIndex } = known;
  const id = node.id || known.id;
  return isSame(
    Object.assign({}, known, node, { node: known.node, id, createIndex, modifyIndex }),
    known,
  );
}

/**
 * The rights on everything that a registration changes. A registration that only repeats the stored
 * data of the node needs no right on the node.
 */
export function registrationDemands(
  state: State,
  { node, service, checks, skipNodeUpdate }: Registration,
): readonly AclDemand[] {
  const known = treeOf(state, nodeTable).get(tableKey(node.node));
  const isNodeKept = known !== undefined && (skipNodeUpdate || isRepeated(node, known));
  return [
    ...(isNodeKept ? [] : nodeWriteDemands(state, node)),
    ...(service === undefined ? [] : serviceWriteDemands(state, node.node, service)),
    ...checks.flatMap((check) => checkWriteDemands(state, node.node, check, service)),
  ];
}

/**
 * The rights that allow a deregistration; any one of them is enough. The write right on a node
 * covers everything on that node.
 */
export function deregistrationDemands(state: State, request: Deregistration): readonly AclDemand[] {
  const { node } = request;
  const part = partOf(request);
  const name = part && serviceNameOfPart(state, node, part);
  const known = treeOf(state, nodeTable).get(tableKey(node))?.node ?? node;
  return [...writeOn(node, [name || undefined]), ...write('node', [known])];
}

/** The service of an instance or a check. Empty for a check of the node, and undefined for an unknown id. */
function serviceNameOfPart(state: State, node: string, part: NodePart): string | undefined {
  const key = tableKey(node, part.id);
  const listed =
    part.type === 'check'
      ? treeOf(state, checkTable).get(key)?.serviceName
      : treeOf(state, serviceTable).get(key)?.service;
  return listed ?? state.hooks.only(hiddenServiceHook)?.(state, node, part);
}
