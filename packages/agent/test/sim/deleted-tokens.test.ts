import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import type { FederationOptions } from '../../src/testing/index.js';
import type { MadeToken } from '../federation/global-pair.js';
import { type Scenario, startScenario } from '../federation/simulated-calls.js';
import { setHeaps } from '../support/set-heap.js';

const BOUND_MS = 10_000;
const VALUE_BYTES = 500_000;
const READER = 'key_prefix "" { policy = "read" }';
const FEDERATION = 'operator/federation';
const latency = { type: 'uniform', minMs: 100, maxMs: 101 } as const;
const madeUp = (at: number): string => `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`;

/** A federation whose last datacenter, the site, can be put behind bulk data at 256 kbit/s. */
function siteOf(scenario: Scenario) {
  const { federation, dc1, until } = scenario;
  const { world, namesIn, datacenters, sleep } = federation;
  const site = datacenters.at(-1)!;
  const [inside, outside] = [namesIn(site), namesIn(...datacenters.slice(0, -1))];
  const statusAt = async (name: string, token: string, path = 'kv/a?stale') =>
    (await federation.agent(name).request('GET', `/v1/${path}`, { token })).status;
  const statuses = (token: string, path?: string) =>
    Promise.all(inside.map((name) => statusAt(name, token, path)));
  const all = (status: number) => inside.map(() => status);
  let policyCount = 0;
  return {
    ...scenario,
    inside,
    statusAt,
    statuses,
    all,
    async makeToken(rules = READER, more: object = {}) {
      policyCount += 1;
      const Name = `policy-${policyCount}`;
      await dc1.ok('PUT acl/policy', { Name, Rules: rules });
      return await dc1.ok<MadeToken>('PUT acl/token', { Policies: [{ Name }], ...more });
    },
    remove: ({ AccessorID }: MadeToken, at = dc1) => at.ask(`DELETE acl/token/${AccessorID}`),
    async fillLink(megabytes: number) {
      await federation.agent(site).request('PUT', '/v1/kv/a', { body: 'a' });
      await sleep(3000);
      const thin = { latency, bandwidthBytesPerMs: 32 };
      world.degrade(thin, { from: outside, to: inside });
      world.degrade(thin, { from: inside, to: outside });
      const rng = seededRng(1);
      for (let key = 1; key <= (megabytes * 1e6) / VALUE_BYTES; key += 1) {
        const words = new Uint32Array(VALUE_BYTES / 4).map(() => rng.uint32());
        const body = new Uint8Array(words.buffer);
        await federation.agent('dc1').request('PUT', `/v1/kv/global/${key}`, { body });
      }
      await dc1.ok('PUT kv/global/last', 'x');
    },
    isBehind: async () =>
      (await statusAt(inside[0]!, federation.token, 'kv/global/last?stale')) === 404,
    /** Every agent of the site must give this status within the bound. */
    async expectSoon(token: string, status: number, path?: string) {
      const startMs = world.clock.nowMs();
      await until(async () => (await statuses(token, path)).every((one) => one === status));
      expect(world.clock.nowMs() - startMs).toBeLessThan(BOUND_MS);
    },
    async questionCount() {
      type Load = { Endpoints: { Endpoint: string; Calls: number }[] };
      const loads = await dc1.ok<Load[]>('GET operator/top');
      const rows = loads.flatMap(({ Endpoints }) => Endpoints);
      return rows.find(({ Endpoint }) => Endpoint === 'ACL.TokenChanges')?.Calls ?? 0;
    },
  };
}

async function atSite(
  options: Partial<FederationOptions>,
  play: (site: ReturnType<typeof siteOf>) => Promise<void>,
): Promise<void> {
  const scenario = await startScenario({ topology: 'hub', latency, ...options });
  await scenario.federation.run(() => play(siteOf(scenario)), 3_600_000);
}

test('the deletion of a bootstrap token overtakes bulk data, and so does its undo', async () => {
  await atSite({ clientCount: 1 }, async ({ dc1, makeToken, remove, fillLink, ...site }) => {
    const token = await makeToken(READER, { Description: 'Initial Management Token' });
    await fillLink(4);
    await remove(token);
    await site.expectSoon(token.SecretID, 403);
    await dc1.ok(`PUT global/undo/acl-token/${token.AccessorID}`);
    await site.expectSoon(token.SecretID, 200);
    expect(await site.isBehind()).toBe(true);
  });
});

test('a rotation behind 10 MB takes effect at every agent, also for the replication token', async () => {
  await atSite({ serverCount: 3, clientCount: 1 }, async (site) => {
    const { dc2, federation, makeToken, remove, statuses, all, expectSoon } = site;
    const old = await makeToken();
    const replication = await makeToken(`acl = "write"\n${READER}`);
    const setReplication = async ({ SecretID: Token }: MadeToken) => {
      for (const name of site.inside.filter((one) => one.includes('server'))) {
        const body = { Token };
        const path = '/v1/agent/token/replication';
        expect(await federation.agent(name).request('PUT', path, { body })).toMatchObject({
          status: 200,
        });
      }
    };
    await setReplication(replication);
    await site.fillLink(10);
    expect(await statuses(old.SecretID)).toEqual(all(200));

    const next = await makeToken();
    await remove(old);
    await remove(replication);
    expect(await statuses(next.SecretID)).toEqual(all(200));
    await expectSoon(old.SecretID, 403);
    await expectSoon(replication.SecretID, 403);
    const nextReplication = await makeToken(`acl = "write"\n${READER}`);
    await setReplication(nextReplication);
    for (const path of ['kv/a', 'acl/token/self?expanded', 'acl/policies']) {
      expect(await statuses(nextReplication.SecretID, path), path).toEqual(all(200));
    }
    expect(await dc2.as(next.SecretID).ask('PUT kv/a', 'b')).toMatchObject({ status: 403 });
    expect(await site.isBehind()).toBe(true);
  });
});

test('a rotation holds while 10 MB arrive in pieces, and afterwards', async () => {
  await atSite({}, async (site) => {
    const { federation, statuses, all } = site;
    const old = await site.makeToken();
    await site.fillLink(10);
    const next = await site.makeToken();
    await site.remove(old);
    await site.expectSoon(old.SecretID, 403);
    let roundCount = 0;
    for (; await site.isBehind(); roundCount += 1) {
      expect(await statuses(old.SecretID)).toEqual(all(403));
      expect(await statuses(next.SecretID)).toEqual(all(200));
      await federation.sleep(5000);
    }
    expect(roundCount).toBeGreaterThan(30);
    await federation.sleep(5000);
    expect(await statuses(old.SecretID)).toEqual(all(403));
    expect(await statuses(next.SecretID)).toEqual(all(200));
  });
});

test('a deletion ends cached answers, DNS answers and open queries, and an undo lifts it', async () => {
  await atSite({ clientCount: 1 }, async (site) => {
    const { dc1, dc2, federation, statuses, all, expectSoon } = site;
    const token = await site.makeToken(`${READER}\nnode_prefix "" { policy = "read" }`);
    const { SecretID } = token;
    await site.fillLink(2);
    for (const name of site.inside) {
      const body = { Token: SecretID };
      await federation.agent(name).request('PUT', '/v1/agent/token/dns', { body });
    }
    const addressCounts = () =>
      Promise.all(
        site.inside.map(async (name) => {
          const { answers } = await federation.agent(name).resolve('dc2-server1.node.consul');
          return answers.length;
        }),
      );
    for (let count = 0; count < 3; count += 1) {
      expect(await statuses(SecretID, 'kv/a')).toEqual(all(200));
      expect(await statuses(SecretID)).toEqual(all(200));
      expect(await addressCounts()).toEqual(all(1));
    }
    const waiting = statuses(SecretID, `kv/a?index=${(await dc2.key('a'))?.index}&wait=40s`);

    await site.remove(token);
    await expectSoon(SecretID, 403);
    expect(await statuses(SecretID, 'kv/a')).toEqual(all(403));
    expect(await addressCounts()).toEqual(all(0));
    await dc2.ok('PUT kv/a', 'hidden');
    expect(await waiting).toEqual(all(403));

    await dc1.ok(`PUT global/undo/acl-token/${token.AccessorID}`);
    expect(await statuses(SecretID)).toEqual(all(200));
    expect(await site.isBehind()).toBe(true);
  });
});

test('a refusal outlasts a change of the leader and a cut link, and returns after a restart', async () => {
  await atSite({ serverCount: 3 }, async (site) => {
    const { dc2, federation, statusAt, statuses, all, inside } = site;
    const { world, sleep } = federation;
    const [gone, kept] = [await site.makeToken(), await site.makeToken()];
    await site.fillLink(4);
    await site.remove(gone);
    await site.expectSoon(gone.SecretID, 403);

    const address = await dc2.ok<string>('GET status/leader');
    const leader = inside.find((name) => address.startsWith(federation.agent(name).address))!;
    world.crash(leader);
    for (let count = 0; count < 10; count += 1) {
      for (const name of inside.filter((one) => one !== leader)) {
        expect(await statusAt(name, gone.SecretID)).toBe(403);
        expect(await statusAt(name, kept.SecretID)).toBe(200);
      }
      await sleep(500);
    }
    world.restart(leader);
    await site.until(async () => (await statusAt(leader, kept.SecretID).catch(() => 0)) === 200);
    await site.expectSoon(gone.SecretID, 403);

    await site.whileDc2Lags(async () => {
      await sleep(40_000);
      expect(await statuses(gone.SecretID)).toEqual(all(403));
      expect(await statuses(kept.SecretID)).toEqual(all(200));
    });
    expect(await site.isBehind()).toBe(true);
  });
});

test.each([1, 3])(
  'a rotation holds while %i servers are cut off and restart',
  async (serverCount) => {
    await atSite({ serverCount }, async (site) => {
      const { federation, statuses, statusAt, all, inside } = site;
      const { world, sleep } = federation;
      const old = await site.makeToken();
      await site.fillLink(2);
      const next = await site.makeToken();
      await site.remove(old);
      await site.expectSoon(old.SecretID, 403);
      expect(await statusAt(inside[0]!, next.SecretID)).toBe(200);
      await sleep(3000);

      const heal = world.partition([federation.namesIn('dc1'), inside]);
      for (const name of inside) world.crash(name);
      for (const name of inside) world.restart(name);
      await site.until(async () => {
        const answers = await statuses(old.SecretID).catch((): number[] => []);
        expect(answers).not.toContain(200);
        return answers.length > 0 && answers.every((status) => status === 403);
      });
      await sleep(20_000);
      for (const path of ['kv/a', 'kv/a?stale']) {
        expect(await statuses(old.SecretID, path)).toEqual(all(403));
        expect(await statuses(next.SecretID, path)).toEqual(all(200));
      }
      expect(await site.isBehind()).toBe(true);

      heal();
      while (await site.isBehind()) await sleep(5000);
      await sleep(5000);
      expect(await statuses(old.SecretID)).toEqual(all(403));
      for (const name of inside)
        expect(await world.disk(name).list('/data/token-changes')).toEqual([]);
    });
  },
);

test.each(['dc2', 'dc3'])(
  'a deletion that the next primary, %s, never had does not stay refused',
  async (next) => {
    await atSite({ datacenters: ['dc1', 'dc2', 'dc3'], topology: 'wan' }, async (site) => {
      const { federation, dc3 } = site;
      const token = await site.makeToken();
      await site.fillLink(2);
      federation.world.block(federation.namesIn('dc1'), federation.namesIn('dc2'));
      await site.remove(token);
      await site.expectSoon(token.SecretID, 403);

      federation.world.crash('dc1-server1');
      const { Epoch } = await dc3.ok<{ Epoch: number }>(`GET ${FEDERATION}`);
      const promoted = next === 'dc2' ? site.dc2 : dc3;
      await promoted.ok(`PUT ${FEDERATION}/promote?epoch=${Epoch}`);
      await federation.sleep(2000);
      await promoted.ok(`PUT ${FEDERATION}/promote?epoch=${Epoch}&without=silent`);
      await site.expectSoon(token.SecretID, 200);
    });
  },
);

test('a deletion counts through a hub, and after its tombstone is gone', async () => {
  const config = () => 'tombstone_ttl = "5s"';
  await atSite({ datacenters: ['dc1', 'dc2', 'dc3'], config }, async (site) => {
    const { federation, dc1, dc2 } = site;
    const { world, namesIn, sleep } = federation;
    const [gone, kept] = [await site.makeToken(), await site.makeToken()];
    await dc1.ok(`PUT ${FEDERATION}/switch?name=dc2&epoch=1`);
    await sleep(5000);
    const heal = world.block(namesIn('dc1'), namesIn('dc3'));
    await site.fillLink(4);
    await site.remove(gone, dc2);
    await sleep(60_000);
    const { trees } = await dc2.state();
    expect(trees['globalVersions']?.get(`acl-token/${gone.AccessorID}\0`)).toBeUndefined();
    expect(await site.statuses(gone.SecretID)).toEqual([200]);
    heal();
    await site.until(async () => (await site.dc3.ask('GET status/leader?dc=dc2')).status === 200);
    await site.expectSoon(gone.SecretID, 403);
    expect(await site.statuses(kept.SecretID)).toEqual([200]);
    expect(await site.isBehind()).toBe(true);
  });
});

test('a link in sync carries no question, and a flood of unknown secrets only a few', async () => {
  await atSite({}, async (site) => {
    const { federation, dc1, questionCount, statusAt } = site;
    await federation.sleep(20_000);
    for (let count = 0; count < 100; count += 1) {
      await dc1.ok('PUT acl/token', {});
      await federation.sleep(100);
    }
    expect(await questionCount()).toBe(0);

    await site.fillLink(2);
    const token = await site.makeToken();
    const asked: Promise<number>[] = [];
    for (let count = 0; count < 1000; count += 1) {
      asked.push(statusAt('dc2', count === 700 ? token.SecretID : madeUp(count + 10)));
      await federation.sleep(10);
    }
    const statuses = await Promise.all(asked);
    expect(statuses.splice(700, 1)).toEqual([200]);
    expect(new Set(statuses)).toEqual(new Set([403]));
    expect(await questionCount()).toBeGreaterThan(0);
    expect(await questionCount()).toBeLessThan(30);
  });
});

test('explain names the changes of permissions that wait, at both ends', async () => {
  await atSite({}, async (site) => {
    const { federation, dc1, dc2 } = site;
    const [edited, gone] = [await site.makeToken(), await site.makeToken()];
    const waitingAt = async (at: typeof dc1) => {
      type Explanation = { Causes: { Cause: string; Evidence: string[] }[] };
      const { Causes } = await at.ok<Explanation>('GET internal/explain/dc2');
      return Causes.find(({ Cause }) => Cause === 'permissions-behind')?.Evidence;
    };
    await site.fillLink(2);
    await site.remove(gone);
    await dc1.ok('PUT acl/token', {});
    await federation.sleep(10_000);
    expect(await waitingAt(dc2)).toBeUndefined();

    await dc1.ok(`PUT acl/token/${edited.AccessorID}`, { Policies: [] });
    await dc1.ok('PUT acl/policy', { Name: 'late', Rules: READER });
    await dc1.ok('PUT acl/role', { Name: 'late' });
    await dc1.ok('PUT connect/intentions/exact?source=web&destination=db', { Action: 'deny' });
    await federation.sleep(5000);
    // These seconds cover the end of one transfer, and the start of the next.
    for (let round = 0; round < 20; round += 1) {
      await federation.sleep(500);
      for (const evidence of await Promise.all([dc1, dc2].map(waitingAt))) {
        expect(evidence).toEqual([
          'changed policies: 1',
          'changed roles: 1',
          'edited tokens: 1',
          'services with changed intentions: 1',
        ]);
      }
    }
  });
});

test('a secondary whose heap is full refuses a deleted token', async () => {
  const heapOf = setHeaps();
  await atSite({ heap: ({ name }) => heapOf(name) }, async (site) => {
    const { dc1, federation, statuses, all } = site;
    const [kept, deleted] = [await site.makeToken(), await site.makeToken()];
    await federation.agent('dc2').request('PUT', '/v1/kv/a', { body: 'a' });
    await site.expectSoon(deleted.SecretID, 200);
    for (const name of site.inside) heapOf(name).collectTo(70);
    await federation.sleep(5000);
    await dc1.ok('PUT kv/global/last', 'x'.repeat(100_000));
    await federation.sleep(5000);
    await site.remove(deleted);
    await site.expectSoon(deleted.SecretID, 403);
    expect(await statuses(kept.SecretID)).toEqual(all(200));
    expect(await site.isBehind()).toBe(true);
  });
});

test('a secondary that is restored while it lags refuses the tokens that were deleted since the backup', async () => {
  await atSite({}, async (site) => {
    const { dc2, federation, statuses, all } = site;
    const [early, late] = [await site.makeToken(), await site.makeToken()];
    await federation.agent('dc2').request('PUT', '/v1/kv/a', { body: 'a' });
    await site.expectSoon(late.SecretID, 200);
    const { bytes } = await dc2.ask('GET snapshot');
    await site.remove(early);
    await site.fillLink(4);
    await site.remove(late);
    await site.expectSoon(late.SecretID, 403);
    await dc2.ok('PUT snapshot', bytes);
    expect(await statuses(late.SecretID)).toEqual(all(403));
    await site.expectSoon(early.SecretID, 403);
    expect(await site.isBehind()).toBe(true);
  });
});
