// For programs that run an agent in their own process.
export type { Agent, AgentOptions, ConfigOrLoader } from './agent/agent-options.js';
export { loadAgentConfig as loadConfig } from './agent/load-agent-config.js';
export { startAgent } from './agent/start-agent.js';
export type { AgentConfig } from './config/agent-config.js';
export type { ConfigSources } from './config/load-config.js';
export type { AgentErrorCode } from './errors.js';
export { AgentError, isAgentError } from './errors.js';
export type { AgentHost, HostHeap } from './host.js';
export type { AgentLogger, AgentLoggerOptions } from './telemetry/agent-logger.js';
export { createAgentLogger } from './telemetry/agent-logger.js';
export { createProcessHeap, type ProcessHeapOptions } from './telemetry/process-heap.js';
