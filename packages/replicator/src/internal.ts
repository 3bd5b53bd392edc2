// For Konsul's other packages. Any release may change these names.

export { compareClaims, isSameClaim } from './core/claim.js';
export { drawId, drawSecret } from './core/core-parts.js';
export { syncedVersionOf } from './core/history.js';
export { assumedHome } from './core/home.js';
export { itemKinds } from './core/item.js';
export { hasElections, homeOf } from './core/record.js';
export { holdsVersion, isOpen, isPrimary, mergeModeOf } from './core/role-state.js';
export { membershipOf } from './core/secrecy.js';
export { defaultWholeMax } from './core/whole-limit.js';
export * from './index.js';
export { sealFinder, sealsOf } from './node/seal.js';
export { isByGuest } from './wire/guests.js';
