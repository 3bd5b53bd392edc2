import type { ServerParts } from '../../../../../cluster/server-module.js';
import { entryOf } from '../../../../../store/command-set.js';
import { changeCommand } from '../../commands.js';
import type { Change } from '../../model.js';

/** An output has about a hundred bytes, so an entry stays small. */
const CHANGE_COUNT_MAX = 128;
const TASK = 'writing the results of external checks';

/** Writes the changed results of external checks, one entry at a time. */
export class ExternalResults {
  readonly #server: Pick<ServerParts, 'context' | 'consensus'>;
  readonly #pending = new Map<string, Change>();
  #isWriting = false;
  #isStopped = false;

  constructor(server: Pick<ServerParts, 'context' | 'consensus'>) {
    this.#server = server;
  }

  /** Replaces the check's unwritten result. A write that fails is not repeated: the next probe does that. */
  set(key: string, change: Change | undefined): void {
    if (change === undefined) this.#pending.delete(key);
    else this.#pending.set(key, change);
    if (!this.#isWriting && this.#pending.size > 0) void this.#write();
  }

  stop(): void {
    this.#isStopped = true;
    this.#pending.clear();
    this.#server.context.conditions.clear('task-failing', TASK);
  }

  async #write(): Promise<void> {
    const { context, consensus } = this.#server;
    this.#isWriting = true;
    while (this.#pending.size > 0) {
      const changes: Change[] = [];
      for (const [key, change] of this.#pending) {
        this.#pending.delete(key);
        if (changes.push(change) === CHANGE_COUNT_MAX) break;
      }
      try {
        await consensus.propose(
          entryOf(changeCommand, { datacenter: context.config.datacenter, changes }),
        );
        context.conditions.clear('task-failing', TASK);
      } catch (evidence) {
        if (!this.#isStopped) context.conditions.raise('task-failing', { subject: TASK, evidence });
      }
    }
    this.#isWriting = false;
  }
}
