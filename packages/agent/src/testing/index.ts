// Real agents for tests: one on free ports, or whole federations on virtual time.

export type { DnsAnswer, DnsAnswerRecord } from './dns-caller.js';
export type { AgentPlace, FederationOptions, Topology } from './federation-options.js';
export type { ApiAnswer, ApiRequestOptions } from './http-caller.js';
export type { AgentExit, SimulatedAgent } from './simulated-agent.js';
export { type SimulatedFederation, simulateFederation } from './simulated-federation.js';
export { startTestAgent, type TestAgent, type TestAgentOptions } from './test-agent.js';
