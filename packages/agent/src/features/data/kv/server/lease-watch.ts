import type { ServerParts } from '../../../../cluster/server-module.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { GLOBAL_PREFIX } from '../global-keys.js';
import { endGlobalLocksCommand } from '../global-locks.js';
import { lockTable } from '../table.js';

/**
 * How long locks outlast the primary's lease. It is longer than an election, and leaves the holders
 * most of the successor's lock delay to notice the loss.
 */
const GRACE_MS = 10_000;

/**
 * Ends the locks on global keys while an elected primary lacks its lease. A primary that is cut off
 * does not hear of its successor, which grants the same locks after its lock delay.
 */
export class LeaseWatch {
  readonly #server: ServerParts;
  /** When this leader first saw locks without a lease. */
  #lostAtMs: number | undefined;

  constructor(server: ServerParts) {
    this.#server = server;
  }

  /** Call it about once a second, on every server. */
  async check(): Promise<void> {
    const { holder, context, consensus, use } = this.#server;
    const isUnleased =
      consensus.isReadyLeader &&
      treeOf(holder.state, lockTable).count(GLOBAL_PREFIX) > 0 &&
      !use(federationServer).federation.hasLease;
    const nowMs = context.clock.nowMs();
    this.#lostAtMs = isUnleased ? (this.#lostAtMs ?? nowMs) : undefined;
    if (this.#lostAtMs === undefined || nowMs - this.#lostAtMs < GRACE_MS) return;
    await consensus.propose(entryOf(endGlobalLocksCommand, {}));
    context.logger.warn('locks on global keys have ended, since this primary has no majority');
  }
}
