import { silentLogger, writeFileAtomically } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { emptyToken } from '../../src/features/access/acl/built-in.js';
import {
  type AclBootstrapOptions,
  bootstrap,
} from '../../src/features/access/acl/server/acl-bootstrap.js';
import { inFederation, type Scenario, startScenario } from './simulated-calls.js';

/** Asks for another first token, and writes the number in the refusal into the reset file. */
async function allowReset({ federation, dc1 }: Scenario, given?: string): Promise<string> {
  const number =
    given ?? /reset index: (\d+)/.exec((await dc1.ask('PUT acl/bootstrap')).text)?.[1] ?? '';
  const disk = federation.world.disk('dc1-server1');
  await writeFileAtomically(disk, '/data', 'acl-bootstrap-reset', Buffer.from(number));
  return number;
}

test('the number for another first token can be used once, also in a federation', () =>
  inFederation({}, async (scenario) => {
    const number = await allowReset(scenario);
    expect(await scenario.dc1.ok('PUT acl/bootstrap')).toHaveProperty('SecretID');
    await allowReset(scenario, number);
    expect((await scenario.dc1.ask('PUT acl/bootstrap')).text).toMatch(
      /Invalid bootstrap reset index/,
    );
  }));

test('the caller gets a first token that was written, even if the leadership is lost right afterwards', () =>
  inFederation({}, async (scenario) => {
    await allowReset(scenario);
    const options = {
      datacenter: 'dc1',
      dataDirectory: '/data',
      disk: scenario.federation.world.disk('dc1-server1'),
      holder: { state: await scenario.dc1.state() },
      writeGlobally: async () => ({ answer: { token: emptyToken }, isHeld: true }),
      consensus: { propose: () => Promise.reject(new Error('No cluster leader')) },
      logger: silentLogger,
    } as unknown as AclBootstrapOptions;
    expect((await bootstrap(options, emptyToken)).token).toBe(emptyToken);
  }));

test("a datacenter reports the primary's index up to which it has policies and tokens", () =>
  inFederation({}, async ({ dc1, dc2, inSync }) => {
    const held = async () =>
      (await dc2.ok<{ ReplicatedIndex: number }>('GET acl/replication')).ReplicatedIndex;
    const before = await held();
    await dc1.ok('PUT acl/policy', { Name: 'new' });
    const index = Number((await dc1.ask('GET acl/policies')).headers['x-consul-index']);
    expect(before).toBeLessThan(index);
    await inSync();
    expect(await held()).toBeGreaterThanOrEqual(index);
  }));

test('a datacenter that may not join gets an error that names the token without the right', async () => {
  await expect(
    startScenario({ config: () => 'acl { tokens { replication = "anonymous" } }' }),
  ).rejects.toThrow(
    /the other datacenter refuses: .*'acl:write'.*; the token acl\.tokens\.replication of the servers/,
  );
});
