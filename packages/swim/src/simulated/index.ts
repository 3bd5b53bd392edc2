export type {
  ConfiguredEnvironment,
  SimulatedSwimEnvironment,
  SimulatedSwimMember,
} from './simulated-swim.js';
export { protocol } from './simulated-swim.js';
