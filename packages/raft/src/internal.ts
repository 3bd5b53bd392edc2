// For Konsul's other packages. Any release may change these names.

export { defaultConfig } from './config.js';
export * from './index.js';
export { bootstrapFromSnapshot } from './node/bootstrap-from-snapshot.js';
export { isBackupId } from './node/restore-staging.js';
