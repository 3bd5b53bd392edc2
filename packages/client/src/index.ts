// For applications that call an agent.
export type * from './api/index.js';
export * from './fetch/index.js';
