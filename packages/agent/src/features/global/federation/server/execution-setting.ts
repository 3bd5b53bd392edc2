import { isOpen, type WriteOperation } from '@konsul/replicator';
import { createOccasionalLog } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { canExecute, isMarked, MARK_KEY, setMark } from '../requests/execution-mark.js';
import { roleOf } from '../table.js';
import type { Federation } from './federation.js';
import { federationSubject } from './federation-subject.js';

const INTERVAL_MS = 1000;

type Parts = Pick<ServerParts, 'context' | 'holder' | 'consensus'>;

/**
 * Applies `global_data.primary_executes` while this server leads the primary: `on` sets the
 * federation's mark, `off` deletes it, and `auto` leaves it as it is.
 */
export function followExecutionSetting(server: Parts, federation: Federation): Repeater {
  const { context, holder, consensus } = server;
  const { config, logger } = context;
  const log = createOccasionalLog(context);
  const warn = (error: unknown): void =>
    log.warn('setting', 'global_data.primary_executes has no effect yet', { error });
  const task = async (): Promise<void> => {
    const { primaryExecutes: setting } = config.globalData;
    if (setting === 'auto' || isMarked(holder.state) === (setting === 'on')) return;
    if (!consensus.isReadyLeader || !isOpen(roleOf(holder.state), config.datacenter)) return;
    const change: WriteOperation = setting === 'on' ? setMark : { type: 'delete', key: MARK_KEY };
    const { refusal } = await federation.writeAsPrimary([change]);
    if (refusal === undefined) logger.info('global_data.primary_executes was applied', { setting });
  };
  const subject = federationSubject(holder);
  return createRepeater({ ...context, intervalMs: INTERVAL_MS, subject, task, onError: warn });
}

/** Why this leader plans global writes on its own copy. Undefined if the primary executes them. */
export function fallbackReason(
  { context: { config }, holder: { state } }: Parts,
  federation: Federation,
): string | undefined {
  const isPrimary = roleOf(state).record?.primary === config.datacenter;
  const isWanted = isMarked(state) || (isPrimary && config.globalData.primaryExecutes === 'on');
  if (!isWanted) return 'global_data.primary_executes is not "on" in the primary';
  if (isPrimary) {
    if (canExecute(state)) return undefined;
    return 'the setting is not applied yet';
  }
  if (!federation.requests.wasRefused) return undefined;
  return 'the last request met a server of an older release, in the primary or in a relay';
}
