import { LeaderWork } from '../../../../cluster/leader-work.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { awaitedBatch, isAwaitingImport, needsImportedData } from '../import/awaited.js';
import { importCommand } from '../import/command.js';

const CHECK_INTERVAL_MS = 5000;

export interface ImportWait extends ServerModule {
  readonly callRule: CallRule;
  readonly isWaiting: () => boolean;
}

/**
 * Keeps a new datacenter from answering as an empty one while Consul's data is on its way. Templates
 * and load balancers would obey such answers. A datacenter is new while its catalogue lacks even its
 * servers, so one that exists never begins to wait.
 */
export function importWait({ context, holder, consensus }: ServerParts): ImportWait {
  const { config, conditions, logger } = context;
  const isConfigured = config.awaitImport ?? config.consulDirectory !== undefined;
  const isNew = (): boolean => isConfigured && treeOf(holder.state, nodeTable).size === 0;
  /** Set while this leader's mark is not in the state, since the servers may be there before it. */
  let isMarking = false;
  const isWaiting = (): boolean => isAwaitingImport(holder.state) ?? (isMarking || isNew());
  const text = `"${config.datacenter}" waits for Consul's data: run "konsul snapshot import" to import it, or "konsul migrate start-empty" to start without it`;
  const work = new LeaderWork({
    ...context,
    intervalMs: CHECK_INTERVAL_MS,
    async task() {
      if (isMarking) await consensus.propose(entryOf(importCommand, awaitedBatch(false)));
      isMarking = false;
      if (isWaiting()) conditions?.raise('awaiting-import', { evidence: text });
      else conditions?.clear('awaiting-import');
    },
    onError: (error) => logger.warn('the wait for the import is not recorded yet', { error }),
  });
  return {
    isWaiting,
    callRule: {
      requireReady(endpoint) {
        if (!isWaiting() || !needsImportedData(endpoint)) return;
        // Agents would hold a request that is `NOT_READY` for seconds, and the wait takes longer.
        throw new RequestError('INTERNAL', text, { reason: 'AWAITING_IMPORT' });
      },
    },
    begin() {
      isMarking = isAwaitingImport(holder.state) === undefined && isWaiting();
      work.begin();
    },
    end() {
      work.end();
      conditions?.clear('awaiting-import');
    },
    stop: () => work.stop(),
  };
}
