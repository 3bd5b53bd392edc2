// Whole federations of real agents in one process, on virtual time.

export type { DnsAnswer, DnsAnswerRecord } from './dns-caller.js';
export type { AgentPlace, FederationOptions, Topology } from './federation-options.js';
export type { ApiAnswer, ApiRequestOptions } from './http-caller.js';
export type { AgentExit, SimulatedAgent } from './simulated-agent.js';
export { type SimulatedFederation, simulateFederation } from './simulated-federation.js';
