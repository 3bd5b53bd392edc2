import type { Clock } from './clock.js';
import type { LogFields, Logger } from './logger.js';

const INTERVAL_MS = 60_000;
/**
 * Maximum number of subjects that are remembered. If more subjects occur within one minute,
 * warnings about the extra ones are not logged.
 */
const SUBJECT_COUNT_MAX = 256;

/** A log for warnings that may occur a thousand times a second. */
export interface OccasionalLog {
  /**
   * Logs a warning about a subject, but only one per minute. The next logged warning about the
   * subject says in `omittedCount` how many were left out.
   */
  warn(subject: string, message: string, fields?: LogFields): void;
}

interface Subject {
  quietUntilMs: number;
  omittedCount: number;
}

/** Creates a log that warns of each subject at most once a minute. */
export function createOccasionalLog(parts: {
  readonly logger: Logger;
  readonly clock: Clock;
}): OccasionalLog {
  const { logger, clock } = parts;
  const subjects = new Map<string, Subject>();
  return {
    warn(subject, message, fields = {}) {
      const nowMs = clock.nowMs();
      const known = subjects.get(subject);
      if (known !== undefined && nowMs < known.quietUntilMs) {
        known.omittedCount += 1;
        return;
      }
      const omittedCount = known?.omittedCount ?? 0;
      subjects.delete(subject);
      if (subjects.size >= SUBJECT_COUNT_MAX && !makeRoom(subjects, nowMs)) return;
      subjects.set(subject, { quietUntilMs: nowMs + INTERVAL_MS, omittedCount: 0 });
      logger.warn(message, omittedCount === 0 ? fields : { ...fields, omittedCount });
    },
  };
}

/**
 * Forgets the subject that was logged longest ago, unless it was logged within the last minute.
 *
 * @returns whether another subject can be added.
 */
function makeRoom(subjects: Map<string, Subject>, nowMs: number): boolean {
  for (const [name, { quietUntilMs }] of subjects) {
    return nowMs >= quietUntilMs && subjects.delete(name);
  }
  return true;
}
