import { paceOf } from '@konsul/runtime/internal';
import { LeaderWork } from '../../../../cluster/leader-work.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { writtenFormat } from '../../../../store/log-format.js';
import { treeOf } from '../../../../store/state.js';
import { hasAgent, withoutCheckSecrets } from '../../catalog/check-secrets.js';
import { registerCommand } from '../../catalog/commands.js';
import type { CatalogNode, HealthCheck } from '../../catalog/model.js';
import { checkTable, nodeTable } from '../../catalog/table.js';
import { txnCommand } from '../../transactions/commands.js';
import { txnApply } from '../../transactions/endpoints.js';
import { noRecord } from '../../transactions/messages.js';

const RETRY_MS_MAX = 60_000;
/** The most checks that are written at once. */
const BATCH_COUNT = 64;
/** The log format of transactions. */
const TXN_FORMAT = 2;

/**
 * Removes the secrets from the stored checks of agents. Data from before 0.4 has such checks,
 * also in a backup, so it looks once after each election and each restore.
 */
export class SecretSweeper {
  readonly #server: ServerParts;
  readonly #work: LeaderWork;
  readonly #stopListening: () => void;
  #isDue = false;

  constructor(server: ServerParts) {
    this.#server = server;
    const { clock, rng, logger } = server.context;
    this.#work = new LeaderWork({
      intervalMs: RETRY_MS_MAX,
      clock,
      rng,
      task: () => this.#sweepIfDue(),
      onError: (error) => logger.warn('failed to remove secrets from stored checks', { error }),
    });
    // `touched` is undefined when the whole state was replaced.
    this.#stopListening = server.holder.onChanged((touched) => {
      if (touched !== undefined) return;
      this.#isDue = true;
      this.#work.trigger();
    });
  }

  begin(): void {
    this.#isDue = true;
    this.#work.begin();
  }

  end(): void {
    this.#work.end();
  }

  stop(): void {
    this.#stopListening();
    this.#work.stop();
  }

  async #sweepIfDue(): Promise<void> {
    if (!this.#isDue) return;
    this.#isDue = false;
    try {
      await this.#sweep();
    } catch (error) {
      this.#isDue = true;
      throw error;
    }
  }

  async #sweep(): Promise<void> {
    const { clock, logger } = this.#server.context;
    const pace = paceOf(clock);
    const found: HealthCheck[] = [];
    let count = 0;
    const write = async (): Promise<void> => {
      const results = await Promise.all(found.splice(0).map((check) => this.#clean(check)));
      count += results.filter(Boolean).length;
    };
    for (const { value } of treeOf(this.#server.holder.state, checkTable).entries()) {
      if (!this.#work.isLeading) return;
      if (withoutCheckSecrets(value) !== value) found.push(value);
      if (found.length === BATCH_COUNT) await write();
      await pace.spend();
    }
    await write();
    if (count === 0) return;
    const message =
      'the requests of checks were readable in the catalog, and are removed; change the passwords in their URLs, headers and bodies';
    logger.warn(message, { checks: count });
  }

  /** Cleans the present version of a check. @returns whether it was written. */
  async #clean({ node: name, checkId }: HealthCheck): Promise<boolean> {
    const { holder, consensus } = this.#server;
    const node = treeOf(holder.state, nodeTable).get(tableKey(name));
    const stored = treeOf(holder.state, checkTable).get(tableKey(name, checkId));
    if (node === undefined || stored === undefined || !hasAgent(holder.state, node)) return false;
    const check = withoutCheckSecrets(stored);
    if (check === stored) return false;
    if (writtenFormat(holder.state) < TXN_FORMAT) {
      return !isFailure(await consensus.propose(registrationOf(node, check)));
    }
    const operations = [{ ...noRecord, verb: 'cas', sessionId: undefined, check }];
    const entry = entryOf(txnCommand, { operations, datacenter: '' });
    const items = txnApply.answer(await consensus.propose(entry));
    const isWritten = !isFailure(items) && items[0]?.error === undefined;
    // The write that came between may have kept the secrets, as a change of tags does.
    this.#isDue ||= !isWritten;
    return isWritten;
  }
}

/**
 * Writes a check in the first log format, which has no check-and-set. It may undo a result that is
 * just being written, until the agent's next comparison.
 */
function registrationOf(node: CatalogNode, check: HealthCheck): Uint8Array {
  return entryOf(registerCommand, { node, skipNodeUpdate: true, checks: [check] });
}
