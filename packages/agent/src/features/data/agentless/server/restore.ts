import { paceOf, sleep } from '@konsul/runtime/internal';
import { PART_WEIGHT_MAX, weightOf } from '../../../../request/weight.js';
import { entryOf } from '../../../../store/command-set.js';
import { type State, treeOf } from '../../../../store/state.js';
import { isSame } from '../../../../store/structural-equality.js';
import { editCommand } from '../commands.js';
import { type Change, type Instance, isTtl } from '../model.js';
import { instanceTable } from '../table.js';
import { type LeaderParts, writeChanges } from './liveness.js';

const ENTRY_COUNT_MAX = 128;
const ATTEMPT_COUNT_MAX = 5;
const RETRY_MS = 1000;

/** The leader's work after a restore. An agent would send its services again, but most clients never do. */
export class AfterRestore {
  readonly #server: LeaderParts;
  readonly #before: State;
  readonly #isLeading: () => boolean;

  /** @param before - the state that the backup has replaced. */
  constructor(server: LeaderParts, before: State, isLeading: () => boolean) {
    this.#server = server;
    this.#before = before;
    this.#isLeading = isLeading;
  }

  async run(): Promise<void> {
    const ports = await this.#writeNewer();
    if (ports.size > 0) await this.#removeFormerOwners(ports);
  }

  /** Writes the instances that the restore has removed or set back. @returns their {@link portOf}. */
  async #writeNewer(): Promise<ReadonlySet<string>> {
    const pace = paceOf(this.#server.context.clock);
    const ports = new Set<string>();
    let batch: Instance[] = [];
    let weight = 0;
    const write = async (): Promise<void> => {
      const lost = batch.filter((instance) => this.#isLost(instance));
      const changes = lost.map((instance): Change => ({ type: 'restore', instance }));
      if (changes.length > 0) await writeChanges(this.#server, changes);
    };
    for (const { value } of treeOf(this.#before, instanceTable).entries('')) {
      await pace.spend();
      if (!this.#isLost(value)) continue;
      ports.add(portOf(value));
      batch.push(value);
      weight += weightOf(value);
      if (batch.length < ENTRY_COUNT_MAX && weight < PART_WEIGHT_MAX) continue;
      await this.#attempt(write);
      [batch, weight] = [[], 0];
    }
    if (batch.length > 0) await this.#attempt(write);
    return ports;
  }

  /**
   * Instances that only the backup has stay, until their checks find them dead. But the new owner of an
   * address and port would answer the probes of a former one for ever.
   */
  async #removeFormerOwners(ports: ReadonlySet<string>): Promise<void> {
    const { holder, consensus, context } = this.#server;
    const { datacenter, agentless } = context.config;
    const pace = paceOf(context.clock);
    for (const { key, value } of treeOf(holder.state, instanceTable).entries('')) {
      await pace.spend();
      const { node, id, service, checks } = value;
      const isProbed = checks.length > 0 && !checks.some(isTtl);
      if (!isProbed || !ports.has(portOf(value)) || !this.#isFromBackup(value)) continue;
      if (treeOf(this.#before, instanceTable).get(key) !== undefined) continue;
      const edit = { type: 'deregister' } as const;
      const input = { node, id, service: service.service, edit, datacenter, ...agentless };
      await this.#attempt(() => consensus.propose(entryOf(editCommand, input)));
    }
  }

  #isLost(instance: Instance): boolean {
    const found = treeOf(this.#server.holder.state, instanceTable).get(instanceTable.key(instance));
    if (found === undefined) return true;
    const { registrationIndex } = found;
    return this.#isFromBackup(found) && !isSame(found, { ...instance, registrationIndex });
  }

  #isFromBackup({ registrationIndex }: Instance): boolean {
    return registrationIndex <= this.#server.holder.restoredIndex;
  }

  async #attempt(write: () => Promise<unknown>): Promise<void> {
    for (let count = 1; this.#isLeading(); count += 1) {
      try {
        await write();
        return;
      } catch (error) {
        if (count === ATTEMPT_COUNT_MAX || !this.#isLeading()) throw error;
        await sleep(this.#server.context.clock, RETRY_MS);
      }
    }
    throw new Error('this server has lost the leadership');
  }
}

function portOf({ node, service }: Instance): string {
  return `${node} ${service.port}`;
}
