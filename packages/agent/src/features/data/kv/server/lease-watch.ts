import { hasElections } from '@konsul/replicator/internal';
import { type Cancel, paceOf } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { type State, treeOf } from '../../../../store/state.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { otherPrimary, roleOf } from '../../../global/federation/table.js';
import { endSessionsCommand } from '../../sessions/commands.js';
import { sessionTable } from '../../sessions/table.js';
import { GLOBAL_PREFIX } from '../global-keys.js';
import { endGlobalLocksCommand } from '../global-locks.js';
import { lockTable } from '../table.js';

/**
 * How long locks outlast the primary's lease. It is longer than an election, and leaves the holders
 * most of the successor's lock delay to notice the loss.
 */
const GRACE_MS = 10_000;
const SESSIONS_PER_ENTRY = 64;

/**
 * Ends the locks on global keys while an elected primary lacks its lease. A primary that is cut off
 * does not hear of its successor, which grants the same locks after its lock delay.
 *
 * It also ends the sessions of such locks, and of those that ended because the primary has moved.
 * Their holders watch the keys with consistent reads, which fail without a majority, and may trust
 * their sessions meanwhile.
 */
export class LeaseWatch {
  readonly #server: ServerParts;
  /** When this leader first saw locks without a lease. */
  #lostAtMs: number | undefined;
  /** The state before the move of the primary that has ended its locks. */
  #beforeMove: State | undefined;

  readonly stop: Cancel;

  constructor(server: ServerParts) {
    this.#server = server;
    const { holder, context, consensus } = server;
    let locked: State | undefined;
    this.stop = holder.onChanged(() => {
      const { state } = holder;
      const isMoved = locked && otherPrimary(state, context.config.datacenter) !== undefined;
      if (isMoved && hasElections(roleOf(state).record)) this.#beforeMove = locked;
      locked = consensus.isLeading && hasGlobalLocks(state) ? state : undefined;
    });
  }

  /** Call it about once a second, on every server. */
  async check(): Promise<void> {
    const { holder, context, consensus, use } = this.#server;
    const beforeMove = this.#beforeMove;
    if (beforeMove !== undefined && consensus.isLeading) await this.#endSessions(beforeMove);
    if (this.#beforeMove === beforeMove) this.#beforeMove = undefined;
    const isUnleased =
      consensus.isLeading &&
      hasGlobalLocks(holder.state) &&
      !use(federationServer).federation.hasLease;
    // The successor's lock delay runs on in a doubt of this leader, so the grace must, too.
    const nowMs = context.clock.nowMs();
    this.#lostAtMs = isUnleased ? (this.#lostAtMs ?? nowMs) : undefined;
    if (this.#lostAtMs === undefined || nowMs - this.#lostAtMs < GRACE_MS) return;
    const locked = holder.state;
    const isDeleting = (id: string): boolean =>
      treeOf(locked, sessionTable).get(tableKey(id))?.isDeletingKeys === true;
    // Most sessions come first, since the next leader can find them only by their locks. One that
    // deletes its keys must lose them first: the successor would set a deletion made here aside.
    await this.#endSessions(locked, (id) => !isDeleting(id));
    await consensus.propose(entryOf(endGlobalLocksCommand, {}));
    await this.#endSessions(locked, isDeleting);
    context.logger.warn('locks on global keys have ended, since this primary has no majority');
  }

  /** Spares sessions that hold local keys too, which must not depend on other datacenters. */
  async #endSessions(locked: State, isChosen: (id: string) => boolean = () => true): Promise<void> {
    const { context, consensus } = this.#server;
    const pace = paceOf(context.clock);
    const bySession = treeOf(locked, lockTable, 'session');
    const ids = new Set<string>();
    for (const { value } of treeOf(locked, lockTable).entries(GLOBAL_PREFIX)) {
      await pace.spend();
      const own = tableKey(value.session);
      if (bySession.count(own) === bySession.count(own + GLOBAL_PREFIX)) ids.add(value.session);
    }
    const rest = [...ids].filter(isChosen);
    while (rest.length > 0) {
      const part = { ids: rest.splice(-SESSIONS_PER_ENTRY) };
      await consensus.propose(entryOf(endSessionsCommand, part));
    }
  }
}

function hasGlobalLocks(state: State): boolean {
  return treeOf(state, lockTable).count(GLOBAL_PREFIX) > 0;
}
