import type { Replicator } from '@konsul/replicator';
import type { AgentContext } from '../../../../cluster/agent-context.js';

/** Time between two attempts. */
const RETRY_INTERVAL_MS = 1000;

/**
 * Begins a new run: a new series of version numbers for global writes. Otherwise a new write could
 * get the same version as an earlier write that was lost in a disk failure. Retries as long as
 * `isWanted` returns true, and never rejects.
 */
export async function coldStart(
  replicator: Replicator,
  { clock, logger }: Pick<AgentContext, 'clock' | 'logger'>,
  isWanted: () => boolean,
): Promise<void> {
  while (isWanted()) {
    try {
      await replicator.propose({ type: 'cold-start' });
      return;
    } catch (error) {
      logger.warn('a new run of global data could not begin; trying again', { error });
      await new Promise<void>((resolve) => {
        clock.schedule(clock.nowMs() + RETRY_INTERVAL_MS, resolve);
      });
    }
  }
}
