import { type Call, fromBase64, isDone, isHeld, isRead, jsonOf, pairsOf } from './call.js';
import { differenceOf } from './checks/copies.js';
import { FEDERATION, type Status, within } from './operator.js';
import type { Ending, SetAsideItem, Violation, WorkloadContext } from './workload.js';

/**
 * Two exchanges of state in the WAN pool, and a timeout. A server that restarts while it is cut off
 * may learn of a datacenter only by such an exchange, and a fault may have spoiled the first.
 */
const RECOVERY_MS = 150_000;
const LOOK_MS = 1000;
const EQUALITY_MS = 15_000;

/** The lists that hold all global data which workloads write. */
const GLOBAL_LISTS = [
  '/v1/kv/global/?recurse&stale',
  '/v1/acl/policies?stale',
  '/v1/acl/roles?stale',
  '/v1/acl/tokens?stale',
  '/v1/config/service-intentions?stale',
  '/v1/query?stale',
];

/** Waits until every agent reaches all datacenters and takes writes. No operator helps. */
export async function awaitRecovery(context: WorkloadContext): Promise<Violation | undefined> {
  const clients = context.federation.agents.map(({ name }) => context.client('recovery', name));
  const options = { timeoutMs: 2000 };
  let calls: readonly Call[] = [];
  const hasOnePrimary = async (): Promise<boolean> => {
    const asked = context.datacenters.map((name) => context.client('recovery', name));
    calls = await Promise.all(asked.map((client) => client.get(FEDERATION, options)));
    const all = calls.map((call) => jsonOf<Status>(call));
    return (
      new Set(all.map((status) => `${status?.Primary} ${status?.Epoch}`)).size === 1 &&
      all.every((status) => status?.State === 'open' || status?.State === 'level')
    );
  };
  const takesWrites = async (): Promise<boolean> => {
    const writes = clients.flatMap((client) =>
      ['recovery', 'global/recovery'].map((key) =>
        client.put(`/v1/kv/${key}/${client.agent.name}`, `${context.nowMs()}`, options),
      ),
    );
    calls = (await Promise.all(writes)).filter((call) => !isHeld(call));
    return calls.length === 0;
  };
  const reachesAll = async (): Promise<boolean> => {
    const reads = clients.flatMap((client) =>
      context.datacenters.map((name) => client.get(`/v1/kv/recovery?dc=${name}`, options)),
    );
    calls = (await Promise.all(reads)).filter((call) => !isRead(call));
    return calls.length === 0;
  };
  const isWell = async (): Promise<boolean> =>
    (await hasOnePrimary()) && (await reachesAll()) && (await takesWrites());
  if (await within(context, RECOVERY_MS, isWell, LOOK_MS)) return undefined;
  const detail = `it has not recovered ${RECOVERY_MS / 1000} s after the last fault`;
  return { promise: 'the federation recovers by itself', detail, calls };
}

/** Waits until all servers hold the same global data, and reads it. */
export async function awaitEnding(context: WorkloadContext): Promise<Ending | Violation> {
  const servers = context.federation.agents
    .filter(({ isServer }) => isServer)
    .map(({ name }) => context.client('ending', name));
  const promise = 'all copies of the global data end equal';
  let violation: Violation | undefined;
  let keys: Ending['keys'] = new Map();
  await within(context, EQUALITY_MS, async () => {
    for (const path of GLOBAL_LISTS) {
      const copies = await Promise.all(servers.map((client) => client.get(path)));
      const failed = copies.filter((call) => !isRead(call));
      const detail =
        failed.length > 0 ? 'a copy cannot be read' : differenceOf(copies.map(withoutLocal));
      violation = detail === undefined ? undefined : { promise, detail, calls: failed };
      if (violation !== undefined) return false;
      if (path !== GLOBAL_LISTS[0]) continue;
      keys = new Map(pairsOf(copies[0] as Call).map(({ key, value }) => [key, value]));
    }
    return true;
  });
  if (violation !== undefined) return violation;
  const lists = await Promise.all(
    context.datacenters.map((name) =>
      context.client('ending', name).get(`${FEDERATION}/set-aside`),
    ),
  );
  const failed = lists.filter((call) => !isDone(call));
  if (failed.length > 0) return { promise, detail: 'a list cannot be read', calls: failed };
  return { keys, setAside: lists.flatMap(setAsideIn) };
}

function withoutLocal(list: Call): Call {
  const entries = jsonOf<{ Local?: boolean }[]>(list);
  return entries ? { ...list, text: JSON.stringify(entries.filter(({ Local }) => !Local)) } : list;
}

function setAsideIn(list: Call): readonly SetAsideItem[] {
  type Item = { Key: string; Index: number; IsDeletion: boolean; Value: string | null };
  return (jsonOf<Item[]>(list) ?? []).map(({ Key, Index, IsDeletion, Value }) => ({
    datacenter: list.datacenter,
    key: Key,
    index: Index,
    value: IsDeletion ? undefined : fromBase64(Value),
  }));
}
