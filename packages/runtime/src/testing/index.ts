// Helpers for writing contracts. A contract is a set of test cases that every implementation of an
// interface must pass.
export type { ContractCase, ContractSubject } from './contract.js';
export { becomes, contractCase, happens, rejectsWith, settled } from './contract.js';
// For tests with real sockets: a clock that only the test moves, and metrics to wait for.
export { CountingMetrics } from './counting-metrics.js';
// The test cases that every datagram transport or stream transport must pass.
export type { DatagramSubject } from './datagram-transport-contract.js';
export {
  datagramExchangeContract,
  datagramTransportContract,
} from './datagram-transport-contract.js';
export { eventually } from './eventually.js';
export { ManualClock } from './manual-clock.js';
export type { SilentListener } from './silent-listener.js';
export { createSilentListener } from './silent-listener.js';
export type { StreamPairSubject, StreamSubject } from './stream-probe.js';
export type { SilentSubject } from './stream-transport-contract.js';
export {
  streamExchangeContract,
  streamSilenceContract,
  streamTransportContract,
} from './stream-transport-contract.js';
