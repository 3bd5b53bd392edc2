// For Konsul's other packages. Any release may change these names.

export { decodeConfiguration, encodeConfiguration } from './configuration-codec.js';
export * from './index.js';
export { allMembers, emptyConfiguration } from './membership.js';
