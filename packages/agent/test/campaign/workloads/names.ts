import { pick } from '@konsul/runtime';
import { jsonOf, outcomeOf } from '../call.js';
import { type Claim, checkNames } from '../checks/names.js';
import { FEDERATION } from '../operator.js';
import type { Ending, Workload, WorkloadContext } from '../workload.js';

/** Is in each entry of this workload, so that it writes back no other. */
const MARK = '00000000-0000-4000-8000-';

/** A kind of global entry with a field that must be unique, but is not the entry's id. */
interface Kind {
  readonly method: string;
  readonly path: string;
  readonly list: string;
  readonly field: string;
  /** The beginning of its keys in the list of set-aside items. */
  readonly prefix: string;
  readonly rest?: object;
}

const KINDS: readonly Kind[] = [
  {
    method: 'PUT',
    path: '/v1/acl/policy',
    list: '/v1/acl/policies',
    field: 'Name',
    prefix: 'acl-policy/',
  },
  {
    method: 'PUT',
    path: '/v1/acl/role',
    list: '/v1/acl/roles',
    field: 'Name',
    prefix: 'acl-role/',
  },
  {
    method: 'PUT',
    path: '/v1/acl/token',
    list: '/v1/acl/tokens',
    field: 'SecretID',
    prefix: 'acl-token/',
    rest: { Description: MARK },
  },
  {
    method: 'POST',
    path: '/v1/query',
    list: '/v1/query',
    field: 'Name',
    prefix: 'query/',
    rest: { Global: true, Service: { Service: 'db' } },
  },
];

/** All datacenters ask for the same name or secret at nearly the same time. */
export const names: Workload = {
  name: 'names',
  async run(context) {
    const claims: Claim[] = [];
    const rounds: Promise<unknown>[] = [];
    for (let count = 1; !context.isOver(); count += 1) {
      const { method, path, field, rest } = pick(context.rng, KINDS) as Kind;
      const name = MARK + String(count).padStart(12, '0');
      const claim = async (datacenter: string): Promise<void> => {
        await context.sleep(0, pick(context.rng, [0, 30, 200]));
        const body = { [field]: name, ...rest };
        const call = await context.client('namer', datacenter).call(method, path, { body });
        claims.push({ name, call });
        if (outcomeOf(call) === 'done') context.count('names granted');
        else if (/exists|in use|aliases/.test(call.text)) context.count('names refused');
      };
      rounds.push(...context.datacenters.map(claim));
      await context.sleep(300, 900);
    }
    await Promise.all(rounds);
    return async (end) => {
      await writeBack(context, end);
      return checkNames(claims, await namesAtEnd(context), context.timeline);
    };
  },
};

/** Writes back the entries that lost their name to the other side of a promotion, or tries to. */
async function writeBack(context: WorkloadContext, end: Ending): Promise<void> {
  const own = end.setAside.filter(
    ({ key, value }) => KINDS.some(({ prefix }) => key.startsWith(prefix)) && value?.includes(MARK),
  );
  for (const { datacenter, key, index } of own) {
    const client = context.client('namer', datacenter);
    const call = await client.put(`${FEDERATION}/set-aside`, [{ Key: key, Index: index }]);
    context.count(call.text.includes('"written"') ? 'write-backs done' : 'write-backs refused');
  }
  if (own.length > 0) await context.sleep(1500);
}

async function namesAtEnd(context: WorkloadContext): Promise<readonly string[]> {
  const client = context.client('namer');
  const lists = KINDS.map(async ({ list, field }) => {
    const entries = jsonOf<Record<string, string>[]>(await client.get(list)) ?? [];
    return entries.map((entry) => entry[field] ?? '');
  });
  return (await Promise.all(lists)).flat();
}
