export type { ContractCase, ContractSubject } from '@konsul/runtime/testing';
export type { ClockViewOptions } from './clock-view.js';
export { ClockView } from './clock-view.js';
export type { DiskSubject } from './contracts/disk-contract.js';
export { diskContract } from './contracts/disk-contract.js';
export type { DeploymentFault } from './deployment/deployment-fault.js';
export type {
  DeploymentFaultType,
  DeploymentPlanOptions,
} from './deployment/deployment-plan-generator.js';
export { generateDeploymentPlan } from './deployment/deployment-plan-generator.js';
export { deploymentPlans } from './deployment/deployment-plans.js';
export type { RollOutOptions } from './deployment/roll-out.js';
export { rollOut } from './deployment/roll-out.js';
export type { DiskFault, DiskOperation } from './disk-faults.js';
export type { DiskImage } from './disk-image.js';
export type { VirtualDiskOptions } from './disk-state.js';
export type { ExplainOptions, RunWorldOptions } from './explain/explain-run.js';
export { runWorld } from './explain/explain-run.js';
export type {
  AnyFault,
  AnyFaultPlan,
  DeploymentPlan,
  Fault,
  FaultPlan,
  FaultType,
  PlannedFault,
  ResetFault,
} from './fault-plan.js';
export { applyFaultPlan } from './fault-plan.js';
export type { AnyFaultPlanOptions, FaultPlanOptions } from './fault-plan-generator.js';
export { generateFaultPlan } from './fault-plan-generator.js';
export {
  formatFaultPlan,
  parseAnyFaultPlan,
  parseDeploymentPlan,
  parseFaultPlan,
} from './fault-plan-text.js';
export { faultPlans } from './fault-plans.js';
export type {
  CheckOptions,
  LinearizabilityResult,
  Operation,
  SequentialModel,
} from './linearizability.js';
export { checkLinearizability } from './linearizability.js';
export type {
  AppendInput,
  AppendOutput,
  LockInput,
  LockOutput,
  LockState,
  RegisterInput,
  RegisterOutput,
  RegisterState,
} from './linearizability-models.js';
export { appendModel, lockModel, registerModel } from './linearizability-models.js';
export { MemoryNetwork } from './memory-network.js';
export type { Cut, LinkScope, Undo } from './network-faults.js';
export type { Latency, LinkOptions } from './network-link.js';
export type {
  DropReason,
  MemoryNetworkOptions,
  MessageObserver,
  NetworkEvent,
  NetworkEventType,
} from './network-options.js';
export type { PageOptions } from './page/write-page.js';
export { writePage } from './page/write-page.js';
export type { ProgramOptions, SimulatedProgram } from './programs/program.js';
export type { Lasting, ShrinkOptions } from './shrink-plan.js';
export { shrinkPlan } from './shrink-plan.js';
export type { SimulationDescription } from './sim/description.js';
export { parseDescription } from './sim/parse-description.js';
export type { RunOptions, SimulationResult } from './sim/run-simulation.js';
export { runSimulation } from './sim/run-simulation.js';
export { summaryLines } from './sim/simulation-report.js';
export type { CoreParts, CreateCore, SimulatedCore } from './simulated-core.js';
export type { SimulatedDns } from './simulated-dns.js';
export type {
  Boot,
  NodeOptions,
  ResolvingHost,
  SimulatedHost,
  SimulatedNode,
} from './simulated-node.js';
export type {
  MemberChange,
  MemberEnvironment,
  SimulatedMember,
  SimulatedProtocol,
} from './simulated-protocol.js';
export type { SimulationErrorCode } from './simulation-error.js';
export { SimulationError } from './simulation-error.js';
export type { TraceOptions } from './trace.js';
export { Trace } from './trace.js';
export type { VirtualClockOptions } from './virtual-clock.js';
export { VirtualClock } from './virtual-clock.js';
export { VirtualDisk } from './virtual-disk.js';
export type { Checker } from './world.js';
export { World } from './world.js';
export type { CrashOptions, CrashType } from './world-node.js';
export type { WorldOptions } from './world-options.js';
