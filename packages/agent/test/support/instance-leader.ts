import type { CheckRegistration } from '../../src/config/definitions.js';
import { nodeOf } from '../../src/features/data/agentless/addresses.js';
import { applyChange } from '../../src/features/data/agentless/changes.js';
import { putInstance, removeInstance } from '../../src/features/data/agentless/listing.js';
import {
  LivenessCore,
  type LivenessInput,
  type Write,
} from '../../src/features/data/agentless/liveness-core.js';
import type { CheckResult, Instance } from '../../src/features/data/agentless/model.js';
import { serviceDefinitionCodec } from '../../src/features/data/agentless/records.js';
import { instanceTable } from '../../src/features/data/agentless/table.js';
import { tableKey } from '../../src/store/byte-string.js';
import { Hooks } from '../../src/store/hooks.js';
import { demand } from '../../src/store/message.js';
import { emptyState, type State, treeOf } from '../../src/store/state.js';
import { StateTransaction } from '../../src/store/state-transaction.js';

export const GOOD: CheckResult = { status: 'passing', output: '', isSilent: false };
export const BAD: CheckResult = { status: 'critical', output: '', isSilent: false };
export const SILENT: CheckResult = { status: 'critical', output: '', isSilent: true };

const EMPTY_SERVICE = demand(serviceDefinitionCodec.decode(new Uint8Array()));
const addressOf = (at: number): string => `10.7.${at >> 8}.${at & 255}`;

/** A passing instance of `web` at an address of its own, with the checks `check-0` and so on. */
export function instanceAt(at: number, ...definitions: readonly CheckRegistration[]): Instance {
  const address = addressOf(at);
  return {
    node: nodeOf(address),
    id: 'web',
    service: { ...EMPTY_SERVICE, id: 'web', service: 'web', address },
    isBound: true,
    checks: definitions.map((definition, place) => ({ id: `check-${place}`, definition, ...GOOD })),
    maintenance: '',
    hidden: undefined,
    registrationIndex: 1,
  };
}

interface Entry {
  readonly dueMs: number;
  readonly reduce: (transaction: StateTransaction) => void;
  /** Undefined for a caller's entry, which the caller repeats if the leader changes. */
  readonly write: Write | undefined;
}

/** A `LivenessCore` with the real reducers and a slow log, on a time that the test moves. */
export class InstanceLeader {
  nowMs = 0;
  /** The time until an entry is applied. */
  lagMs: () => number = () => 0;
  /** Whether the core's writes fail. */
  isFailing = false;
  readonly writes: Write[] = [];
  core: LivenessCore = this.#newCore(false);
  #state: State = emptyState({ hooks: new Hooks([]) });
  #log: Entry[] = [];
  #index = 0;
  readonly #keys: string[] = [];

  rowOf(at: number): Instance | undefined {
    this.#keys[at] ??= tableKey(nodeOf(addressOf(at)), 'web');
    return treeOf(this.#state, instanceTable).get(this.#keys[at]);
  }

  /** `gone`, `hidden`, or the statuses of the checks. */
  shown(at: number): string {
    const row = this.rowOf(at);
    if (row === undefined) return 'gone';
    return row.hidden ? 'hidden' : row.checks.map(({ status }) => status).join();
  }

  register(instance: Instance, onApplied?: () => void): void {
    this.#propose((transaction) => {
      putInstance(transaction, { ...instance, registrationIndex: transaction.index }, 'dc1');
      onApplied?.();
    });
    this.run(0);
  }

  deregister(at: number, onApplied?: () => void): void {
    this.#propose((transaction) => {
      const row = this.rowOf(at);
      if (row !== undefined) removeInstance(transaction, row);
      onApplied?.();
    });
  }

  /** @returns whether a write has begun. */
  send(type: 'heartbeat' | 'probe', at: number, result: CheckResult = GOOD, place = 0): boolean {
    const of = this.rowOf(at);
    return of !== undefined && this.step({ type, of, checkId: `check-${place}`, result });
  }

  /** Begins a new leadership, in which the former leader's entries are lost. */
  elect(isIsolated = false): void {
    this.core = this.#newCore(isIsolated);
    this.#log = this.#log.filter(({ write }) => write === undefined);
    for (const { key, value } of treeOf(this.#state, instanceTable).entries(''))
      this.step({ type: 'row', key, instance: value });
  }

  /** Lets time pass, with each tick and entry on time. */
  run(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const [entryMs, tickMs] = [this.#log[0]?.dueMs, this.core.nextDeadlineMs()];
      const nextMs = Math.min(entryMs ?? Infinity, tickMs ?? Infinity);
      if (nextMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
      if (nextMs === entryMs) this.#apply(this.#log.shift() as Entry);
      else this.step({ type: 'tick' });
    }
    this.nowMs = endMs;
  }

  step(input: LivenessInput): boolean {
    const writes = this.core.step(input, this.nowMs);
    for (const write of writes) {
      this.writes.push(write);
      this.#propose((transaction) => {
        for (const change of write.changes) applyChange(transaction, change, 'dc1');
      }, write);
    }
    return writes.length > 0;
  }

  #newCore(isIsolated: boolean): LivenessCore {
    return new LivenessCore({ isIsolated, outputBytesMax: 4096, wallMs: () => this.nowMs });
  }

  #propose(reduce: Entry['reduce'], write?: Write): void {
    this.#log.push({ dueMs: this.nowMs + this.lagMs(), reduce, write });
  }

  #apply({ reduce, write }: Entry): void {
    const isApplied = write === undefined || !this.isFailing;
    this.#index += 1;
    const transaction = new StateTransaction(this.#state, this.#index);
    if (isApplied) reduce(transaction);
    const { state, touched } = transaction.commit();
    this.#state = state;
    for (const key of touched.find(({ table }) => table === instanceTable.name)?.keys ?? [])
      this.step({ type: 'row', key, instance: treeOf(state, instanceTable).get(key) });
    if (write !== undefined) this.step({ type: 'written', write, isApplied });
  }
}
