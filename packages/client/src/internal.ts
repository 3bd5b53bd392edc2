// For Konsul's other packages. Any release may change these names.

export { agentVariables } from './calls/agent-settings.js';
export type { Attempt, BlockingParameters } from './calls/blocking-query.js';
export { blockingQuery } from './calls/blocking-query.js';
export { buildRequest } from './calls/build-request.js';
export { errorCodeOf, isRefusal } from './errors.js';
export * from './index.js';
export { createHttpTransport, openConnection, readConnectionOptions } from './node/connection.js';
