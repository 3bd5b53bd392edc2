import { type Clock, createOccasionalLog, type Logger } from '@konsul/runtime/internal';

/**
 * A logger that gives the same warning at most once a minute. A refused Envoy calls again every
 * second, and the reads of each new stream fail alike.
 */
export function occasionalLogger(parts: {
  readonly logger: Logger;
  readonly clock: Clock;
}): Logger {
  const { logger } = parts;
  const log = createOccasionalLog(parts);
  return {
    debug: (message, fields) => logger.debug(message, fields),
    info: (message, fields) => logger.info(message, fields),
    warn(message, fields) {
      const subject = JSON.stringify({ message, ...fields, error: undefined });
      log.warn(subject, message, fields);
    },
    error: (message, fields) => logger.error(message, fields),
  };
}
