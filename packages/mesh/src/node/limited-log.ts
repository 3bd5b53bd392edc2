import type { MeshWorld } from './mesh-world.js';

const LINE_COUNT_MAX = 10;
const PERIOD_MS = 1000;

/**
 * Makes a function that logs one message at most ten times a second. Untrusted callers can trigger
 * these lines, and must not be able to fill the disk. The field `skipped` of the next line counts
 * the lines that were left out.
 */
export function limitedLog(
  { clock, logger }: MeshWorld,
  level: 'info' | 'warn',
  message: string,
): (fields: Readonly<Record<string, unknown>>) => void {
  let periodEndMs = Number.NEGATIVE_INFINITY;
  let lineCount = 0;
  let skipped = 0;
  return (fields) => {
    if (clock.nowMs() >= periodEndMs) {
      periodEndMs = clock.nowMs() + PERIOD_MS;
      lineCount = 0;
    }
    lineCount += 1;
    if (lineCount <= LINE_COUNT_MAX)
      logger[level](message, skipped ? { ...fields, skipped } : fields);
    skipped = lineCount <= LINE_COUNT_MAX ? 0 : skipped + 1;
  };
}
