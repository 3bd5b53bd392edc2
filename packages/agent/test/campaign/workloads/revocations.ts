import { pick } from '@konsul/runtime';
import { type Call, isHeld, isRead, jsonOf, outcomeOf } from '../call.js';
import { checkRevocation, type Revocation } from '../checks/revocations.js';
import type { Workload, WorkloadContext } from '../workload.js';

const SECRET_KEY = '/v1/kv/guarded/key';
const RULES = 'key_prefix "guarded/" { policy = "read" }';

interface Revoked extends Omit<Revocation, 'lastUses'> {
  readonly secret: string;
}

/** Each datacenter makes tokens, uses them, takes their right away, and tries them again. */
export const revocations: Workload = {
  name: 'revocations',
  allowsFallback: true,
  async run(context) {
    const lives: Promise<Revoked | undefined>[] = [];
    while (!context.isOver()) {
      lives.push(grantAndRevoke(context, `guard-${lives.length}`));
      await context.sleep(200, 900);
    }
    const all = (await Promise.all(lives)).filter((one) => one !== undefined);
    return async () => {
      const checks = all.map(async (one) => {
        const lastUses = await Promise.all(
          context.datacenters.map((name) => use(context, one.secret, name)),
        );
        return checkRevocation({ ...one, lastUses }, context.timeline);
      });
      return (await Promise.all(checks)).flat();
    };
  },
};

async function grantAndRevoke(
  context: WorkloadContext,
  name: string,
): Promise<Revoked | undefined> {
  const client = context.client('guard');
  const { datacenter } = client.agent;
  const policy = jsonOf<{ ID: string }>(
    await client.put('/v1/acl/policy', { Name: name, Rules: RULES }),
  );
  if (policy === undefined) return undefined;
  const creation = await client.put('/v1/acl/token', { Policies: [{ ID: policy.ID }] });
  const token = jsonOf<{ AccessorID: string; SecretID: string }>(creation);
  if (token === undefined || !isHeld(creation)) return undefined;
  const secret = token.SecretID;
  await context.sleep(0, 3000);
  // An agent caches an answer when it is asked for the second time.
  await use(context, secret, client.agent.name, '');
  if (!isRead(await use(context, secret, client.agent.name, '')) || context.isOver())
    return undefined;
  const [tokenPath, policyPath] = [
    `/v1/acl/token/${token.AccessorID}`,
    `/v1/acl/policy/${policy.ID}`,
  ];
  const ways = [
    () => client.delete(tokenPath),
    () => client.delete(tokenPath),
    () => client.put(tokenPath, { Policies: [] }),
    () => client.delete(policyPath),
    () => client.put(policyPath, { Name: name, Rules: '' }),
  ];
  const call = await (pick(context.rng, ways) as () => Promise<Call>)();
  context.count(`revocations ${outcomeOf(call)}`);
  const uses: Call[] = [];
  for (const waitMs of [0, 2000]) {
    await context.sleep(0, waitMs);
    // A default read is as good as a consistent one while no leader is being replaced.
    const isCalm = context.timeline.isCalm(call.calledAtMs, context.nowMs());
    uses.push(
      await use(context, secret, isCalm ? client.agent.name : datacenter, isCalm ? '' : undefined),
    );
  }
  context.count('uses denied', uses.filter(({ status }) => status === 403).length);
  return { secret, call, uses };
}

function use(
  context: WorkloadContext,
  token: string,
  place: string,
  query = '?consistent',
): Promise<Call> {
  return context.client('holder', place).get(SECRET_KEY + query, { token });
}
