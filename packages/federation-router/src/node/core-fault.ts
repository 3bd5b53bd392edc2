import type { Clock, Logger } from '@konsul/runtime';
import { InvariantError } from '@konsul/runtime/core/internal';

/**
 * The `onFault` of a driver. A broken invariant is also thrown where nobody catches it, since a
 * process whose routes never change again looks healthy, and only a restart repairs it.
 */
export function reportFault(
  message: string,
  logger: Logger,
  clock: Clock,
): (error: unknown) => void {
  return (error) => {
    logger.error(message, { error });
    if (!(error instanceof InvariantError)) return;
    clock.defer(() => {
      throw error;
    });
  };
}
