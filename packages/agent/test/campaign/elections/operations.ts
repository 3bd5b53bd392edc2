import type * as api from '@konsul/client/api';
import { eraseDisk } from '../../support/erase-disk.js';
import { isDone, jsonOf, outcomeOf } from '../call.js';
import { FEDERATION, statusAt, within } from '../operator.js';
import type { Violation, WorkloadContext } from '../workload.js';
import type { Observer } from './observer.js';

/** A promotion waits 15 s for an election. */
const PROMOTION_MS = 20_000;
const JOIN_MS = 150_000;
const LOOK_MS = 1000;
/** Clients use an emptied datacenter for up to this time before its operator takes it back. */
const OPERATOR_MS = 8000;

/** `datacenter promote`; if `isForced`, with `-without=majority`. */
export async function promote(
  context: WorkloadContext,
  observer: Observer,
  datacenter: string,
  isForced: boolean,
): Promise<boolean> {
  const client = context.client('operator', datacenter);
  const before = (await statusAt(client)) as api.FederationStatus | undefined;
  if (before?.Election === undefined) return false;
  const path = `${FEDERATION}/promote?epoch=${before.Epoch}`;
  const options = { timeoutMs: PROMOTION_MS };
  const asking = context.timeline.begin('switch', [datacenter], context.nowMs());
  const call = await client.put(`${path}&without=${isForced ? 'majority' : 'nobody'}`, '', options);
  asking.untilMs = context.nowMs();
  const after = jsonOf<api.FederationStatus>(call);
  if (
    after === undefined ? !isForced || outcomeOf(call) === 'refused' : after.Election !== undefined
  ) {
    return isDone(call);
  }
  observer.noteBypass(datacenter);
  if (after === undefined) return false;
  context.count('promotions that bypass the elections');
  return isDone(await client.put(`${FEDERATION}/promote?epoch=${after.Epoch}&without=silent`));
}

/** Removes a datacenter from the federation, and joins it again after `durationMs`. */
export async function remove(
  context: WorkloadContext,
  observer: Observer,
  datacenter: string,
  durationMs: number,
): Promise<boolean | Violation> {
  const client = context.client('operator', observer.primary);
  const epoch = (await statusAt(client))?.Epoch;
  if (epoch === undefined) return false;
  const disturbance = context.timeline.begin('remove', [datacenter], context.nowMs());
  const call = await client.put(`${FEDERATION}/remove?name=${datacenter}&epoch=${epoch}`);
  await context.sleep(durationMs);
  const violation = await rejoin(context, observer, datacenter);
  disturbance.untilMs = context.nowMs();
  return violation ?? isDone(call);
}

/** Destroys the data of all servers of a datacenter. They start again after `durationMs`. */
export async function empty(
  context: WorkloadContext,
  observer: Observer,
  datacenter: string,
  durationMs: number,
): Promise<boolean | Violation> {
  const { world } = context.federation;
  const agents = context.federation.namesIn(datacenter);
  // The end of another fault would start a server whose disk is half erased, or a stalled sync block.
  const isBusy = (['crash', 'slow-disk'] as const).some((type) =>
    context.timeline
      .of(type, context.nowMs())
      .some(({ targets }) => targets.some((name) => agents.includes(name))),
  );
  if (isBusy) return false;
  const disturbance = context.timeline.begin('empty', [datacenter], context.nowMs());
  for (const name of agents) world.crash(name);
  await Promise.all(agents.map((name) => eraseDisk(world.disk(name))));
  await context.sleep(durationMs);
  for (const name of agents) world.restart(name);
  await context.sleep(0, OPERATOR_MS);
  const violation = await rejoin(context, observer, datacenter);
  disturbance.untilMs = context.nowMs();
  return violation ?? true;
}

/** Repeats `datacenter federate` until the datacenter follows a primary that lists it. */
export async function rejoin(
  context: WorkloadContext,
  observer: Observer,
  datacenter: string,
): Promise<Violation | undefined> {
  const statusOf = async (name: string) =>
    (await statusAt(context.client('operator', name))) as api.FederationStatus | undefined;
  const isBack = async (): Promise<boolean> => {
    const [own, primary] = [await statusOf(datacenter), await statusOf(observer.primary)];
    if (own === undefined) return false;
    if (own.Members.length > 1) {
      const isSame = own.Federation === primary?.Federation && own.Removals === primary.Removals;
      return isSame && primary.State === 'open' && primary.Members.includes(datacenter);
    }
    const client = context.client('operator', datacenter);
    await client.put(`${FEDERATION}/join?name=${observer.primary}`, '', { timeoutMs: 3000 });
    return false;
  };
  if (await within(context, JOIN_MS, isBack, LOOK_MS)) return undefined;
  const detail = `${datacenter} is no member after ${JOIN_MS / 1000} s`;
  return { promise: 'a removed or emptied datacenter can join again', detail, calls: [] };
}

/** Takes `automatic_failover` and `witness` from a datacenter's settings for `durationMs`. */
export async function disable(
  context: WorkloadContext,
  _observer: Observer,
  datacenter: string,
  durationMs: number,
): Promise<boolean> {
  const { federation } = context;
  const servers = federation.namesIn(datacenter).map((name) => federation.agent(name));
  const disturbance = context.timeline.begin('disable', [datacenter], context.nowMs());
  const reloads = servers.map(async ({ running }) => {
    if (running === undefined) return false;
    const config = { ...running.config };
    const globalData = { ...config.globalData, automaticFailover: false, witness: false };
    // A reload never ends if its server crashes. The server then starts with the setting.
    void running.reload({ ...config, globalData, settings: { ...config.settings, globalData } });
    await context.sleep(durationMs);
    if (servers.some((server) => server.running === running)) void running.reload(config);
    return true;
  });
  const isDone = (await Promise.all(reloads)).includes(true);
  disturbance.untilMs = context.nowMs();
  return isDone;
}
