import { failing } from '../../rollouts/application.js';
import { keys, registration } from '../../rollouts/rollout-json.js';
import { type Call, isDone, isHeld, jsonOf, outcomeOf, pairsOf } from '../call.js';
import type { Client } from '../client.js';
import type { WorkloadContext } from '../workload.js';
import { idOf, oneOf, scheduleOf } from './start-trial.js';
import {
  canaryOf,
  hasIntention,
  intentionPath,
  keyOf,
  policyPath,
  type Rival,
  type Trial,
} from './trial.js';

const RIVAL_COUNT_MAX = 4;

/** A client that acts while a rollout is under way, and notes its calls in the trial. */
type Meddler = (context: WorkloadContext, trial: Trial) => Promise<void>;

/** Lets a random choice of clients act on a rollout whose start was acknowledged. */
export async function meddle(context: WorkloadContext, trial: Trial): Promise<void> {
  const { rng } = context;
  const meddlers = [
    oneOf(rng, [pause, abort, undefined, undefined]),
    oneOf(rng, [compete, compete, undefined]),
    oneOf(rng, [standBy, trespass, undefined]),
    trial.tokenPath === undefined ? undefined : oneOf(rng, [rename, rename, revoke]),
  ];
  await Promise.all(
    meddlers.map(async (meddler) => {
      if (meddler === undefined) return;
      await context.sleep(0, 500 + 2 * trial.holdMs);
      await meddler(context, trial);
    }),
  );
}

/** Reacts to the arrival of a rollout's values in a datacenter. */
export async function react(context: WorkloadContext, trial: Trial, place: string): Promise<void> {
  const client = context.client(`${trial.name} application`, place);
  await Promise.all([
    sample(client, trial),
    place === canaryOf(trial) && fail(context, client, trial),
  ]);
}

async function sample(client: Client, trial: Trial): Promise<void> {
  if (!hasIntention(trial) && trial.cargo !== 'policy') return;
  const key = `/v1/kv/${keyOf(trial, 'b')}?consistent`;
  const item = hasIntention(trial) ? `${intentionPath(trial, 'web')}&` : `${policyPath(trial)}?`;
  const before = await client.get(key);
  trial.samples.push([before, await client.get(`${item}consistent`), await client.get(key)]);
}

async function fail(context: WorkloadContext, client: Client, trial: Trial): Promise<void> {
  const { name, reaction } = trial;
  if (reaction === undefined) return;
  await context.sleep(10, 400);
  const own = { node: name, service: name };
  if (reaction === 'maintenance') {
    const checkId = `_service_maintenance:${name}`;
    trial.harm = await client.put(...registration({ ...own, checkId, status: 'critical' }));
    if (isDone(trial.harm)) await client.put(...failing(name, 'check'));
    return;
  }
  trial.harm = await client.put(...failing(name, reaction === 'hiccup' ? 'restart' : reaction));
  if (reaction !== 'hiccup') return;
  await context.sleep(1000, 3500);
  trial.relief = await client.put(...registration({ ...own, checkId: 'restarted' }));
}

async function steer(context: WorkloadContext, trial: Trial, action: string): Promise<void> {
  const client = context.client(`${trial.name} operator`);
  const call = await client.put(`/v1/rollout/${idOf(trial)}/${action}`);
  trial.steering.push(call);
  if (isDone(call)) context.count(action);
}

const abort: Meddler = (context, trial) => steer(context, trial, 'abort');

const pause: Meddler = async (context, trial) => {
  await steer(context, trial, 'pause');
  await context.sleep(100, 2500);
  await steer(context, trial, 'continue');
};

/** Writes the rollout's items until one write is not refused, so that the last write is known. */
const compete: Meddler = async (context, trial) => {
  const { rng, datacenters } = context;
  for (let count = 0; count < RIVAL_COUNT_MAX; count += 1) {
    const client = context.client(
      `${trial.name} rival`,
      oneOf(rng, [canaryOf(trial), oneOf(rng, datacenters)]),
    );
    const isOnIntention = hasIntention(trial) && oneOf(rng, [true, true, false]);
    const rival = await oneOf(rng, isOnIntention ? intentionWrites : keyWrites)(client, trial);
    trial.rivals.push(rival);
    context.count(`writes of their items ${outcomeOf(rival.call)}`);
    if (outcomeOf(rival.call) !== 'refused') return;
    await context.sleep(100, 900);
  }
};

type RivalWrite = (client: Client, trial: Trial) => Promise<Rival>;

function keyWrite(result: string | undefined): RivalWrite {
  return async (client, trial) => {
    const path = `/v1/kv/${keyOf(trial, 'a')}`;
    const call = await (result === undefined ? client.delete(path) : client.put(path, result));
    return { call, item: 'a', result };
  };
}

/** If this write of a staged value were accepted, the value would reach all datacenters at once. */
const writeBack: RivalWrite = async (client, trial) => {
  const path = `/v1/kv/${keyOf(trial, 'a')}`;
  const [{ value = '', modifyIndex = 0 } = {}] = pairsOf(await client.get(path));
  const result = `${value}+`;
  return { call: await client.put(`${path}?cas=${modifyIndex}`, result), item: 'a', result };
};

function intentionWrite(item: Rival['item'], Action: 'deny' | undefined): RivalWrite {
  return async (client, trial) => {
    const path = intentionPath(trial, item);
    const call = await (Action === undefined ? client.delete(path) : client.put(path, { Action }));
    if (Action === undefined || !isHeld(call)) return { call, item, result: Action };
    return { call, item, result: Action, echo: await client.get(`${path}&consistent`) };
  };
}

const keyWrites = [keyWrite('rival'), keyWrite('old'), keyWrite(undefined), writeBack];
const intentionWrites = [
  intentionWrite('web', undefined),
  intentionWrite('web', 'deny'),
  intentionWrite('intruder', 'deny'),
];

const standBy: Meddler = async (context, trial) => {
  const client = context.client(`${trial.name} bystander`);
  const call = await client.put(`/v1/kv/${keyOf(trial, '').slice(0, -1)}-other`, 'free');
  trial.bystanders.push({ rule: 9, call });
};

const trespass: Meddler = async (context, trial) => {
  const client = context.client(`${trial.name} stranger`);
  const start = (Changes: readonly object[], options = {}): Promise<Call> =>
    client.put('/v1/rollout', { Changes, ...scheduleOf(trial) }, options);
  const anonymous = { token: '' };
  const [rule, send] = oneOf(context.rng, [
    [12, () => start(keys({ [keyOf(trial, 'c')]: 'stranger' }), anonymous)],
    [12, () => client.put(`/v1/rollout/${idOf(trial)}/abort`, '', anonymous)],
    [13, () => start([{ Token: { Description: trial.name } }])],
  ] as const);
  trial.trespasses.push({ rule, call: await send() });
};

const rename: Meddler = async (context, trial) => {
  const client = context.client(`${trial.name} administrator`, canaryOf(trial));
  const path = trial.tokenPath ?? '';
  const token = jsonOf<object>(await client.get(path));
  if (token === undefined) return;
  trial.rename = await client.put(path, { ...token, Description: 'renamed' });
  context.count(`renamed tokens ${outcomeOf(trial.rename)}`);
};

const revoke: Meddler = async (context, trial) => {
  const call = await context.client(`${trial.name} administrator`).delete(trial.tokenPath ?? '');
  trial.bystanders.push({ rule: 13, call });
};
