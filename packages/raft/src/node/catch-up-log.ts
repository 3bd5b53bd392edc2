import { type Clock, FaultLog, type Logger } from '@konsul/runtime/internal';
import type { RaftNotification } from '../core/effect.js';

const LEFT_BEHIND =
  'a follower cannot catch up: more was written meanwhile than the log keeps for it, so it needs another snapshot';
const CURE =
  'give it a faster link or disk, write less, or keep more of the log (logBytesMax, laggingBytesMax, laggingEntriesMax or trailingEntries)';

/** Logs the followers that a leader has left behind, and their return. */
export class CatchUpLog {
  readonly #faults: FaultLog;
  readonly #behind = new Set<string>();

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }) {
    this.#faults = new FaultLog(parts);
  }

  notified(notification: RaftNotification, addresses: ReadonlyMap<string, string>): void {
    if (notification.type === 'role-changed') {
      // Only a leader sees the end of such a fault, so the next leadership reports it anew.
      for (const peer of addresses.keys()) this.#faults.forget(peer);
      this.#behind.clear();
    } else if (notification.type === 'peer-left-behind') {
      this.#behind.add(notification.peer);
      this.#raise(notification.peer, addresses);
    } else if (notification.type === 'peer-state-changed') {
      // The core reports the fault once, so each further snapshot repeats a warning that was held back.
      const { peer, state } = notification;
      if (state === 'snapshot' && this.#behind.has(peer)) this.#raise(peer, addresses);
    } else if (notification.type === 'peer-caught-up') {
      const { peer } = notification;
      this.#behind.delete(peer);
      this.#faults.clear(peer, 'a follower has caught up', { peer, address: addresses.get(peer) });
    }
  }

  #raise(peer: string, addresses: ReadonlyMap<string, string>): void {
    const reason = 'left-behind';
    const fields = { peer, address: addresses.get(peer), reason, cure: CURE };
    this.#faults.raise(peer, reason, LEFT_BEHIND, fields);
  }
}
