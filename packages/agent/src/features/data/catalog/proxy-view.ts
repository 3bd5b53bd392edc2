import type * as api from '@konsul/client/api';
import type { ServiceProxy } from './model.js';
import { said } from './said.js';

/**
 * The settings of a proxy in the form of the API. A service that is not a proxy gets the empty
 * fields that clients expect.
 */
export function proxyView(given: ServiceProxy | undefined): api.ServiceProxy {
  return {
    ...said<api.ServiceProxy>({
      DestinationServiceName: given?.destinationServiceName ?? '',
      DestinationServiceID: given?.destinationServiceId ?? '',
    }),
    Mode: '',
    MeshGateway: {},
    Expose: {},
    ...proxySettings(given),
  };
}

/** All settings of a proxy except for the service that it serves. */
export function proxySettings(given: ServiceProxy | undefined): api.ServiceProxy {
  const { settings = '' } = given ?? {};
  return settings === '' ? {} : (JSON.parse(settings) as api.ServiceProxy);
}
