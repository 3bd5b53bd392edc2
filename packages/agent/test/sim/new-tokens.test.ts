import { expect, test } from 'vitest';
import type { MadeToken } from '../federation/global-pair.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';

const madeUp = (at: number): string => `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`;

test('a global token works in a secondary as soon as it is made', async () => {
  await inFederation({ serverCount: 3, clientCount: 1 }, async ({ federation, dc1 }) => {
    const requests = [
      ['GET', 'acl/token/self'],
      ['GET', 'catalog/nodes?stale'],
      ['GET', 'agent/self'],
      ['PUT', 'kv/a'],
    ] as const;
    const refused: string[] = [];
    for (const agent of federation.namesIn('dc2')) {
      for (const [method, path] of requests) {
        const { SecretID: token } = await dc1.ok<MadeToken>('PUT acl/token', {
          Policies: [{ Name: 'global-management' }],
        });
        const { status } = await federation.agent(agent).request(method, `/v1/${path}`, { token });
        if (status !== 200) refused.push(`${path} at ${agent}`);
      }
    }
    expect(refused).toEqual([]);
  });
});

test('made-up tokens share their questions to the primary, and need no answer', async () => {
  await inFederation({}, async ({ federation, dc1, dc2 }) => {
    const { world, sleep } = federation;
    const refuse = async (count: number): Promise<number> => {
      const startedAtMs = world.clock.nowMs();
      const asked = Array.from({ length: count }, (_, at) =>
        dc2.as(madeUp(at + 10)).ask('GET kv/a'),
      );
      for (const { status } of await Promise.all(asked)) expect(status).toBe(403);
      return world.clock.nowMs() - startedAtMs;
    };
    const before = await questionsTo(dc1);
    expect(await refuse(100)).toBeLessThan(300);
    expect((await questionsTo(dc1)) - before).toBeOneOf([1, 2]);

    world.pause('dc1-server1');
    expect(await refuse(1)).toBeLessThan(2100);
    expect(await refuse(1)).toBeLessThan(20);
    await sleep(30_000);
    expect(await refuse(1)).toBeLessThan(20);
  });
});

async function questionsTo(primary: DatacenterCalls): Promise<number> {
  type Load = { Endpoints: { Endpoint: string; Calls: number }[] };
  const [load] = await primary.ok<Load[]>('GET operator/top');
  return load?.Endpoints.find(({ Endpoint }) => Endpoint === 'ACL.ReplicationStatus')?.Calls ?? 0;
}
