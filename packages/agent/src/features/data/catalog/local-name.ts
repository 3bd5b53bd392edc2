import type { Requester } from '../../../request/requester.js';
import { catalogDatacenters } from './endpoints.js';

/** The name that stands for the agent's own datacenter, unless a datacenter has this name. */
export const LOCAL_NAME = 'local';

/** The datacenter that a caller means by a name. Only {@link LOCAL_NAME} costs a call to a server. */
export async function meantDatacenter(
  name: string,
  own: string,
  requester: Requester,
): Promise<string> {
  if (name !== LOCAL_NAME || name === own) return name;
  return (await requester.serve(catalogDatacenters, {})).includes(name) ? name : own;
}
