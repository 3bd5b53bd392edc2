// For Konsul's other packages. Any release may change these names.

export { backoffMs } from './backoff.js';
export type { Deadline } from './deadline-queue.js';
export { DeadlineQueue } from './deadline-queue.js';
export { formatEndpoint, parseEndpoint } from './endpoint.js';
export { formatGoDuration, parseGoDuration, parseGoDurationMs } from './go-duration.js';
export * from './index.js';
export { InvariantError, invariant, unreachable } from './invariant.js';
export { jsonMistakeOffset, placeInText } from './json-place.js';
export { nearestWord, suggestion } from './nearest-word.js';
export type { OptionNames, OptionReport } from './normalize-options.js';
export { normalizeOptions } from './normalize-options.js';
export { compileCapturingPattern } from './pattern/capturing-pattern.js';
export type { LinearPattern } from './pattern/linear-pattern.js';
export { compilePattern, compileWholePattern } from './pattern/linear-pattern.js';
export { randomBelow, randomUuid, shuffle } from './rng.js';
export { SHARED_WAKE_LATE_MS_MAX } from './shared-wake.js';
export { TokenBucket } from './token-bucket.js';
export { decodeUtf8, encodeUtf8, isAscii, utf8Length } from './utf8.js';
