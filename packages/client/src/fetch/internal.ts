// For Konsul's other packages. Any release may change these names.

export type { AgentVariables } from '../calls/agent-settings.js';
export { agentVariables, parseAgentAddress, readVariable } from '../calls/agent-settings.js';
export type { BlockingParameters } from '../calls/blocking-query.js';
export { blockingQuery } from '../calls/blocking-query.js';
export type { Timers } from '../calls/timers.js';
export { errorCodeOf, errorCodeOfStatus, errorCodeOfText } from '../errors.js';
export * from './index.js';
