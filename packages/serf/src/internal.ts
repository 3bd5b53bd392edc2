// For Konsul's other packages. Any release may change these names.

export { distanceSeconds } from './core/coordinate.js';
export { VivaldiClient } from './core/vivaldi.js';
export * from './index.js';
export { tallyOf } from './node/key-manager.js';
export { sharedKeyring } from './node/shared-keyring.js';
