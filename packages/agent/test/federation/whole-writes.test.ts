import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, kvOperation, type Scenario } from './simulated-calls.js';

const VOTERS = {
  datacenters: ['dc1', 'dc2', 'dc3'],
  config: () => 'global_data { automatic_failover = true, durable_writes = false }',
};

/** Watches the keys below a prefix in dc2 until there are `last`. @returns each number seen. */
async function keyCounts({ dc2 }: Scenario, prefix: string, last: number): Promise<number[]> {
  const counts: number[] = [];
  for (let index = 0; counts.at(-1) !== last;) {
    const answer = await dc2.ask(`GET kv/${prefix}?keys&index=${index}`);
    index = Number(answer.headers['x-consul-index']);
    counts.push(answer.status === 200 ? (answer.json() as string[]).length : 0);
  }
  return counts;
}

test('another datacenter shows a large transaction and a large deletion in one step each', () =>
  inFederation({}, async (scenario) => {
    const { dc1, federation } = scenario;
    const value = 'x'.repeat(140_000);
    const pair = keyCounts(scenario, 'global/pair/', 2);
    await federation.sleep(100);
    await dc1.ok(
      'PUT txn',
      ['a', 'b'].map((key) => kvOperation('set', `global/pair/${key}`, { value })),
    );
    expect(await pair).toEqual([0, 2]);

    for (let part = 0; part < 5; part += 1) {
      const keys = Array.from({ length: 128 }, (_, at) => `global/tree/${part}/${at}`);
      await dc1.ok(
        'PUT txn',
        keys.map((key) => kvOperation('set', key)),
      );
    }
    await scenario.inSync();
    const tree = keyCounts(scenario, 'global/tree/', 0);
    await federation.sleep(100);
    await dc1.ok('DELETE kv/global/tree/?recurse');
    expect(await tree).toEqual([640, 0]);
  }));

test('a primary delays writes while its majority is far behind, but fails none and lets revocations pass', () =>
  inFederation(VOTERS, async ({ dc1, federation, until }) => {
    const { world } = federation;
    const timed = async (line: string, body: string): Promise<number> => {
      const fromMs = world.clock.nowMs();
      await dc1.ok(line, body);
      return world.clock.nowMs() - fromMs;
    };
    const cut = () => world.block(federation.namesIn('dc1'), federation.namesIn('dc2', 'dc3'));
    const fallBehind = async (text: string): Promise<void> => {
      const value = text.repeat(400_000);
      await Promise.all([1, 2, 3].map((key) => dc1.ok(`PUT kv/global/${key}`, value)));
      await federation.sleep(20);
    };
    await until(async () => {
      const { Election } = await dc1.ok<api.FederationStatus>('GET operator/federation');
      return Election?.Voters.length === 3;
    });
    const { AccessorID } = await dc1.ok<{ AccessorID: string }>('PUT acl/token', {});
    await federation.sleep(1000);

    // The wait ends as soon as the majority has caught up.
    await fallBehind('x');
    const nearMs = await timed('PUT kv/global/near', 'x');
    expect(nearMs).toBeGreaterThan(20);
    expect(nearMs).toBeLessThan(1000);
    await federation.sleep(1000);

    cut();
    await fallBehind('y');
    const revocation = dc1.ask(`DELETE acl/token/${AccessorID}`);
    await federation.sleep(100);
    expect((await dc1.ask(`GET acl/token/${AccessorID}`)).status).not.toBe(200);
    // The lease lasts over three seconds. The last writes would outlast it if they waited.
    const writes: Promise<number>[] = [];
    for (let count = 0; count < 10; count += 1) {
      writes.push(timed(`PUT kv/global/late/${count}`, 'x'));
      await federation.sleep(330);
    }
    const seconds = (await Promise.all(writes)).map((ms) => Math.floor(ms / 1000));
    expect(seconds.join('')).toMatch(/^1+0+$/);
    await revocation;
  }));

test('the fallback is not delayed, since its writes of one name wait in line for a limited time', () => {
  return inFederation({ ...VOTERS, path: 'fallback' }, async ({ dc1, federation, until }) => {
    const { world } = federation;
    await until(async () => {
      const { Election } = await dc1.ok<api.FederationStatus>('GET operator/federation');
      return Election?.Voters.length === 3;
    });
    await federation.sleep(1000);
    world.block(federation.namesIn('dc1'), federation.namesIn('dc2', 'dc3'));
    const value = 'x'.repeat(400_000);
    await Promise.all([1, 2, 3].map((key) => dc1.ok(`PUT kv/global/${key}`, value)));
    await federation.sleep(20);
    const fromMs = world.clock.nowMs();
    const allow = (source: string) =>
      dc1.ok(`PUT connect/intentions/exact?source=${source}&destination=db`, { Action: 'allow' });
    await Promise.all([...'abcdefgh'].map(allow));
    expect(world.clock.nowMs() - fromMs).toBeLessThan(1000);
  });
});
