// The types of the HTTP API. The agent, its command line and its web interface are compiled against
// them.
export type * from './errors.js';
export type * from './kv.js';
export type * from './routes.js';
export type * from './shared.js';
