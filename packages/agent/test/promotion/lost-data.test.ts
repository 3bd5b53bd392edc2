import { describe, expect, test } from 'vitest';
import type { AgentPlace } from '../../src/testing/index.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';
import { electedOf, VOTER, withElections } from './elected-federation.js';
import { destroy, withoutFederation } from './emptied-datacenters.js';

const ONCE = 'PUT kv/global/once?cas=0';
const REGION = { Kind: 'region', Name: 'eu', Datacenters: ['dc1'], KeyPrefixes: ['eu/'] };

async function expectRefusal(
  asking: Promise<{ status: number; text: string }>,
  cause: RegExp,
  status = 500,
) {
  expect(await asking).toMatchObject({ status, text: expect.stringMatching(cause) });
}

test('an emptied first primary takes no global writes and shows no keys until it is back', async () => {
  await withElections({ serverCount: 3 }, async (scenario) => {
    const { federation, dc1, dc2, primaryOf, until, status } = scenario;
    await dc1.ok('PUT config?durable', REGION);
    expect(await dc1.ok(`${ONCE}&durable`, 'first')).toBe(true);
    const start = await destroy(scenario, 'dc1');
    const primary = await primaryOf('dc2', 'dc3');
    await start();
    await until(async () => (await status('dc1'))?.LastError.includes('federate') === true);
    await dc1.ok('PUT kv/eu/customer', 'secret');

    const listed = /counts it as a member of a federation whose data it has lost/;
    const reads = ['eu/customer?', 'e?recurse&', ...Array(9).fill('eu/customer?stale&')];
    await Promise.all([
      expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), listed),
      expectRefusal(dc1.ask(ONCE, 'again'), listed),
      expectRefusal(dc1.ask('GET kv/global/once?consistent'), listed, 503),
      expectRefusal(dc1.ask('GET config/region?consistent'), listed, 503),
      expectRefusal(dc1.ask('DELETE kv/global/once'), listed),
      expectRefusal(dc1.ask('PUT acl/policy', { Name: 'mine' }), listed),
      ...reads.map((path) => expectRefusal(dc2.ask(`GET kv/${path}dc=dc1`), /knows its regions/)),
    ]);
    await dc1.ok('PUT acl/token', { Local: true });
    await dc2.ok('GET catalog/nodes?dc=dc1');

    await dc1.ok(`PUT operator/federation/join?name=${primary}`);
    await until(async () => (await status('dc1'))?.State === 'level');
    await federation.sleep(2000);
    expect(await dc1.ok(`${ONCE}&durable`, 'again')).toBe(false);
    expect((await dc2.ask('GET kv/eu/customer?stale&dc=dc1')).text).toMatch(/by region "eu"/);
    expect((await dc2.ask('GET kv/other?stale&dc=dc1')).status).toBe(404);
  });
});

test('writes that reach an emptied primary wait for its successor', async () => {
  await withElections({}, async (scenario) => {
    const { dc1, dc2, until, status } = scenario;
    const Policies = [{ Name: 'global-management' }];
    const token = await dc2.ok<{ SecretID: string }>('PUT acl/token?durable', { Policies });
    await (await destroy(scenario, 'dc1'))();
    await until(async () => (await status('dc1'))?.LastError.includes('federate') === true);
    expect(await status('dc2')).toMatchObject({ Primary: 'dc1' });
    await Promise.all([dc2, dc2.as(token.SecretID)].map((caller) => caller.ok('PUT kv/global/a')));
    await expectRefusal(dc1.ask('GET kv/global/a'), /whose data it has lost/, 503);
  });
});

test('an emptied voter that hears of nobody calls no write durable', async () => {
  await withElections({}, async (scenario) => {
    const { dc1, cutOff, until, status } = scenario;
    await dc1.ok(`${ONCE}&durable`, 'first');
    const start = await destroy(scenario, 'dc1');
    const heal = cutOff('dc1');
    await start();
    await expectRefusal(dc1.ask(ONCE, 'again'), /it has just started/);
    await until(async () => (await status('dc1'))?.State === 'open');
    await expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), /knows no other member/);
    await expectRefusal(dc1.ask('GET kv/global/once?consistent'), /knows no other member/);
    expect((await dc1.ask('GET kv/local?consistent')).status).toBe(404);
    // The first datacenter of a new federation looks the same, and must create tokens for the others.
    await dc1.ok('PUT acl/token', {});

    heal();
    await until(async () => /counts it as a member/.test((await dc1.ask('PUT kv/global/a')).text));
  });
});

test('without elections, an emptied secondary that is cut off takes no global writes', async () => {
  await inFederation({ acl: false }, async (plain) => {
    const scenario = electedOf(plain);
    const { dc1, dc2, cutOff, until } = scenario;
    await dc1.ok(`${ONCE}&durable`, 'first');
    const start = await destroy(scenario, 'dc2');
    const heal = cutOff('dc2');
    await start();
    await expectRefusal(dc2.ask(ONCE, 'again'), /it has yet to join "dc1"/);
    await dc2.ok('PUT kv/local', 'x');
    heal();
    await until(async () => (await dc2.key('global/once'))?.value === 'first');
  });
});

test('an emptied voter whose areas were lost with its data calls no write durable', async () => {
  await withElections({ topology: 'areas', acl: false }, async (scenario) => {
    const { federation, dc1, primaryOf } = scenario;
    await dc1.ok(`${ONCE}&durable`, 'first');
    const start = await destroy(scenario, 'dc1');
    await primaryOf('dc2', 'dc3');
    await start();
    await expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), /"dc." has yet to answer/);
    await federation.sleep(45_000);
    await expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), /"dc." has yet to answer/);
    scenario.cutOff('dc1');
    await federation.sleep(95_000);
    await expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), /"dc." has yet to answer/);
  });
});

async function expectDurable(calls: DatacenterCalls): Promise<void> {
  const { text, headers } = await calls.ask(`${ONCE}&durable`, 'mine');
  expect([text.trim(), headers['x-konsul-durable']]).toEqual(['true', 'true']);
}

test('an emptied voter that finds only another emptied one searches on for five minutes', () => {
  const config = (): string => `${VOTER}
    primary_datacenter = ""
    retry_join_wan = ["10.1.0.1", "10.2.0.1", "10.3.0.1"]`;
  return withoutFederation({ config }, async ({ federation, dc1 }) => {
    await federation.sleep(6000);
    await expectRefusal(dc1.ask(`${ONCE}&durable`, 'again'), /retry_join_wan have yet to answer/);
    await federation.sleep(300_000);
    await expectDurable(dc1);
  });
});

describe('a datacenter that really stands alone', () => {
  test('takes durable writes from its first start, with automatic_failover', () =>
    withoutFederation({ datacenters: ['dc1'], config: () => VOTER }, async ({ dc1 }) => {
      await expectDurable(dc1);
      await dc1.ok('GET kv/global/once?consistent');
    }));

  test.each([
    ['no federation', ''],
    ['a federation of its own', 'dc2'],
  ])('answers a linked one that has %s, with automatic_failover', (_, primary) => {
    const config = ({ datacenter }: AgentPlace): string =>
      datacenter === 'dc1' ? VOTER : `primary_datacenter = "${primary}"`;
    return withoutFederation(
      { config, serverCount: 3 },
      async ({ federation, dc1, dc2, status }) => {
        await federation.sleep(primary === '' ? 0 : 15_000);
        await expectDurable(dc1);
        await federation.sleep(1000);
        for (let count = 0; count < 6; count += 1) await dc2.ok('GET kv/global/once?stale&dc=dc1');
        await dc2.ok('GET health/service/web?dc=dc1');
        expect((await status('dc1'))?.Members).not.toContain('dc2');
      },
    );
  });

  test('stops waiting for a linked one after force-leave, under a new leader', () => {
    const config = ({ datacenter }: AgentPlace): string =>
      datacenter === 'dc1' ? VOTER : 'primary_datacenter = ""';
    return withoutFederation({ config, serverCount: 3 }, async ({ federation, dc1, crash }) => {
      await expectDurable(dc1);
      crash('dc2');
      const hasFailed = async (): Promise<boolean> => {
        const members = await dc1.ok<{ Status: number }[]>('GET agent/members?wan');
        return members.filter(({ Status }) => Status !== 1).length === 3;
      };
      while (!(await hasFailed())) await federation.sleep(10_000);
      await dc1.ok('POST operator/raft/transfer-leader');
      await federation.sleep(6000);
      await expectRefusal(dc1.ask('PUT kv/global/a?durable'), /"dc2" has yet to answer/);
      for (const name of federation.namesIn('dc2'))
        await dc1.ok(`PUT agent/force-leave/${name}.dc2?wan`);
      await federation.sleep(5000);
      await dc1.ok('PUT kv/global/a?durable');
    });
  });

  test('is the primary before it has founded its federation, but no other one', () =>
    withoutFederation({}, async ({ dc1, dc2 }) => {
      const refusal = expectRefusal(dc2.ask('PUT kv/global/a', 'x'), /it has yet to join "dc1"/);
      await Promise.all([refusal, expectDurable(dc1)]);
    }));
});

test('a datacenter that was removed stands alone', async () => {
  await withElections({ acl: false }, async ({ dc1, dc3, until, status }) => {
    await dc1.ok('PUT operator/federation/remove?name=dc3&epoch=1');
    await until(async () => (await status('dc3'))?.State === 'none');
    const { headers } = await dc3.ask(`${ONCE}&durable`, 'mine');
    expect(headers['x-konsul-durable']).toBe('true');
    await dc1.ok('GET kv/global/once?dc=dc3');
    await dc3.ok('GET kv/global/once?consistent');
  });
});
