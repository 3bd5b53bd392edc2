import { type Clock, FaultLog, type Logger } from '@konsul/runtime/internal';

/** A `FaultLog` that logs errors in place of warnings, for faults that endanger data. */
export function createErrorLog(parts: {
  readonly logger: Logger;
  readonly clock: Clock;
}): FaultLog {
  const { logger, clock } = parts;
  return new FaultLog({ logger: { ...logger, warn: logger.error }, clock });
}
