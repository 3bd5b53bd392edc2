import type { StateMachineSnapshot } from '@konsul/raft';
import { AnswerTable } from '../../core/answer-table.js';
import { UNREADABLE } from '../../core/audit.js';
import type { OutcomeHash, SavedHash } from '../../core/outcome-hash.js';
import type { AuditPart, CommandContext, DiskMachine } from '../../group.js';
import { type Storage, WHOLE_STATE } from './storage.js';

/** The record with the index of the last entry that the state holds. */
const APPLIED = 'applied';
/** The record with the outcome hash. Release 0.4 lets it go stale, so it begins with its `applied`. */
const HASH = 'hash';

export class DiskStorage implements Storage {
  readonly isOnDisk = true;
  appliedIndex = 0;
  table: AnswerTable = new AnswerTable();
  readonly #machine: DiskMachine<unknown, unknown>;
  readonly #hash: OutcomeHash;
  readonly #changes = new Map<string, string | undefined>();

  /** @param machine - is open. */
  constructor(machine: DiskMachine<unknown, unknown>, hash: OutcomeHash) {
    this.#machine = machine;
    this.#hash = hash;
    this.reload();
  }

  transaction(work: () => void): void {
    const machine = this.#machine;
    machine.transaction(() => {
      work();
      this.#changes.set(APPLIED, String(this.appliedIndex));
      this.#changes.set(HASH, `${this.appliedIndex} ${JSON.stringify(this.#hash.saved)}`);
      for (const [key, value] of this.#changes) {
        if (value === undefined) machine.records.delete(key);
        else machine.records.set(key, value);
      }
      this.#changes.clear();
    });
  }

  advance(index: number): void {
    this.appliedIndex = index;
  }

  reload(): void {
    const records = new Map(this.#machine.records.entries());
    const [hashedIndex, json = ''] = records.get(HASH)?.split(' ') ?? [];
    this.appliedIndex = Number(records.get(APPLIED) ?? 0);
    const isCurrent = Number(hashedIndex) === this.appliedIndex;
    this.#hash.load(this.appliedIndex, isCurrent ? (JSON.parse(json) as SavedHash) : undefined);
    records.delete(APPLIED);
    records.delete(HASH);
    this.#changes.clear();
    this.table = new AnswerTable(records, (key, value) => this.#changes.set(key, value));
  }

  apply(command: unknown, context: CommandContext): unknown {
    return this.#machine.apply(command, context);
  }

  isFault(error: unknown): boolean {
    return this.#machine.isFault(error);
  }

  /** A driver's results hold values of its connection, such as a duration, so answers are not hashed. */
  outcomeOf(): number {
    return this.#machine.changedCount ?? 0;
  }

  nextPart(previous: unknown): AuditPart {
    return this.#machine.nextPart?.(previous) ?? WHOLE_STATE;
  }

  digest(part: unknown): number | undefined {
    try {
      return this.#machine.digest?.(part);
    } catch (error) {
      return this.isFault(error) ? UNREADABLE : undefined;
    }
  }

  snapshot(): StateMachineSnapshot | Promise<StateMachineSnapshot> {
    return this.#machine.snapshot();
  }

  async restore(index: number, data: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#machine.restore(data);
    this.reload();
    this.transaction(() => this.advance(index));
  }

  close(): void | Promise<void> {
    return this.#machine.close();
  }
}
