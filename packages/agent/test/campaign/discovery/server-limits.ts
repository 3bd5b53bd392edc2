import { isHeld, jsonOf } from '../call.js';
import { datacenterOf, type Fleet, serverOf } from './fleet.js';
import { type Instance, SERVICE } from './layout.js';
import { excuseLookupsAt, reload } from './machine-faults.js';
import { BOUNDS_MS, RENEWS } from './promises.js';

/** Above both shares at which a leader refuses writes. */
const FULL_PERCENT = 46;
const EMPTY_PERCENT = 10;
const FILLER_COUNT = 30;
const READ_RATE = 2;
const READ_PAUSE_MS = 100;
const RENEWAL_PAUSE_MS = 2000;

function serversOf(fleet: Fleet, datacenter: string): readonly string[] {
  const { agents } = fleet.context.federation;
  return agents.flatMap((one) => (one.isServer && one.datacenter === datacenter ? one.name : []));
}

/** An instance gets two new checks in place of its old one, while the heaps are full. */
export async function fullHeap(
  fleet: Fleet,
  instance: Instance,
  durationMs: number,
): Promise<void> {
  const { sleep } = fleet.context;
  const fill = (percent: number): void => {
    for (const name of serversOf(fleet, instance.datacenter)) fleet.heapOf(name).collectTo(percent);
  };
  const replace = async (checkCount: number): Promise<void> => {
    // A new check is critical until its first probe.
    const end = fleet.note({ kind: 'missing', reason: 'a new check', place: instance.id });
    const endDelay = fleet.note({ kind: 'late', reason: 'a new check', place: instance.id });
    await fleet.replaceChecks(instance, checkCount);
    end();
    endDelay();
  };
  fill(FULL_PERCENT);
  await sleep(2000);
  await replace(2);
  await sleep(durationMs);
  fill(EMPTY_PERCENT);
  await replace(1);
}

/** Critical instances without an agent make the service's list so long that it travels in parts. */
export async function longList(fleet: Fleet, node: string, durationMs: number): Promise<void> {
  const names = Array.from({ length: FILLER_COUNT }, (_, at) => `beside-${node}-${at}`);
  const Check = { Name: 'down', ServiceID: SERVICE, Status: 'critical', Notes: 'x'.repeat(3000) };
  const end = fleet.note({ kind: 'warned', reason: 'critical instances', place: node });
  for (const Node of names) {
    const body = { Node, Address: '192.0.2.1', Service: { Service: SERVICE }, Check };
    await fleet.insist(serverOf(node), 'PUT /v1/catalog/register', { body });
  }
  await fleet.context.sleep(durationMs);
  for (const Node of names) {
    await fleet.insist(serverOf(node), 'PUT /v1/catalog/deregister', { body: { Node } });
  }
  end();
}

/** Cached reads at a node exceed the servers' `request_limits`, while a session is renewed. */
export async function rateLimit(fleet: Fleet, node: string, durationMs: number): Promise<void> {
  const { context } = fleet;
  const { federation, nowMs, sleep } = context;
  const datacenter = datacenterOf(node);
  const setLimit = async (mode: 'enforcing' | 'disabled'): Promise<void> => {
    for (const name of serversOf(fleet, datacenter)) {
      const { limits } = federation.agent(name).running?.config ?? {};
      const requestLimits = { mode, readRate: READ_RATE, writeRate: -1 };
      if (limits !== undefined) await reload(fleet, name, { limits: { ...limits, requestLimits } });
    }
  };
  const created = await fleet.insist(node, 'PUT /v1/session/create', { body: { TTL: '10s' } });
  const renewal = `/v1/session/renew/${jsonOf<{ ID: string }>(created)?.ID}`;
  const reason = 'a rate limit';
  const ends = [
    fleet.note({ kind: 'unanswered', reason, place: datacenter }),
    ...federation.namesIn(datacenter).map((name) => excuseLookupsAt(fleet, name, reason)),
  ];
  await setLimit('enforcing');
  const untilMs = nowMs() + durationMs;
  const read = async (): Promise<void> => {
    const client = context.client('reader', node);
    for (; nowMs() < untilMs; await sleep(READ_PAUSE_MS)) void client.get('/v1/catalog/nodes');
  };
  const renew = async (): Promise<void> => {
    const client = context.client('holder', node);
    for (; nowMs() < untilMs; await sleep(RENEWAL_PAUSE_MS)) {
      const call = await client.put(renewal, '');
      if (isHeld(call) && call.returnedAtMs - call.calledAtMs < BOUNDS_MS.spread) continue;
      fleet.violations.push({ promise: RENEWS, detail: node, calls: [call] });
    }
  };
  await Promise.all([read(), renew()]);
  await setLimit('disabled');
  for (const end of ends) end(BOUNDS_MS.reconnect);
}
