// Calls services by name with node:http and node:https, and so with axios and got.
export type { ServiceAgentOptions, ServiceAgents } from './service-agents.js';
export { createServiceAgents } from './service-agents.js';
