import type { Cancel } from '@konsul/runtime';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { TombstoneClock } from '../../../../cluster/tombstone-clock.js';
import { entryOf } from '../../../../store/command-set.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { reapTombstonesCommand } from '../commands.js';
import { GLOBAL_PREFIX } from '../global-keys.js';
import { lockTable } from '../table.js';
import { earlyReaper } from './early-reaper.js';
import { unlockedKeysServer } from './unlocked-keys-server.js';

/**
 * The server part of the KV store: deletes tombstones once they are too old to matter to any
 * blocking query, and global keys that ended sessions have left behind.
 */
export function kvServer(server: ServerParts): ServerModule {
  const reaper = new TombstoneReaper(server);
  const unlockedKeys = unlockedKeysServer(server);
  const early = earlyReaper(server);
  let stopWatchingLocks: Cancel | undefined;
  return {
    ...unlockedKeys,
    begin() {
      reaper.begin();
      early.begin();
      stopWatchingLocks ??= sendLockChanges(server);
    },
    end() {
      reaper.end();
      early.end();
      stopWatchingLocks?.();
      stopWatchingLocks = undefined;
    },
  };
}

/** The end of a session can delete a global key without any request, and that must not wait for a batch. */
function sendLockChanges({ holder, use }: ServerParts): Cancel {
  return holder.onChanged((touched = []) => {
    for (const { table, keys } of touched) {
      if (table === lockTable.name && keys.some((key) => key.startsWith(GLOBAL_PREFIX)))
        use(federationServer).federation.sendBatch();
    }
  });
}

/** The dependencies of {@link TombstoneReaper}. */
export interface TombstoneReaperParts {
  readonly context: Pick<ServerParts['context'], 'clock' | 'logger'> & {
    readonly config: Pick<ServerParts['context']['config'], 'tombstoneTtlMs'>;
  };
  readonly consensus: Pick<ServerParts['consensus'], 'propose'>;
  readonly holder: Pick<ServerParts['holder'], 'appliedIndex'>;
}

/** Deletes old tombstones of keys, while this server leads. */
export class TombstoneReaper {
  readonly #parts: TombstoneReaperParts;
  #tombstones: TombstoneClock;
  #cancel: Cancel = () => undefined;

  constructor(parts: TombstoneReaperParts) {
    this.#parts = parts;
    this.#tombstones = new TombstoneClock(parts.context.config.tombstoneTtlMs);
  }

  begin(): void {
    this.#tombstones = new TombstoneClock(this.#parts.context.config.tombstoneTtlMs);
    this.#arm();
  }

  end(): void {
    this.#cancel();
  }

  #arm(): void {
    const { clock } = this.#parts.context;
    this.#cancel();
    this.#cancel = clock.schedule(clock.nowMs() + this.#tombstones.granularityMs, () => {
      this.#arm();
      this.#reap();
    });
  }

  #reap(): void {
    const { context, holder, consensus } = this.#parts;
    const nowMs = context.clock.nowMs();
    const upToIndex = this.#tombstones.expire(nowMs);
    this.#tombstones.mark(holder.appliedIndex, nowMs);
    if (upToIndex === undefined) return;
    consensus.propose(entryOf(reapTombstonesCommand, { upToIndex })).catch((error: unknown) => {
      context.logger.warn('failed to reap tombstones', { upToIndex, error });
    });
  }
}
