// For Konsul's other packages. Any release may change these names.

export { formatAddress, isSameAddress, parseAddress } from './address.js';
export * from './index.js';
export { SMALL_CLUSTER_COUNT_MAX } from './small-cluster.js';
