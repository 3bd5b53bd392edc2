import { isOpen } from '@konsul/replicator/internal';
import { createOccasionalLog } from '@konsul/runtime/internal';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { isMarked, setMark } from '../requests/execution-mark.js';
import { roleOf } from '../table.js';
import type { Federation } from './federation.js';
import { federationSubject } from './federation-subject.js';

const INTERVAL_MS = 1000;

/**
 * A key of `globalData` that no configuration can have. With it, a primary sets no mark, so that tests
 * reach the write path of a federation without one.
 */
export const LEAVES_UNMARKED: unique symbol = Symbol('leaves unmarked');

/** Whether this server marks its federation when it leads the primary. */
export function setsMark({ globalData }: AgentConfig): boolean {
  return !(LEAVES_UNMARKED in globalData);
}

/**
 * Sets the federation's mark while this server leads the primary. A new federation begins with the mark,
 * but stored data and backups can lack it.
 */
export function keepMark(
  { context, holder, consensus }: Pick<ServerParts, 'context' | 'holder' | 'consensus'>,
  federation: Federation,
): Repeater {
  const { config, logger } = context;
  const log = createOccasionalLog(context);
  return createRepeater({
    ...context,
    intervalMs: INTERVAL_MS,
    subject: federationSubject(holder),
    async task() {
      if (isMarked(holder.state) || !setsMark(config)) return;
      if (!consensus.isReadyLeader || !isOpen(roleOf(holder.state), config.datacenter)) return;
      const { refusal } = await federation.writeAsPrimary([setMark]);
      if (refusal === undefined) logger.info('the primary executes global writes');
    },
    onError: (error) => log.warn('mark', 'the primary executes no global writes yet', { error }),
  });
}
