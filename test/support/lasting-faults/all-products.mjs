// The entry of the campaign's bundle.
import { AGENT_PRODUCTS } from '../../../packages/agent/test/sim/lasting-faults.js';
import { CLUSTER_PRODUCTS } from '../../../packages/cluster/test/lasting-faults.js';
import { RAFT_PRODUCTS } from '../../../packages/raft/test/node/lasting-faults.js';

export { ALL_CASES, casesOf, DOUBT_CASES, LIMITS, PARTS } from './cases.js';
export { FINDINGS } from './product.js';
export { runCase } from './run-case.js';
export { CLUSTER_PRODUCTS };
export const PRODUCTS = { ...RAFT_PRODUCTS, ...AGENT_PRODUCTS, ...CLUSTER_PRODUCTS };
