import { type Clock, FaultLog, type Logger } from '@konsul/runtime';
import type { RaftNotification } from '../core/effect.js';

const LEFT_BEHIND =
  'a follower cannot catch up: more was written meanwhile than the log keeps for it, so it needs another snapshot. Give it a faster link or disk, write less, or keep more of the log (laggingBytesMax, laggingEntriesMax or trailingEntries)';

/** Logs the followers that a leader has left behind, and their return. */
export class CatchUpLog {
  readonly #faults: FaultLog;

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }) {
    this.#faults = new FaultLog(parts);
  }

  notified(notification: RaftNotification, addresses: ReadonlyMap<string, string>): void {
    if (notification.type === 'role-changed') {
      // Only a leader sees the end of such a fault, so the next leadership reports it anew.
      for (const peer of addresses.keys()) this.#faults.forget(peer);
    } else if (notification.type === 'peer-left-behind') {
      const { peer } = notification;
      this.#faults.raise(peer, 'left-behind', LEFT_BEHIND, { peer, address: addresses.get(peer) });
    } else if (notification.type === 'peer-caught-up') {
      const { peer } = notification;
      this.#faults.clear(peer, 'a follower has caught up', { peer, address: addresses.get(peer) });
    }
  }
}
