import { type Clock, type Endpoint, formatEndpoint, type Logger } from '@konsul/runtime/internal';
import { hintAt } from './command-result.js';
import { RecurringFaults } from './recurring-faults.js';

/**
 * Reject reasons that are not logged: they are normal, or another line reports them with more
 * details.
 */
const UNREMARKABLE = ['wrong-node', 'vetoed', 'name-conflict', 'remote-error'];

/** The options of a {@link RejectionLog}. */
export interface RejectionLogOptions {
  readonly logger: Logger;
  readonly clock: Clock;
  /**
   * Further reject reasons that are not logged, added by a protocol on top of SWIM. Default none.
   */
  readonly unremarkable?: readonly string[];
}

/** Called for every rejected input of a peer. */
export type RejectionLog = (reason: string, peer?: Endpoint) => void;

/**
 * Warns operators of rejected gossip, once for each machine and reason. The port does not count,
 * since each stream comes from another one. Call `reportEnds` regularly: it logs the machines of
 * which nothing was rejected for five minutes.
 */
export function createRejectionLog(
  options: RejectionLogOptions,
): RejectionLog & { reportEnds(): void } {
  const faults = new RecurringFaults(options, 'no gossip was refused for five minutes');
  const unremarkable = new Set([...UNREMARKABLE, ...(options.unremarkable ?? [])]);
  const log: RejectionLog = (reason, peer) => {
    if (unremarkable.has(reason)) return;
    const hint = hintAt(reason);
    faults.raise(reason, peer?.host ?? '', 'gossip was refused', {
      reason,
      // Leave out the address if the rejected announcement is our own, which has no sender address.
      ...(peer === undefined || peer.host === '' ? {} : { from: formatEndpoint(peer) }),
      ...(hint === undefined ? {} : { hint }),
    });
  };
  return Object.assign(log, { reportEnds: () => faults.reportEnds() });
}
