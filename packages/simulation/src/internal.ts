// For Konsul's other packages. Any release may change these names.

export type { WatchWorld } from './explain/explain-run.js';
export { explainRun } from './explain/explain-run.js';
export { beginFault, planEndMs } from './fault-plan.js';
export * from './index.js';
export { oneWayCut } from './network-faults.js';
export type { ScenarioCommand, ScenarioHost } from './scenario.js';
export { parseDurationMs, parseScenario, recordScenario } from './scenario.js';
export { smallerPlans } from './shrink-plan.js';
