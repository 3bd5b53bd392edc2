// The types of the HTTP API. The agent, its command line and its web interface are compiled against
// them.

export type * from './acl.js';
export type * from './agent.js';
export type * from './agent-services.js';
export type * from './areas.js';
export type * from './auth-methods.js';
export type * from './catalog.js';
export type * from './check.js';
export type * from './config-entries.js';
export type * from './connect.js';
export type * from './coordinate.js';
export type * from './errors.js';
export type * from './errors.js';
export type * from './event.js';
export type * from './explain.js';
export type * from './federation.js';
export type * from './global-data.js';
export type * from './health.js';
export type * from './intentions.js';
export type * from './internal.js';
export type * from './kv.js';
export type * from './kv.js';
export type * from './machines.js';
export type * from './mirrors.js';
export type * from './operator.js';
export type * from './query.js';
export type * from './rollouts.js';
export type * from './routes.js';
export type * from './service.js';
export type * from './session.js';
export type * from './shared.js';
export type * from './sidecars.js';
export type * from './status.js';
export type * from './txn.js';
export type * from './ui-cluster.js';
