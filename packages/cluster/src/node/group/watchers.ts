import { defaultConfig, type Raft } from '@konsul/raft/internal';
import { type Cancel, createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import { isAlive } from '../../core/member.js';
import type { GroupServer, GroupServerParts, ServerStatus } from './group-server.js';

/** Longer than the interval of heartbeats, which then carry the commit index. */
const LATE_NOTICE_MS = 1_000;
/** A listener for each request must not flood gossip, so notices go on this long after the last one. */
const LINGER_MS = 10_000;

/**
 * Calls the listeners of `watch`. A notice of each commit costs two packets for each follower, so a
 * leader sends those only while another server has a listener.
 */
export class Watchers {
  readonly #server: GroupServer;
  readonly #parts: GroupServerParts;
  readonly #log: OccasionalLog;
  readonly #entries = new Set<{ readonly listener: () => unknown }>();
  #isDue = false;
  #cancelEnd: Cancel | undefined;
  #notices: { readonly raft: Raft<string>; readonly isWatched: boolean } | undefined;

  constructor(server: GroupServer, parts: GroupServerParts) {
    this.#server = server;
    this.#parts = parts;
    this.#log = createOccasionalLog(parts.host);
    server.onChange((status) => this.#chooseNotices(status));
    parts.state.onChange(() => this.#callSoon());
  }

  add(listener: () => unknown): () => void {
    const { membership, host } = this.#parts;
    const entry = { listener };
    this.#entries.add(entry);
    this.#cancelEnd?.();
    membership.announceWatchers(true);
    return () => {
      if (!this.#entries.delete(entry) || this.#entries.size > 0) return;
      this.#cancelEnd = host.clock.schedule(host.clock.nowMs() + LINGER_MS, () => {
        if (this.#server.status.state !== 'stopped') membership.announceWatchers(false);
      });
    };
  }

  #chooseNotices({ isLeading, raft, view, own }: ServerStatus): void {
    if (!isLeading || raft === undefined || view === undefined) return;
    const isWatched = [...view.servers].some(
      ([id, member]) => id !== own.id && isAlive(member) && member.hasWatchers === true,
    );
    if (this.#notices?.raft === raft && this.#notices.isWatched === isWatched) return;
    this.#notices = { raft, isWatched };
    raft.reload({
      commitNoticeDelayMs: isWatched ? defaultConfig.commitNoticeDelayMs : LATE_NOTICE_MS,
    });
  }

  #callSoon(): void {
    if (this.#isDue || this.#entries.size === 0) return;
    this.#isDue = true;
    this.#parts.host.clock.defer(() => {
      this.#isDue = false;
      // The machine may be closed.
      if (this.#server.status.state === 'stopped') return;
      for (const entry of [...this.#entries])
        if (this.#entries.has(entry)) void this.#call(entry.listener);
    });
  }

  async #call(listener: () => unknown): Promise<void> {
    try {
      await listener();
    } catch (error) {
      this.#log.warn('watch', 'a listener of watch threw', { error });
    }
  }
}
