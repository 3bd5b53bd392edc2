import { isDone, jsonOf, pairsOf } from './call.js';
import type { Client } from './client.js';
import type { Violation, WorkloadContext } from './workload.js';

export const FEDERATION = '/v1/operator/federation';
const LOOK_MS = 250;
/** `datacenter promote` goes on without silent datacenters after this time. */
const ANSWER_WAIT_MS = 3000;
/** A switch ends within 10 s, one way or the other. */
const RESULT_WAIT_MS = 12_000;

/** The fields of `GET /v1/operator/federation` that an operator acts on. */
export interface Status {
  readonly Primary: string;
  readonly Epoch: number;
  readonly State: string;
}

export async function statusAt(client: Client): Promise<Status | undefined> {
  return jsonOf<Status>(await client.get(FEDERATION, { timeoutMs: 2000 }));
}

/** Looks again and again until `holds` is true. @returns false if the time ran out. */
export async function within(
  { nowMs, sleep }: WorkloadContext,
  durationMs: number,
  holds: () => Promise<boolean>,
  lookMs: number = LOOK_MS,
): Promise<boolean> {
  for (const untilMs = nowMs() + durationMs; !(await holds()); await sleep(lookMs)) {
    if (nowMs() >= untilMs) return false;
  }
  return true;
}

/** The requests of `datacenter switch`. @returns whether the datacenter became the primary. */
export async function switchTo(context: WorkloadContext, datacenter: string): Promise<boolean> {
  const successor = context.client('operator', datacenter);
  const before = await statusAt(successor);
  if (!before?.Primary || before.Primary === datacenter) return false;
  const disturbance = context.timeline.begin('switch', [datacenter], context.nowMs());
  const primary = context.client('operator', before.Primary);
  const asked = await primary.put(`${FEDERATION}/switch?name=${datacenter}&epoch=${before.Epoch}`);
  const isSwitched = isDone(asked) && (await opensWithin(context, successor, RESULT_WAIT_MS));
  disturbance.untilMs = context.nowMs();
  return isSwitched;
}

/** The requests of `datacenter promote`. @returns whether the datacenter became the primary. */
export async function promote(context: WorkloadContext, datacenter: string): Promise<boolean> {
  const client = context.client('operator', datacenter);
  const before = await statusAt(client);
  if (before === undefined || before.Primary === datacenter) return false;
  context.timeline.begin('promote', [datacenter], context.nowMs());
  const path = `${FEDERATION}/promote?epoch=${before.Epoch}`;
  if (!isDone(await client.put(`${path}&without=nobody`))) return false;
  if (await opensWithin(context, client, ANSWER_WAIT_MS)) return true;
  const forced = await client.put(`${path}&without=silent`);
  return isDone(forced) && (await opensWithin(context, client, ANSWER_WAIT_MS));
}

function opensWithin(context: WorkloadContext, client: Client, waitMs: number): Promise<boolean> {
  return within(context, waitMs, async () => (await statusAt(client))?.State === 'open');
}

/**
 * Makes a backup of a datacenter, and restores it after `ageMs`. A local key that is written before
 * and after the backup shows whether the restore took effect.
 *
 * @returns whether it did, or the broken promise.
 */
export async function backUpAndRestore(
  context: WorkloadContext,
  datacenter: string,
  ageMs: number,
): Promise<boolean | Violation> {
  const { timeline, nowMs, federation } = context;
  const client = context.client('operator', datacenter);
  const startedAtMs = nowMs();
  const marker = `/v1/kv/backups/${startedAtMs.toFixed(0)}`;
  if (!isDone(await client.put(marker, 'before'))) return false;
  const backup = await client.agent.request('GET', '/v1/snapshot').catch(() => undefined);
  if (backup?.status !== 200 || !isDone(await client.put(marker, 'after'))) return false;
  await context.sleep(ageMs);
  const disturbance = timeline.begin('restore', [datacenter], nowMs());
  // Without `force`, a restore is refused while another voter is away, which is the hardest case.
  // Without `recover`, it is refused while a fault of the disk keeps the state from being saved.
  const restored = await client.agent
    .request('PUT', '/v1/snapshot?force&recover', { body: backup.bytes, timeoutMs: RESULT_WAIT_MS })
    .catch(() => undefined);
  federation.world.note(
    'operator',
    `restore of ${datacenter}: ${restored?.status} ${restored?.text}`,
  );
  if (restored?.status !== 200) return false;
  disturbance.untilMs = nowMs();
  const read = await client.get(`${marker}?consistent`);
  const value = pairsOf(read)[0]?.value;
  const isOnlyRestore = timeline.of('restore', startedAtMs).length === 1;
  if (value !== 'after' || !isOnlyRestore) return value === 'before';
  const detail = `${datacenter} acknowledged the restore, and still has a later write`;
  return { promise: "a restore brings back the backup's local keys", detail, calls: [read] };
}
