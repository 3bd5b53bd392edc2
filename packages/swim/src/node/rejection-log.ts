import {
  type Clock,
  createOccasionalLog,
  type Endpoint,
  formatEndpoint,
  type Logger,
} from '@konsul/runtime';
import { hintAt } from './command-result.js';

/**
 * Reject reasons that are not logged: they are normal, or the refusing side logs them with more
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
 * Warns operators of rejected gossip: of each reason at most once a minute, with the address of one
 * peer. The limit is per reason and not per peer; otherwise an attacker with forged addresses could
 * push other peers out of the log.
 */
export function createRejectionLog(options: RejectionLogOptions): RejectionLog {
  const log = createOccasionalLog(options);
  const unremarkable = new Set([...UNREMARKABLE, ...(options.unremarkable ?? [])]);
  return (reason, peer) => {
    if (unremarkable.has(reason)) return;
    const hint = hintAt(reason);
    log.warn(reason, 'gossip was refused', {
      reason,
      // Leave out the address if the rejected announcement is our own, which has no sender address.
      ...(peer === undefined || peer.host === '' ? {} : { from: formatEndpoint(peer) }),
      ...(hint === undefined ? {} : { hint }),
    });
  };
}
