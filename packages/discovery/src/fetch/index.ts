// Calls services by name with `fetch` and undici.
export type { StopFunction } from '../node/stop-function.js';
export type { ServiceDispatcher, ServiceDispatcherOptions } from './service-dispatcher.js';
export { createServiceDispatcher } from './service-dispatcher.js';
export type { ServiceFetch } from './service-fetch.js';
export { createServiceFetch } from './service-fetch.js';
export { useServiceNames } from './use-service-names.js';
