import { type Call, isDone } from '../call.js';
import { within } from '../operator.js';
import { datacenterOf, type Fleet, serverOf } from './fleet.js';
import { instancesAt } from './layout.js';
import { BOUNDS_MS, NO_FALSE_REPORT, REPORTS_OUT_OF_DATE } from './promises.js';
import { expectationOf, overlaps } from './truth.js';

const LOOK_MS = 2000;

function explain({ context }: Fleet, node: string): Promise<Call> {
  return context.client('operator', serverOf(node)).get(`/v1/internal/explain/${node}`);
}

function isReported({ text }: Call): boolean {
  return text.includes('"health-out-of-date"');
}

/**
 * Waits while no update of a node can reach the servers. If a listed instance has been dead for the
 * bound at the end, the servers must report the node, since they cannot drop the instance.
 */
export async function demandReport(fleet: Fleet, node: string, durationMs: number): Promise<void> {
  const { nowMs, sleep, count } = fleet.context;
  const datacenter = datacenterOf(node);
  const start = {
    fromMs: nowMs(),
    untilMs: nowMs(),
    agent: '',
    datacenter,
    source: 'catalogue',
  } as const;
  const listed = instancesAt(node).filter((instance) => {
    const expected = expectationOf(fleet.facts, instance, start);
    return 'isListed' in expected && expected.isListed;
  });
  await sleep(durationMs);
  const bound = { fromMs: nowMs() - BOUNDS_MS.report, untilMs: nowMs() };
  const death = fleet.facts.find(
    ({ kind, place, fromMs, untilMs }) =>
      kind === 'dead' &&
      listed.some(({ id }) => id === place) &&
      fromMs <= bound.fromMs &&
      untilMs > bound.untilMs,
  );
  if (death === undefined) return;
  const isRestarted = fleet.context.timeline
    .of('crash')
    .some(
      (crash) => overlaps(crash, bound) && [node, serverOf(node)].includes(crash.targets[0] ?? ''),
    );
  count(`reports of outdated health ${isRestarted ? 'excused' : 'judged'}`);
  if (isRestarted) return;
  const call = await explain(fleet, node);
  if (isReported(call)) return;
  const detail = `${death.place} has been dead since ${death.fromMs.toFixed(0)} ms`;
  fleet.violations.push({ promise: REPORTS_OUT_OF_DATE, detail, calls: [call] });
}

/** After all repairs, the report must end. */
export async function demandNoReport(fleet: Fleet, node: string): Promise<void> {
  let calls: readonly Call[] = [];
  const isCurrent = async (): Promise<boolean> => {
    calls = [await explain(fleet, node)];
    return calls.every((call) => isDone(call) && !isReported(call));
  };
  if (await within(fleet.context, BOUNDS_MS.report, isCurrent, LOOK_MS)) return;
  fleet.violations.push({ promise: NO_FALSE_REPORT, detail: node, calls });
}
