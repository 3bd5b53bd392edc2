// Whether rights could hide an item of the catalogue from a request; see `ReadEndpoint.mayHide`.

import type { AclPermissions } from '../../../request/access-rule.js';

const NODE_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** `ReadEndpoint.showsAll` for any list of nodes, instances or checks. */
export function readsWholeCatalog(_request: unknown, may: AclPermissions): boolean {
  return readsAll('node', may) && readsAll('service', may);
}

export function mayHideNodes(may: AclPermissions): boolean {
  return !readsAll('node', may);
}

/** For the instances and checks of all services. */
export function mayHideInstances(may: AclPermissions): boolean {
  return !readsAll('node', may) || !readsAll('service', may);
}

export function mayHideInstancesOf(service: string, may: AclPermissions): boolean {
  return !readsAll('node', may) || !readsName('service', service, may);
}

export function mayHideInstancesOn(node: string, may: AclPermissions): boolean {
  // Rights go by names, so they do not tell whether the node with an id is hidden.
  const readsNode = NODE_ID.test(node) ? readsAll('node', may) : readsName('node', node, may);
  return !readsNode || !readsAll('service', may);
}

function readsAll(resource: 'node' | 'service', may: AclPermissions): boolean {
  return may({ resource, name: '', access: 'read', isPrefix: true });
}

/** Lookups ignore the letter case, and rights do not. */
function readsName(resource: 'node' | 'service', asked: string, may: AclPermissions): boolean {
  return [asked, asked.toLowerCase()].some((name) => may({ resource, name, access: 'read' }));
}
