import type { Logger } from './logger.js';
import { type Metrics, silentMetrics } from './metrics.js';
import { createStandardErrorLogger } from './standard-error-logger.js';

const DEFAULT_LOGGER = createStandardErrorLogger('konsul');

/** The logger and the metrics that a library gets from its host. */
export interface HostOutputs {
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Wraps the host's logger and metrics so that their errors do not reach the library. Errors of the
 * logger are dropped. Errors of the metrics are logged, once for each metric name. Without a logger,
 * warnings and errors go to the standard error.
 */
export function hostOutputs(options: {
  readonly logger?: Logger | undefined;
  readonly metrics?: Metrics | undefined;
}): HostOutputs {
  const logger = guardedLogger(options.logger ?? DEFAULT_LOGGER);
  const metrics =
    options.metrics === undefined ? silentMetrics : guardedMetrics(options.metrics, logger);
  return { logger, metrics };
}

function guardedLogger(logger: Logger): Logger {
  const guarded =
    (level: keyof Logger): Logger[keyof Logger] =>
    (message, fields) => {
      try {
        ignoreRejection(logger[level](message, fields));
      } catch {
        // Ignore the error: the logger itself has failed, so it cannot be reported.
      }
    };
  return {
    debug: guarded('debug'),
    info: guarded('info'),
    warn: guarded('warn'),
    error: guarded('error'),
  };
}

/** Handles a rejected promise, since an unhandled one would end the process. */
function ignoreRejection(outcome: unknown): void {
  if (outcome instanceof Promise) outcome.catch(() => undefined);
}

function guardedMetrics(metrics: Metrics, logger: Logger): Metrics {
  // The metric names whose error was logged. There are only a few, since libraries use a fixed list
  // of names.
  const reported = new Set<string>();
  const report = (name: string, error: unknown): void => {
    if (reported.has(name)) return;
    reported.add(name);
    logger.error('metrics threw', { name, error });
  };
  const reportRejection = (name: string, outcome: unknown): void => {
    if (outcome instanceof Promise) outcome.catch((error: unknown) => report(name, error));
  };
  return {
    increment(name, by, labels) {
      try {
        reportRejection(name, metrics.increment(name, by, labels));
      } catch (error) {
        report(name, error);
      }
    },
    gauge(name, value, labels) {
      try {
        reportRejection(name, metrics.gauge(name, value, labels));
      } catch (error) {
        report(name, error);
      }
    },
    sample(name, value, labels) {
      try {
        reportRejection(name, metrics.sample(name, value, labels));
      } catch (error) {
        report(name, error);
      }
    },
  };
}
