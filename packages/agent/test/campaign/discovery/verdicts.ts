import type * as api from '@konsul/client/api';
import { pick } from '@konsul/runtime';
import { type Call, jsonOf } from '../call.js';
import type { Fleet } from './fleet.js';
import { instancesAt, NODES, SERVICE } from './layout.js';
import { BOUNDS_MS, NO_FALSE_ALARM, NO_FALSE_WORKS } from './promises.js';
import { expectationOf, factsOf, type Lookup, overlaps } from './truth.js';

const PAUSE_MS_MAX = 3000;

/** All that Konsul says about a service at one agent. */
export interface Said extends Lookup {
  readonly calls: readonly Call[];
  /** Undefined if the agent did not explain the service. */
  readonly explanation: api.Explanation | undefined;
  /** The status in the list of services; undefined if the list failed or lacks the service. */
  readonly listed: string | undefined;
}

export async function askAbout({ context }: Fleet, agent: string, service: string): Promise<Said> {
  const client = context.client('operator', agent);
  const fromMs = context.nowMs();
  const calls = await Promise.all([
    client.get(`/v1/internal/explain/${service}`),
    client.get('/v1/internal/ui/services'),
  ]);
  const explanation = jsonOf<api.Explanation>(calls[0]);
  const row = jsonOf<api.UiService[]>(calls[1])?.find(({ Name }) => Name === service);
  return {
    calls,
    agent,
    datacenter: client.agent.datacenter,
    source: 'catalogue',
    fromMs,
    untilMs: context.nowMs(),
    explanation: explanation?.Name === service ? explanation : undefined,
    listed: row?.Verdict.Status,
  };
}

/** Asks for verdicts on the fleet's service until the run is over. */
export async function collectVerdicts(fleet: Fleet, all: Said[]): Promise<void> {
  const { rng, sleep } = fleet.context;
  for (; !fleet.isOver; await sleep(0, PAUSE_MS_MAX))
    void askAbout(fleet, pick(rng, NODES) as string, SERVICE).then((said) => all.push(said));
}

/** Compares a verdict with the instances that lookups must list or must drop at that time. */
export function judgeVerdict(fleet: Fleet, said: Said): void {
  const { explanation, listed, calls } = said;
  const instances = instancesAt(said.datacenter);
  const expected = instances.map((instance) => expectationOf(fleet.facts, instance, said));
  const facts = instances.flatMap((instance) => factsOf(fleet.facts, instance, said));
  const listedCount = expected.filter((one) => 'isListed' in one && one.isListed).length;
  const isDead = expected.every((one) => 'isListed' in one && !one.isListed);
  const mayFail = facts.some((fact) => fact.kind === 'unanswered' && overlaps(fact, said));
  const lately = { fromMs: said.fromMs - BOUNDS_MS.report, untilMs: said.untilMs };
  const isQuiet = !facts.some(
    (fact) => fact.reason !== 'not registered yet' && overlaps(fact, lately),
  );
  const demand = (promise: string, isKept: boolean): void => {
    fleet.context.count(`verdicts judged: ${promise}`);
    if (isKept) return;
    const detail = `${said.agent} says "${explanation?.Headline}", and lists it as ${listed}`;
    fleet.violations.push({ promise, detail, calls });
  };
  if (isDead) {
    demand(NO_FALSE_WORKS, explanation?.Working !== true && (listed ?? 'critical') === 'critical');
  } else if (listedCount === instances.length && isQuiet) {
    demand(NO_FALSE_ALARM, explanation?.Causes.length === 0 && listed === 'passing');
  } else if (listedCount > 0 && !mayFail) {
    demand(NO_FALSE_ALARM, explanation?.Working === true && listed !== 'critical');
  } else fleet.context.count('verdicts excused');
}
