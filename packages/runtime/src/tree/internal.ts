// For Konsul's other packages. Any release may change these names.
export * from './index.js';
export { ABOVE, BELOW, compareKeys, EQUAL, EXTENDS, OwnKeys, StoredKeys } from './leaf-format.js';
export { PrefixSums } from './prefix-sums.js';
export { TreeLoader } from './tree-loader.js';
