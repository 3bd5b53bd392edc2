export { type Backoff, backoffMs } from './backoff.js';
export type { Deadline } from './deadline-queue.js';
export { DeadlineQueue } from './deadline-queue.js';
export type { Endpoint } from './endpoint.js';
export { formatEndpoint, parseEndpoint } from './endpoint.js';
export { formatGoDuration, parseGoDuration, parseGoDurationMs } from './go-duration.js';
export { InvariantError, invariant, unreachable } from './invariant.js';
export { isError } from './is-error.js';
export { jsonMistakeOffset, placeInText } from './json-place.js';
export { nearestWord, suggestion } from './nearest-word.js';
export { normalizeOptions, type OptionNames, type OptionReport } from './normalize-options.js';
export { type CapturingPattern, compileCapturingPattern } from './pattern/capturing-pattern.js';
export type { LinearPattern } from './pattern/linear-pattern.js';
export { compilePattern, compileWholePattern } from './pattern/linear-pattern.js';
export type { ProtocolCore } from './protocol-core.js';
export type { Rng } from './rng.js';
export {
  pick,
  randomBelow,
  randomBetween,
  randomRatio,
  randomUuid,
  seededRng,
  shuffle,
} from './rng.js';
export { SHARED_WAKE_LATE_MS_MAX } from './shared-wake.js';
export { TokenBucket } from './token-bucket.js';
export type { TurnLimits } from './turn-budget.js';
export { defaultTurnLimits, TurnBudget } from './turn-budget.js';
export { decodeUtf8, encodeUtf8, isAscii, utf8Length } from './utf8.js';
