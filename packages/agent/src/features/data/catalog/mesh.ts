import type { ServiceDefinition } from './model.js';

/** The kind of a proxy that serves one service in the mesh. */
export const CONNECT_PROXY = 'connect-proxy';
/**
 * The index key for services that speak the mesh's protocol natively, without a proxy. Their `kind`
 * field is empty.
 */
export const CONNECT_NATIVE = 'connect-native';

/**
 * The name of the service that an instance serves in the mesh, or undefined if the instance is not
 * part of the mesh.
 */
export function connectNameOf({
  service,
  kind,
  proxy,
  isConnectNative,
}: Pick<ServiceDefinition, 'service' | 'kind' | 'proxy' | 'isConnectNative'>): string | undefined {
  if (kind === CONNECT_PROXY) return proxy?.destinationServiceName;
  return isConnectNative === true ? service : undefined;
}

/**
 * Returns the reason why a service's mesh settings are invalid, in the words of Consul's API, or
 * undefined if they are valid.
 */
export function meshProblem(service: ServiceDefinition): string | undefined {
  if (service.kind !== CONNECT_PROXY) return undefined;
  const destination = service.proxy?.destinationServiceName.trim() ?? '';
  const subject = 'Proxy.DestinationServiceName must';
  if (destination === '') return `${subject} be non-empty for Connect proxy services`;
  if (destination === '*') return `${subject} not be a wildcard for Connect proxy services`;
  if (service.isConnectNative === true) {
    return 'A Proxy cannot also be Connect Native, only typical services';
  }
  return undefined;
}
