// Calls services by name with `fetch` and undici.
export type { ServiceDispatcher, ServiceDispatcherOptions } from './service-dispatcher.js';
export { createServiceDispatcher, useServiceNames } from './service-dispatcher.js';
