// A contract is a set of test cases that every implementation of an interface must pass.
export type { ContractCase, ContractSubject } from './contract.js';
// The test cases that every datagram transport or stream transport must pass.
export type { DatagramSubject } from './datagram-transport-contract.js';
export { datagramTransportContract } from './datagram-transport-contract.js';
export { eventually } from './eventually.js';
export type { SilentListener } from './silent-listener.js';
export { createSilentListener } from './silent-listener.js';
export type { StreamPairSubject, StreamSubject } from './stream-probe.js';
export { streamTransportContract } from './stream-transport-contract.js';
