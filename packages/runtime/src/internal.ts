// For Konsul's other packages. Any release may change these names.

export { Cancellation, toAbortSignal } from './cancellation.js';
export type { OptionRule, OptionRules } from './check-options.js';
export {
  checkOptions,
  describeValue,
  nestedOptions,
  unknownOption,
  withoutUndefined,
} from './check-options.js';
export { timeoutSignal } from './clock.js';
export { backoffMs } from './core/backoff.js';
export { formatEndpoint, parseEndpoint } from './core/endpoint.js';
export { formatGoDuration, parseGoDuration, parseGoDurationMs } from './core/go-duration.js';
export { InvariantError, invariant, unreachable } from './core/invariant.js';
export { isError } from './core/is-error.js';
export { nearestWord, suggestion } from './core/nearest-word.js';
export type { OptionNames, OptionReport } from './core/normalize-options.js';
export { normalizeOptions } from './core/normalize-options.js';
export { randomBelow, randomUuid, shuffle } from './core/rng.js';
export { TokenBucket } from './core/token-bucket.js';
export type { TurnLimits } from './core/turn-budget.js';
export { TurnBudget } from './core/turn-budget.js';
export { decodeText } from './decode-text.js';
export { dialReason, systemReason } from './dial-reason.js';
export { disposable } from './disposable.js';
export { errorCodesOf } from './error-codes.js';
export { escapeControls } from './escape-controls.js';
export type { EventHub, EventNames } from './events.js';
export { createEventHub, HubSource } from './events.js';
export { FaultLog } from './fault-log.js';
export type { HostOutputs } from './host-outputs.js';
export { hostOutputs } from './host-outputs.js';
export * from './index.js';
export type { Label, LabelEvent } from './labels.js';
export {
  LABEL_CHANNEL,
  labelBody,
  labelEvent,
  labelMessage,
  labelPoll,
  moveLabels,
  wantsLabels,
} from './labels.js';
export { isLoopbackHost } from './loopback.js';
export { containerLimitBytes } from './node/cgroup-limit.js';
export { hasDescriptorFor } from './node/descriptors.js';
export { hostLookups, lookUpHost } from './node/host-lookups.js';
export { machineAddresses } from './node/machine-addresses.js';
export { isNoSpace } from './node/no-space.js';
export { createNodeDisk, freeBytesOf } from './node/node-disk.js';
export { sourceAddress } from './node/place.js';
export type { ServerPort } from './node/server-port.js';
export { LISTEN_BACKLOG, serverPort } from './node/server-port.js';
export { socketStream } from './node/socket-stream.js';
export { streamSocket } from './node/stream-socket.js';
export type { OccasionalLog } from './occasional-log.js';
export { createOccasionalLog } from './occasional-log.js';
export * as option from './option-rules.js';
export { Pace, paceOf } from './pace.js';
export { PendingCommands } from './pending-commands.js';
export { realTimers } from './real-timers.js';
export { secretDisk } from './secret-disk.js';
export { plainAddress, SourceLimits } from './source-limits.js';
export { createStandardErrorLogger, logText } from './standard-error-logger.js';
export { describeIssues } from './standard-schema.js';
export { startReason } from './start-reason.js';
export { TransientMap } from './transient-map.js';
export { trustAnchors } from './trust-anchors.js';
export type { TurnSource } from './turn-queue.js';
export { TurnQueue, turnsOf } from './turn-queue.js';
export { sleep, Waiters, waitFor, within } from './wait.js';
export { warnOnce } from './warn-once.js';
