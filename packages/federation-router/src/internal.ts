// For Konsul's other packages. Any release may change these names.

export type { AttemptOutcome } from './core/call-messages.js';
export type { ForwardFailure } from './core/forwarding.js';
export { retryDelayMs } from './core/forwarding.js';
export { LeaderDelayMeter } from './core/leader-delay.js';
export * from './index.js';
export { callDatacenter } from './node/routed-call.js';
export type { Attempt } from './node/routed-call-options.js';
export { isNotServingError, notServingError } from './node/serving-methods.js';
export { decodeAdverts, encodeAdverts } from './wire/adverts.js';
