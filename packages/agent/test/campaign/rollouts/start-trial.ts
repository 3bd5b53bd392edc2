import { pick, type Rng, shuffle } from '@konsul/runtime/internal';
import { FAILURES, healthy } from '../../rollouts/application.js';
import { keys } from '../../rollouts/rollout-json.js';
import { type Call, isHeld, jsonOf, toBase64 } from '../call.js';
import type { Client } from '../client.js';
import type { WorkloadContext } from '../workload.js';
import {
  canaryOf,
  hasIntention,
  intentionPath,
  keyOf,
  NEW,
  type Plan,
  type Reaction,
  type Trial,
} from './trial.js';

const CARGOES = ['keys', 'prefix', 'allow', 'lift', 'policy'] as const;
const REACTIONS: readonly Reaction[] = [...FAILURES, 'check', 'vanish', 'hiccup', 'maintenance'];

export function oneOf<Item>(rng: Rng, items: readonly Item[]): Item {
  return pick(rng, items) as Item;
}

export function drawPlan({ rng, datacenters }: WorkloadContext, name: string): Plan {
  const [first = '', second = '', ...rest] = shuffle(rng, datacenters);
  return {
    name,
    cargo: oneOf(rng, CARGOES),
    waves: oneOf(rng, [
      [[first], [second, ...rest]],
      [[first], [second], rest],
      [[first, second], rest],
    ]),
    holdMs: oneOf(rng, [500, 1000, 2000, 4000]),
    reaction: oneOf(rng, [true, false, false]) ? oneOf(rng, REACTIONS) : undefined,
  };
}

/** Makes the items of a plan, and starts its rollout. @returns undefined if a fault prevents the former. */
export async function startTrial(context: WorkloadContext, plan: Plan): Promise<Trial | undefined> {
  const client = context.client(`${plan.name} operator`);
  const application = context.client(`${plan.name} application`, canaryOf(plan));
  const registrations = plan.reaction === undefined ? [] : healthy(plan.name);
  const [preparation, ...registered] = await Promise.all([
    prepare(client, plan),
    ...registrations.map((request) => application.put(...request)),
  ]);
  if (![...preparation, ...registered].every(isHeld)) return undefined;
  const token = preparation.find(({ path }) => path === '/v1/acl/token');
  const tokenPath = token && `${token.path}/${jsonOf<{ AccessorID: string }>(token)?.AccessorID}`;
  const lists = { steering: [], rivals: [], samples: [], bystanders: [], trespasses: [] };
  return { ...plan, ...lists, tokenPath, preparation, start: await start(client, plan) };
}

async function prepare(client: Client, plan: Plan): Promise<readonly Call[]> {
  const key = await client.put(`/v1/kv/${keyOf(plan, 'a')}`, 'old');
  if (!isHeld(key)) return [key];
  switch (plan.cargo) {
    case 'prefix':
      return [key, await client.put(`/v1/rollout-prefix/${keyOf(plan, '')}`, scheduleOf(plan))];
    case 'lift':
      return [key, await client.put(intentionPath(plan, 'web'), { Action: 'deny' })];
    case 'policy': {
      const policy = await client.put('/v1/acl/policy', { Name: plan.name });
      return [key, policy, await client.put('/v1/acl/token', { Policies: [{ Name: plan.name }] })];
    }
    default:
      return [key];
  }
}

function start(client: Client, plan: Plan): Promise<Call> {
  const { name, cargo } = plan;
  const names = [keyOf(plan, 'a'), keyOf(plan, 'b')];
  if (cargo === 'prefix') {
    const operations = names.map((Key) => ({ KV: { Verb: 'set', Key, Value: toBase64(NEW) } }));
    return client.put('/v1/txn', operations);
  }
  const Intention = { SourceName: 'web', DestinationName: name, Action: 'allow' };
  const Changes = [
    ...keys(Object.fromEntries(names.map((key) => [key, NEW]))),
    ...(hasIntention(plan) ? [{ Intention }] : []),
    ...(cargo === 'policy' ? [{ Policy: { Name: name }, Delete: true }] : []),
  ];
  return client.put('/v1/rollout', { ID: name, Changes, ...scheduleOf(plan) });
}

/** Leaves out the last wave, which the primary adds for all other datacenters. */
export function scheduleOf({ waves, holdMs }: Plan): object {
  return { Waves: waves.slice(0, -1), Hold: `${holdMs}ms` };
}

/** The id of a trial's rollout. Below a prefix only the answer to the write tells it. */
export function idOf({ name, cargo, start: { headers } }: Trial): string | undefined {
  return cargo === 'prefix' ? (headers['x-konsul-rollout'] as string | undefined) : name;
}
