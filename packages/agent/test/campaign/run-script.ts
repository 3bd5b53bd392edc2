import { pick } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import { SimulationError } from '@konsul/simulation';
import { latencyOf } from '../../src/testing/fault-script.js';
import type { SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import { type SetHeap, setHeaps } from '../support/set-heap.js';
import { simulateOnPath } from '../support/write-paths.js';
import { Client } from './client.js';
import { playDiscovery } from './discovery/discovery.js';
import { settingsOf } from './discovery/layout.js';
import { Elections, settingOf } from './elections/elections.js';
import { inflict } from './faults.js';
import { loseOneServer } from './minority/lose-one-server.js';
import { cutAndKill } from './minority/stated-tolerance.js';
import { backUpAndRestore, promote, switchTo } from './operator.js';
import { awaitEnding, awaitRecovery } from './recovery.js';
import { datacentersOf, formatStep, type Script, type Shape, type Step } from './script.js';
import { TAKEOVERS, Timeline } from './timeline.js';
import type { Check, Violation, WorkloadContext } from './workload.js';
import { workloadNamed } from './workloads/all.js';

const START_MS_MAX = 100;
const RUN_MS_MAX = 400_000;
const NO_FAILURE = 'no agent fails or hangs';

export interface RunResult {
  readonly violations: readonly Violation[];
  /** How often each kind of operation was acknowledged, and each fault and action took effect. */
  readonly counts: Readonly<Record<string, number>>;
  readonly traceHash: string;
  readonly virtualMs: number;
}

export interface RunOptions {
  /** Receives the agents' logs, the clients' calls and the faults, in their order. */
  readonly onLine?: ((line: string) => void) | undefined;
}

/** Runs a script against whole simulated agents, and checks the promises of its workloads. */
export async function runScript(script: Script, { onLine }: RunOptions = {}): Promise<RunResult> {
  const { delayMs, isFallback, parts, isAsynchronous, isDiscovery, ...shape } = script.shape;
  const logged: Violation[] = [];
  const heapOf = setHeaps();
  const federation = await simulateOnPath({
    seed: script.seed,
    datacenters: datacentersOf(script.shape),
    ...shape,
    path: isFallback ? 'fallback' : 'executed',
    config: ({ name, isServer, datacenter }) => {
      if (!isServer) return isDiscovery && settingsOf(name);
      return settingOf(script.shape, datacenter);
    },
    heap: ({ name, isServer }) => (isDiscovery && isServer ? heapOf(name) : undefined),
    // The times of the calls and of the agents' log lines tell runs apart, and cost much less.
    world: { tracesNetwork: false },
    latency: latencyOf({ delayMs }),
    onLog({ name }, line) {
      onLine?.(`${name}: ${line}`);
      if (!/INVARIANT_BROKEN|replicator stopped/.test(line)) return;
      logged.push({ promise: 'no invariant is broken', detail: `${name}: ${line}`, calls: [] });
    },
  });
  const { world } = federation;
  const run = new Run(federation, script.shape, onLine);
  try {
    await federation.run(
      () => (isDiscovery ? run.discover(script.steps, heapOf) : run.play(script.steps)),
      RUN_MS_MAX,
    );
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    run.violations.push({ promise: NO_FAILURE, detail: error.message, calls: [] });
  }
  const { counts } = run;
  const violations = [...logged, ...(run.elections?.violations ?? []), ...run.violations];
  if (isFallback) counts['shape: runs on the fallback path'] = 1;
  for (const { name, exits } of federation.agents) {
    for (const { atMs, reason } of exits) {
      // "An agent cannot start on a full disk."
      const fullDisks = run.timeline.of('disk-error', atMs - START_MS_MAX, atMs);
      if (reason !== '' && fullDisks.some(({ targets }) => targets.includes(name))) continue;
      const leaves = run.timeline.of('leave', atMs, atMs);
      if (reason === '' && leaves.some(({ targets }) => targets.includes(name))) continue;
      const detail = `${name} ended by itself at ${atMs.toFixed(0)} ms. ${reason}`;
      violations.push({ promise: NO_FAILURE, detail, calls: [] });
    }
  }
  return { violations, counts, traceHash: world.traceHash(), virtualMs: world.clock.nowMs() };
}

class Run {
  readonly violations: Violation[] = [];
  readonly counts: Record<string, number> = {};
  readonly #federation: SimulatedFederation;
  readonly #onLine: RunOptions['onLine'];
  readonly timeline = new Timeline();
  readonly #recovered: Promise<void>;
  readonly elections: Elections | undefined;
  #setRecovered = (): void => {};

  constructor(federation: SimulatedFederation, shape: Shape, onLine: RunOptions['onLine']) {
    this.#federation = federation;
    this.#onLine = onLine;
    this.#recovered = new Promise((resolve) => {
      this.#setRecovered = resolve;
    });
    this.elections =
      shape.parts && new Elections(this.#contextOf('observer', 'elections', 0), shape);
  }

  async discover(steps: readonly Step[], heapOf: (server: string) => SetHeap): Promise<void> {
    const contextOf = (concern: string, heading: string) => this.#contextOf(concern, heading, 0);
    this.violations.push(...(await playDiscovery(steps, contextOf, heapOf, this.#onLine)));
  }

  async play(steps: readonly Step[]): Promise<void> {
    const context = this.#contextOf('end', 'at the end', 0);
    const elections = this.elections;
    const unready = await elections?.begin();
    if (unready !== undefined) return void this.violations.push(unready);
    const played = steps.map((step) => this.#play(step));
    const trouble = played.filter((_, at) => steps[at]?.action.type !== 'workload');
    // Wait for all steps in a race, so that an error in a workload ends the run at once.
    const work = Promise.all(played);
    await Promise.race([Promise.all(trouble), work]);
    const relapse = (await elections?.awaitVotes()) ?? (await awaitRecovery(context));
    if (relapse !== undefined) return void this.violations.push(relapse);
    for (const one of this.timeline.disturbances)
      one.untilMs = Math.min(one.untilMs, context.nowMs());
    this.#setRecovered();
    const checks = await work;
    const end = await awaitEnding(context);
    if ('promise' in end) return void this.violations.push(end);
    context.count('items set aside', end.setAside.length);
    if (
      end.setAside.length > 0 &&
      this.timeline.of([...TAKEOVERS, 'remove', 'empty']).length === 0
    ) {
      const detail = end.setAside
        .map(({ datacenter, key }) => `${key} in ${datacenter}`)
        .join(', ');
      this.violations.push({ promise: 'only a promotion sets writes aside', detail, calls: [] });
    }
    for (const check of checks) this.violations.push(...((await check?.(end)) ?? []));
    await elections?.end();
  }

  async #play(step: Step): Promise<Check | undefined> {
    const { atMs, durationMs, action } = step;
    await this.#federation.sleep(atMs);
    if (step.trigger !== undefined && !(await this.elections?.awaitAnswer(step.trigger))) return;
    this.#onLine?.(`${this.#federation.world.clock.nowMs().toFixed(0)} ms ${formatStep(step)}`);
    // The duration is left out of the concern, so that a shortened step begins as the long one did.
    const concern = formatStep({ ...step, durationMs: 0 });
    if (action.type === 'workload') {
      const workload = this.elections?.workloadNamed(action.name) ?? workloadNamed(action.name);
      return await workload.run(this.#contextOf(concern, action.name, durationMs));
    }
    if (action.type === 'event') throw new Error(`${action.event} needs a shape for discovery`);
    if (action.type === 'minority') {
      const context = this.#contextOf(concern, 'loss of one server', durationMs);
      return void this.violations.push(...(await loseOneServer(context, action, durationMs)));
    }
    if (action.type === 'cut-and-kill') {
      const context = this.#contextOf(concern, 'stated tolerance', 0);
      return void this.violations.push(...(await cutAndKill(context, action.datacenter)));
    }
    const context = this.#contextOf(concern, action.type === 'fault' ? 'faults' : 'operator', 0);
    const note = (result: boolean | Violation): undefined => {
      if (typeof result !== 'boolean') this.violations.push(result);
      else context.count(result ? action.type : `${action.type} that failed`);
    };
    if (this.elections !== undefined) {
      if (action.type !== 'fault')
        return note(await this.elections.operate(context, action, durationMs));
      return void (await this.elections.inflict(context, action.fault, durationMs));
    }
    switch (action.type) {
      case 'fault':
        return void (await inflict(context, action.fault, durationMs));
      case 'switch':
        return note(await switchTo(context, action.datacenter));
      case 'promote':
        return note(await promote(context, action.datacenter));
      case 'restore':
        return note(await backUpAndRestore(context, action.datacenter, durationMs));
      default:
        throw new Error(`${action.type} needs a shape with elections`);
    }
  }

  #contextOf(concern: string, heading: string, durationMs: number): WorkloadContext {
    const federation = this.#federation;
    const { clock } = federation.world;
    const rng = federation.world.rng(concern);
    const untilMs = clock.nowMs() + durationMs;
    return {
      federation,
      datacenters: federation.datacenters,
      rng,
      timeline: this.timeline,
      recovered: this.#recovered,
      client: (name, place) => {
        const agents = federation.agents.filter(
          (agent) => place === undefined || agent.name === place || agent.datacenter === place,
        );
        return new Client(federation, name, pick(rng, agents) as SimulatedAgent, (call, line) => {
          this.#onLine?.(line);
          this.elections?.onAnswer(call);
        });
      },
      nowMs: () => clock.nowMs(),
      isOver: () => clock.nowMs() >= untilMs,
      sleep: (minMs, maxMs = minMs) => federation.sleep(randomBetween(rng, minMs, maxMs)),
      count: (what, amount = 1) => {
        const name = `${heading}: ${what}`;
        this.counts[name] = (this.counts[name] ?? 0) + amount;
      },
    };
  }
}
