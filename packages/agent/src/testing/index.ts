// Real agents for tests: one on free ports, or whole federations on virtual time and under faults.

export type { DnsAnswer, DnsAnswerRecord } from './dns-caller.js';
export { type FaultScriptOptions, faultScripts } from './fault-arbitrary.js';
export type { FaultScript, FederationShape } from './fault-script.js';
export type { AgentPlace, FederationOptions, Topology } from './federation-options.js';
export type { ApiAnswer, ApiRequestOptions } from './http-caller.js';
export type { IncidentKind } from './incidents.js';
export {
  type FederationUnderFaults,
  type RunWithFaultsOptions,
  runWithFaults,
} from './run-with-faults.js';
export type { AgentExit, SimulatedAgent } from './simulated-agent.js';
export { type SimulatedFederation, simulateFederation } from './simulated-federation.js';
export { startTestAgent, type TestAgent, type TestAgentOptions } from './test-agent.js';
