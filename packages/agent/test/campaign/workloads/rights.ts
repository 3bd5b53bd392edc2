import { pick } from '@konsul/runtime';
import { isDone, isDurable, jsonOf } from '../call.js';
import { checkRights, type Use } from '../checks/rights.js';
import type { Workload, WorkloadContext } from '../workload.js';

const RULES = 'acl = "write"\nkey_prefix "global/rights/" { policy = "write" }';

/** A token that may write global data, as far as its rules go. */
interface Holder extends Pick<Use, 'tiedTo' | 'isLocal'> {
  readonly secret: string;
}

/** Local tokens, and global ones with and without a limit to one datacenter, try global writes. */
export const rights: Workload = {
  name: 'rights',
  async run(context) {
    const { datacenters, rng } = context;
    const [home = '', ...others] = datacenters;
    const made = await Promise.all([
      ...datacenters.map((name) => makeToken(context, { tiedTo: name, isLocal: true })),
      ...[undefined, home, pick(rng, others)].map((tiedTo) =>
        makeToken(context, { tiedTo, isLocal: false }),
      ),
    ]);
    const holders = made.filter((one) => one !== undefined);
    const uses: Promise<Use>[] = [];
    const useAll = (): void => {
      for (const holder of holders) uses.push(use(context, holder, uses.length));
    };
    for (; !context.isOver(); await context.sleep(1000, 2500)) useAll();
    await context.recovered;
    useAll();
    const all = await Promise.all(uses);
    return () => checkRights(all, home, context.timeline);
  },
};

async function makeToken(
  context: WorkloadContext,
  kind: Omit<Holder, 'secret'>,
): Promise<Holder | undefined> {
  const { tiedTo, isLocal } = kind;
  const client = context.client('administrator', tiedTo);
  const Name = `rights-${isLocal ? 'local' : 'global'}-${tiedTo ?? 'all'}`;
  const Datacenters = isLocal || tiedTo === undefined ? [] : [tiedTo];
  const policy = await client.put('/v1/acl/policy?durable', { Name, Rules: RULES, Datacenters });
  if (!isDurable(policy)) return undefined;
  const body = { Policies: [{ Name }], Local: isLocal };
  const token = await client.put(`/v1/acl/token${isLocal ? '' : '?durable'}`, body);
  const secret = jsonOf<{ SecretID: string }>(token)?.SecretID;
  return secret === undefined ? undefined : { ...kind, secret };
}

async function use(context: WorkloadContext, holder: Holder, count: number): Promise<Use> {
  const { secret: token, tiedTo, isLocal } = holder;
  const name = `${isLocal ? 'local' : 'global'} token of ${tiedTo ?? 'all'}`;
  const client = context.client(name, isLocal ? tiedTo : undefined);
  const call = await (pick(context.rng, [true, false])
    ? client.put(`/v1/kv/global/rights/${count}`, 'x', { token })
    : client.put('/v1/acl/token', { Policies: [{ Name: 'global-management' }] }, { token }));
  if (isDone(call) || call.status === 403) context.count(isDone(call) ? 'allowed' : 'denied');
  return { tiedTo, isLocal, call };
}
