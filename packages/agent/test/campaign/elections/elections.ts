import type * as api from '@konsul/client/api';
import type { Fault } from '@konsul/simulation';
import { type Call, jsonOf } from '../call.js';
import { inflict } from '../faults.js';
import { backUpAndRestore, FEDERATION, switchTo, within } from '../operator.js';
import { type Action, datacentersOf, type Operation, type Shape, type Trigger } from '../script.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';
import { workloadNamed } from '../workloads/all.js';
import { Disks } from './disks.js';
import { Names } from './names.js';
import { Observer } from './observer.js';
import { disable, empty, promote, rejoin, remove } from './operations.js';
import { loseAsPromised } from './promised-loss.js';
import { ALL_VOTE } from './promises.js';
import { checkTimes } from './times.js';
import { holdTopology } from './topology.js';
import { Triggers } from './triggers.js';
import { bulkWrites, mixedWrites } from './writes.js';

/** As long as the recovery of a federation without elections may take. */
const VOTES_MS = 150_000;
const LOOK_MS = 500;
/** The primary counts a voter as reachable for four seconds after its last answer. */
const SILENCE_MS = 5000;
const SETTINGS = {
  voter: 'global_data { automatic_failover = true }',
  witness: 'global_data { witness = true }',
  member: '',
};

export function settingOf(shape: Shape, datacenter: string): string {
  const part = shape.parts?.[datacentersOf(shape).indexOf(datacenter)] ?? 'member';
  const isAsynchronous = part === 'voter' && shape.isAsynchronous;
  return `${SETTINGS[part]}${isAsynchronous ? '\nglobal_data { durable_writes = false }' : ''}`;
}

/** The part of a run that exists only where the datacenters elect their primary. */
export class Elections {
  readonly #context: WorkloadContext;
  readonly #voters: readonly string[];
  readonly #observer: Observer;
  readonly #names: Names;
  readonly #disks: Disks;
  readonly #triggers: Triggers;
  readonly #hub: string | undefined;
  readonly #late: Violation[] = [];
  /** The end of the last operation that took a vote away; Infinity while one runs. */
  #voteTakenAtMs: number | undefined;

  constructor(context: WorkloadContext, shape: Shape) {
    this.#context = context;
    this.#voters = datacentersOf(shape).filter((_, at) => shape.parts?.[at] !== 'member');
    this.#observer = new Observer(context);
    this.#names = new Names(context.federation, this.#observer);
    this.#disks = new Disks(context);
    this.#triggers = new Triggers(context);
    this.#hub = shape.topology === 'hub' ? context.datacenters[0] : undefined;
  }

  get violations(): readonly Violation[] {
    return [...this.#observer.violations, ...this.#disks.violations(this.#observer), ...this.#late];
  }

  /** Call it at the instant of each answer to a client. */
  onAnswer(call: Call): void {
    this.#disks.onAnswer(call);
    this.#triggers.onAnswer(call, this.#observer.primary);
  }

  /** @returns false if no such answer has come in time. */
  awaitAnswer(trigger: Trigger): Promise<boolean> {
    return this.#triggers.wait(trigger);
  }

  async begin(): Promise<Violation | undefined> {
    const violation = await this.awaitVotes();
    void this.#observer.watch();
    await this.#context.sleep(1);
    const { federation, count } = this.#context;
    const serverCount = federation.namesIn('dc1').length;
    count(
      `runs with ${this.#voters.length} voters of ${federation.datacenters.length} datacenters`,
    );
    count(`runs with ${serverCount} agents in each datacenter`);
    return violation;
  }

  /** Tests the last promise of failover. It follows all other checks, so it excuses none of them. */
  async end(): Promise<void> {
    const result = await loseAsPromised(this.#context, this.#observer, 0);
    if (typeof result !== 'boolean') this.#late.push(result);
    else this.#context.count(`runs that end ${result ? 'with a' : 'without a'} promised loss`);
  }

  workloadNamed(name: string): Workload {
    const all = [mixedWrites(this.#observer), bulkWrites(this.#observer)];
    return all.find((one) => one.name === name) ?? workloadNamed(name);
  }

  async inflict(context: WorkloadContext, fault: Fault, durationMs: number): Promise<void> {
    const lasting = this.#names.faults(fault).map((one) => inflict(context, one, durationMs));
    const timing = checkTimes(context, this.#observer, { fault, durationMs, hub: this.#hub });
    const [late] = await Promise.all([timing, ...lasting]);
    this.#late.push(...late);
  }

  /** @returns whether the operation took effect, or the broken promise. */
  async operate(
    context: WorkloadContext,
    action: Extract<Action, { readonly type: Operation | 'topology' }>,
    durationMs: number,
  ): Promise<boolean | Violation> {
    if (action.type === 'topology') return await holdTopology(context, action.layout, durationMs);
    const { type } = action;
    const datacenter = this.#names.datacenter(action.datacenter);
    const observer = this.#observer;
    if (type === 'lose') return await loseAsPromised(context, observer, durationMs);
    // A primary without the setting rightly leaves the elections off for good.
    if ((type === 'switch' || type === 'force') && !this.#voters.includes(datacenter)) return false;
    if (type === 'switch') return await switchTo(context, datacenter);
    if (type === 'promote' || type === 'force') {
      return await promote(context, observer, datacenter, type === 'force');
    }
    // "Restore one voter at a time": no design survives a majority that loses its data at once.
    if (!(await this.#takeVote())) return false;
    const operations = { remove, empty, disable };
    const result = await (type === 'restore'
      ? backUpAndRestore(context, datacenter, durationMs)
      : operations[type](context, observer, datacenter, durationMs));
    this.#voteTakenAtMs = context.nowMs();
    return result;
  }

  /** Waits until a primary is open, and all datacenters that offer a vote follow it. */
  async awaitVotes(): Promise<Violation | undefined> {
    const { sleep, nowMs, timeline } = this.#context;
    await sleep(Math.max(0, (this.#voteTakenAtMs ?? -SILENCE_MS) + SILENCE_MS - nowMs()));
    // A datacenter that had promoted itself learns of its removal only when the faults have ended.
    const removals = this.#observer.isBypassed ? timeline.of('remove') : [];
    for (const datacenter of removals.flatMap(({ targets }) => targets)) {
      await sleep(SILENCE_MS);
      const violation = await rejoin(this.#context, this.#observer, datacenter);
      if (violation !== undefined) return violation;
    }
    if (await within(this.#context, VOTES_MS, () => this.#hasAllVotes(), LOOK_MS)) return undefined;
    const calls = await Promise.all(this.#context.datacenters.map((name) => this.#ask(name)));
    const states = calls.map((call) => {
      const { Primary, Epoch, State, Reason, Election, LastError } =
        jsonOf<api.FederationStatus>(call) ?? {};
      return `\n  ${call.datacenter}: ${JSON.stringify([Primary, Epoch, State, Reason, Election, LastError])}`;
    });
    const detail = `not within ${VOTES_MS / 1000} s${states.join('')}`;
    return { promise: ALL_VOTE, detail, calls: calls.filter(({ status }) => status !== 200) };
  }

  async #takeVote(): Promise<boolean> {
    const lastMs = this.#voteTakenAtMs;
    if (lastMs !== undefined) {
      if (this.#context.nowMs() < lastMs + SILENCE_MS || !(await this.#hasAllVotes())) return false;
      if (this.#voteTakenAtMs !== lastMs) return false;
    }
    this.#voteTakenAtMs = Number.POSITIVE_INFINITY;
    return true;
  }

  async #hasAllVotes(): Promise<boolean> {
    const status = jsonOf<api.FederationStatus>(await this.#ask(this.#observer.primary));
    const reached = status?.Election?.Voters.filter(({ Reachable }) => Reachable) ?? [];
    return (
      status?.State === 'open' &&
      reached.map(({ Datacenter }) => Datacenter).join() === this.#voters.join()
    );
  }

  #ask(datacenter: string): Promise<Call> {
    return this.#context.client('votes', datacenter).get(FEDERATION, { timeoutMs: 1000 });
  }
}
