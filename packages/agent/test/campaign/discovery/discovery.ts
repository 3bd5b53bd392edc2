import { pick } from '@konsul/runtime';
import { formatStep, type Step } from '../script.js';
import type { Violation, WorkloadContext } from '../workload.js';
import { Fleet } from './fleet.js';
import { instanceEvents } from './instance-events.js';
import { judge } from './judge.js';
import {
  DETECTION_MS,
  INSTANCES,
  type InstanceEvent,
  NODES,
  type NodeEvent,
  SERVICE,
} from './layout.js';
import { type Answer, lookUp, PATHS, type Path, prepareQueries, watch } from './lookups.js';
import { inflictOn, restore } from './machine-faults.js';
import { nodeEvents } from './node-events.js';
import { BOUNDS_MS } from './promises.js';
import { demandNoReport } from './reports.js';
import { askAbout, collectVerdicts, judgeVerdict, type Said } from './verdicts.js';

/** After this time every path must show a change. */
const SETTLE_MS = DETECTION_MS + BOUNDS_MS.spread + BOUNDS_MS.summary + 1;
const PAUSE_MS_MAX = 800;

/** Plays the steps while callers look the service up, and compares each answer with the truth. */
export async function playDiscovery(
  steps: readonly Step[],
  contextOf: (concern: string, heading: string) => WorkloadContext,
  heapOf: Fleet['heapOf'],
  onLine?: (line: string) => void,
): Promise<readonly Violation[]> {
  const fleet = new Fleet(contextOf('fleet', 'checks'), heapOf);
  const callers = contextOf('callers', 'instances in answers');
  const { datacenters, nowMs, sleep, client } = callers;
  await Promise.all([fleet.start(), ...datacenters.map((name) => prepareQueries(fleet, name))]);
  await sleep(SETTLE_MS);

  const answers: Answer[] = [];
  const ask = async (path: Path, place?: string): Promise<void> =>
    void answers.push(await lookUp(callers, client('caller', place), path));
  const verdicts: Said[] = [];
  const askForVerdicts = async (): Promise<void> =>
    void verdicts.push(...(await Promise.all(NODES.map((node) => askAbout(fleet, node, SERVICE)))));
  const askAll = () =>
    Promise.all([
      askForVerdicts(),
      ...datacenters.flatMap((name) => PATHS.map((path) => ask(path, name))),
    ]);
  const askAtRandom = async (): Promise<void> => {
    for (; !fleet.isOver; await sleep(0, PAUSE_MS_MAX)) void ask(pick(callers.rng, PATHS) as Path);
  };
  await askForVerdicts();
  void askAtRandom();
  void collectVerdicts(fleet, verdicts);
  for (const name of datacenters) void watch(fleet, client('watcher', name), answers);

  await Promise.all(
    steps.map(async (step) => {
      await callers.federation.sleep(step.atMs);
      onLine?.(`${nowMs().toFixed(0)} ms ${formatStep(step)}`);
      await play(fleet, contextOf(formatStep({ ...step, durationMs: 0 }), 'faults'), step);
    }),
  );
  const ends = fleet.facts.filter(({ kind }) => kind !== 'capped').map(({ untilMs }) => untilMs);
  await sleep(Math.max(nowMs(), ...ends) - nowMs() + SETTLE_MS);
  await askAll();
  await Promise.all(NODES.map((node) => demandNoReport(fleet, node)));
  // A check that a fault has silently ended shows only when its instance dies.
  for (const instance of INSTANCES) fleet.beginOutage(instance, 'stop');
  await sleep(SETTLE_MS);
  await askAll();
  fleet.isOver = true;
  for (const said of verdicts) judgeVerdict(fleet, said);
  return [
    ...answers.flatMap((answer) => judge(fleet.facts, answer, callers.count)),
    ...fleet.violations,
  ];
}

async function play(fleet: Fleet, context: WorkloadContext, step: Step): Promise<void> {
  const { action, durationMs } = step;
  if (action.type === 'fault') return await inflictOn(fleet, context, action.fault, durationMs);
  if (action.type === 'restore')
    return await restore(fleet, context, action.datacenter, durationMs);
  if (action.type !== 'event') throw new Error(`a shape for discovery has no ${action.type}`);
  const { event, target } = action;
  const instance = INSTANCES.find(({ id }) => id === target);
  if (instance === undefined) await nodeEvents[event as NodeEvent](fleet, target, durationMs);
  else await instanceEvents[event as InstanceEvent](fleet, instance, durationMs);
  context.count(event);
}
