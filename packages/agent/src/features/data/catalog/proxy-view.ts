import type * as api from '@konsul/client/api';
import type { ServiceProxy } from './model.js';
import { said } from './said.js';

/**
 * The settings of a proxy in the form of the API. A service that is not a proxy gets the empty
 * fields that clients expect.
 */
export function proxyView(told: ServiceProxy | undefined): api.ServiceProxy {
  return {
    ...said<api.ServiceProxy>({
      DestinationServiceName: told?.destinationServiceName ?? '',
      DestinationServiceID: told?.destinationServiceId ?? '',
    }),
    Mode: '',
    MeshGateway: {},
    Expose: {},
    ...proxySettings(told),
  };
}

/** All settings of a proxy except for the service that it serves. */
export function proxySettings(told: ServiceProxy | undefined): api.ServiceProxy {
  const { settings = '' } = told ?? {};
  return settings === '' ? {} : (JSON.parse(settings) as api.ServiceProxy);
}
