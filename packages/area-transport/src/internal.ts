// For Konsul's other packages. Any release may change these names.

export { areaKey, datacenterOfMember } from './core/area-key.js';
export * from './index.js';
