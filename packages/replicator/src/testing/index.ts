// Test cases that a store must pass to be a source or a target of replication. Any test runner can
// run them.
export type { ContractCase } from './contract.js';
export { replicationSourceContract } from './source-contract.js';
export { replicationTargetContract } from './target-contract.js';
