// For Konsul's other packages. Any release may change these names.

export { usuallyUnbatched } from './batching.js';
export { claimOf, compareClaims } from './claim.js';
export { drawId } from './core-parts.js';
export { digestOf } from './digest.js';
export { VOTERS_MIN } from './election/plan-voters.js';
export { compareVersions, covers, syncedVersionOf } from './history.js';
export * from './index.js';
export { isSameValue, itemKinds } from './item.js';
export { headOf } from './item-head.js';
export { isKeptVersion } from './kept-items.js';
export { hasForeignCopy, newestLostWrite } from './lost-deletions.js';
export type { Message } from './messages.js';
export { hasElections, homeOf } from './record.js';
export { nextVersion, refuseWrite } from './role/writing.js';
export { isOpen, isPrimary, mergeModeOf } from './role-state.js';
export { isSameVersion } from './version.js';
