import type { Clock } from '@konsul/runtime';
import type { LoadEffect, PersistEffect } from '../core/effect.js';
import type { FillMark } from '../core/filling.js';
import type { RaftInput } from '../core/input.js';
import { isRaftError } from '../errors.js';
import type { LogStore } from '../storage/raft-storage.js';

export interface LogEffectsParts {
  readonly logStore: LogStore;
  readonly clock: Clock;
  readonly input: (input: RaftInput) => void;
  readonly saveFillMark: (mark: FillMark) => Promise<void>;
  /** Called when a write has ended, before the core hears of it. */
  readonly onPersisted: (startedAtMs: number) => void;
  readonly onFault: (error: unknown) => void;
}

/** Executes a core's effects on its log store, and feeds their results back as inputs. */
export class LogEffects {
  readonly #parts: LogEffectsParts;

  constructor(parts: LogEffectsParts) {
    this.#parts = parts;
  }

  persist({ sequence, hardState, entries, snapshot, fillMark, mustSync }: PersistEffect): void {
    const { logStore, clock, input, saveFillMark, onPersisted, onFault } = this.#parts;
    const startedAtMs = clock.nowMs();
    const batch = { hardState, entries, reset: snapshot, mustSync };
    const writing =
      fillMark === undefined
        ? logStore.append(batch)
        : saveFillMark(fillMark).then(() => logStore.append(batch));
    writing.then(() => {
      onPersisted(startedAtMs);
      input({ type: 'persisted', sequence });
    }, onFault);
  }

  load({ requestId, fromIndex, toIndex, maxBytes }: LoadEffect): void {
    const { logStore, input, onFault } = this.#parts;
    logStore.read({ fromIndex, toIndex, bytesMax: maxBytes }).then(
      (entries) => input({ type: 'loaded', requestId, entries }),
      (error: unknown) => {
        if (isRaftError(error, 'LOG_COMPACTED')) input({ type: 'load-failed', requestId });
        else onFault(error);
      },
    );
  }

  compact(throughIndex: number): void {
    const { logStore, onFault } = this.#parts;
    logStore.compact(throughIndex).catch(onFault);
  }
}
