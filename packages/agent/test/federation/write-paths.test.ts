import { describe, expect, test } from 'vitest';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import { writtenFormat } from '../../src/store/log-format.js';
import type { FederationOptions } from '../../src/testing/index.js';
import { stateOfBackup } from '../support/backup-state.js';
import { DatacenterCalls, inFederation, kvOperation, type Scenario } from './simulated-calls.js';

interface Usage {
  readonly PrimaryExecutes: boolean;
  readonly FallbackReason: string;
}

const ID = '11111111-1111-4111-8111-111111111111';
const LATENCY_MS = 100;
const SECRET = '22222222-2222-4222-8222-222222222222';

async function formatOf(calls: DatacenterCalls): Promise<number> {
  return writtenFormat(stateOfBackup((await calls.ask('GET snapshot')).bytes));
}

/** Makes a global write. @returns the path by which the metrics count it. */
async function pathOf(calls: DatacenterCalls): Promise<string[]> {
  const counts = async (): Promise<string[]> =>
    (await calls.ask('GET agent/metrics/prometheus')).text.match(/^konsul_global_requests_.*/gm) ??
    [];
  const before = await counts();
  await calls.ok('PUT kv/global/k', calls.name);
  const changed = (await counts()).filter((line) => !before.includes(line));
  return changed.map((line) => line.split('_')[3] ?? '');
}

async function reload({ federation }: Scenario, settings: object): Promise<void> {
  for (const name of federation.namesIn('dc1')) {
    const { running } = federation.agent(name);
    if (running === undefined) throw new Error(`${name} is down`);
    const { config } = running;
    const globalData = { ...config.globalData, ...settings };
    await running.reload({ ...config, globalData, settings: { ...config.settings, globalData } });
  }
}

describe('global_data.primary_executes', () => {
  test('is on in a new federation, also behind a hub and after a move of the primary', () =>
    inFederation({ datacenters: ['dc1', 'dc2', 'dc3'], topology: 'hub' }, async (scenario) => {
      const { dc1, dc2, dc3, until } = scenario;
      const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
      await dc1.ok(`PUT operator/federation/switch?name=dc2&epoch=${Epoch}`);
      await until(
        async () =>
          (await dc3.ok<{ Primary: string }>('GET operator/federation')).Primary === 'dc2',
      );
      for (const calls of [dc1, dc2, dc3]) {
        expect(await pathOf(calls)).toEqual(['executed']);
        expect(await formatOf(calls)).toBe(4);
        expect(await calls.ok('GET global/usage')).toMatchObject({ PrimaryExecutes: true });
      }
    }));

  test('leaves every log in the older format until the primary turns it on', () => {
    // The secondary's own setting has no effect.
    const config = ({ datacenter }: { datacenter: string }): string =>
      `global_data { primary_executes = "${datacenter === 'dc1' ? 'off' : 'on'}" }`;
    return inFederation({ config }, async (scenario) => {
      const { dc1, dc2, federation, until } = scenario;
      const expectPath = async (path: string, format: number): Promise<void> => {
        await until(
          async () =>
            (await dc2.ok<Usage>('GET global/usage')).PrimaryExecutes === (path === 'executed'),
        );
        await federation.sleep(1500);
        for (const calls of [dc1, dc2]) {
          expect([await pathOf(calls), await formatOf(calls)]).toEqual([[path], format]);
        }
      };
      await reload(scenario, { primaryExecutes: 'auto' });
      await expectPath('fallback', 3);
      expect((await dc2.ok<Usage>('GET global/usage')).FallbackReason).toContain(
        'primary_executes',
      );
      await reload(scenario, { primaryExecutes: 'on' });
      await expectPath('executed', 4);
      await reload(scenario, { primaryExecutes: 'off' });
      await expectPath('fallback', 4);
    });
  });

  test('is named by "datacenter list" at a client of a secondary, until its advice is followed', () =>
    inFederation({ path: 'fallback', clientCount: 1 }, async (scenario) => {
      const { federation, until } = scenario;
      const client = federation.agent(federation.namesIn('dc2').at(-1) ?? '');
      expect(client.running?.config.isServer).toBe(false);
      const list = (...flags: string[]) => {
        const host = new FakeHost();
        host.http = async ({ method, url }) => {
          const { token } = federation;
          const answer = await client.request(method, url.pathname + url.search, { token });
          return { status: answer.status, headers: answer.headers, body: answer.bytes };
        };
        return host.run('datacenter', 'list', ...flags);
      };
      await scenario.inSync();
      expect(await list()).toMatchObject({
        code: 0,
        stderr: expect.stringMatching(/in dc1, dc2 use the weaker fallback.*\n.*those of dc1/),
      });
      const noted = { FallbackReason: expect.stringContaining('primary_executes') };
      expect(JSON.parse((await list('-format=json')).stdout)).toMatchObject([noted, noted]);
      await reload(scenario, { primaryExecutes: 'on' });
      await until(async () => (await list()).stderr === '');
      expect(await pathOf(new DatacenterCalls(federation, 'dc2-server1'))).toEqual(['executed']);
    }));

  test('that was turned off unseen sends the next request to the fallback, once', () =>
    inFederation({}, async (scenario) => {
      const { dc1, dc2, federation, until, whileDc2Lags } = scenario;
      const { write } = await whileDc2Lags(async () => {
        await reload(scenario, { primaryExecutes: 'off' });
        await until(async () => !(await dc1.ok<Usage>('GET global/usage')).PrimaryExecutes);
        const write = dc2.ok('PUT kv/global/new?cas=0', 'v');
        await federation.sleep(100);
        return { write };
      });
      expect(await write).toBe(true);
    }));
});

describe("a request whose answer is lost with the primary's server", () => {
  /** The primary executes the request, `meanwhile` runs, and the primary's server restarts. */
  async function loseAnswer<Value>(
    { federation, whileDc2Lags }: Scenario,
    request: () => Promise<Value>,
    meanwhile?: () => Promise<unknown>,
  ): Promise<Value> {
    const answer = request();
    await federation.sleep(1.5 * LATENCY_MS);
    await whileDc2Lags(async () => {
      await meanwhile?.();
      federation.world.crash('dc1-server1');
      await federation.sleep(LATENCY_MS);
    });
    federation.world.restart('dc1-server1');
    return await answer;
  }
  const patient: Partial<FederationOptions> = {
    latency: { type: 'uniform', minMs: LATENCY_MS, maxMs: LATENCY_MS },
    config: () => 'performance { rpc_hold_timeout = "50s" }',
  };

  test('gets its first answer', () =>
    inFederation(patient, async (scenario) => {
      const { dc1, dc2 } = scenario;
      const create = () => dc2.ok<{ ID: string }>('PUT acl/policy', { Name: 'once' });
      let made: unknown;
      const { ID } = await loseAnswer(scenario, create, async () => {
        made = await dc1.ok('GET acl/policy/name/once');
      });
      expect(made).toMatchObject({ ID });
    }));

  test('stays false, although its condition has come to hold', () =>
    inFederation(patient, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await dc1.ok('PUT kv/global/k', 'taken');
      const create = () => dc2.ok('PUT kv/global/k?cas=0', 'mine');
      expect(await loseAnswer(scenario, create, () => dc1.ok('DELETE kv/global/k'))).toBe(false);
      expect(await dc1.key('global/k')).toBeUndefined();
    }));

  test('is reported as executed if its answer was too large to store', () =>
    inFederation(patient, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await dc1.ok('PUT kv/global/k', 'x'.repeat(20_000));
      const take = () =>
        dc2.ask('PUT txn', [kvOperation('get', 'global/k'), kvOperation('delete', 'global/k')]);
      const { status, text } = await loseAnswer(scenario, take);
      expect(status).toBe(500);
      expect(text).toContain('has executed the request');
      expect(await dc1.key('global/k')).toBeUndefined();
    }));
});

describe('local tokens', () => {
  const local = { AccessorID: ID, SecretID: SECRET, Local: true };

  test('of the primary cannot be read, changed or deleted through a secondary', () =>
    inFederation({}, async ({ dc1, dc2 }) => {
      await dc1.ok('PUT acl/token', local);
      const update = await dc2.ask(`PUT acl/token/${ID}`, { Description: 'changed', Local: true });
      expect(update.status).not.toBe(200);
      expect(update.text).not.toContain(SECRET);
      await dc2.ask(`DELETE acl/token/${ID}`);
      expect(await dc1.ok(`GET acl/token/${ID}`)).toMatchObject({ ...local, Description: '' });
    }));

  test("of the caller's datacenter or the primary keep their secrets to themselves", () =>
    inFederation({}, async ({ dc1, dc2 }) => {
      for (const holder of [dc2, dc1]) {
        await holder.ok('PUT acl/token', local);
        const { text } = await dc2.ask('PUT acl/token', { SecretID: SECRET });
        expect(text).toContain('SecretID is already in use');
        await holder.ok(`DELETE acl/token/${ID}`);
      }
    }));
});

test('requests that fail or change nothing count against the rate limit, but deletions do not', () =>
  inFederation({}, async (scenario) => {
    const { dc2, federation } = scenario;
    await dc2.ok('PUT kv/global/k', 'v');
    await reload(scenario, { writesPerSecond: 2 });
    const statuses = async (line: string): Promise<number[]> => {
      await federation.sleep(1500);
      const answers = await Promise.all([1, 2, 3, 4].map(() => dc2.ask(line, 'v')));
      return answers.map(({ status }) => status).sort();
    };
    expect(await statuses('PUT kv/global/k?cas=0')).toEqual([200, 200, 429, 429]);
    expect(await statuses('PUT kv/global/k')).toEqual([200, 200, 429, 429]);
    expect(await statuses('DELETE kv/global/missing')).toEqual([200, 200, 200, 200]);
  }));

test('a request whose condition comes to hold on its way into the log cannot exceed the quota', () =>
  inFederation({ datacenters: ['dc1'], serverCount: 3 }, async (scenario) => {
    const { dc1, federation } = scenario;
    await reload(scenario, { maxItems: 20 });
    const sets = Array.from({ length: 30 }, (_, at) => kvOperation('set', `global/k${at}`));
    let status = 409;
    // The network decides which request is first. 409 means that the transaction was.
    for (let attempt = 0; attempt < 20 && status === 409; attempt += 1) {
      await dc1.ok('PUT kv/global/flag', 'v');
      await federation.sleep(5000);
      [, { status }] = await Promise.all([
        dc1.ok('DELETE kv/global/flag'),
        dc1.ask('PUT txn', [kvOperation('check-not-exists', 'global/flag'), ...sets]),
      ]);
    }
    expect([status, await dc1.key('global/k0')]).toEqual([413, undefined]);
  }));

test('a federation stays in the older format when a datacenter joins that had a federation of its own', () => {
  const config = ({ datacenter }: { datacenter: string }): string =>
    datacenter === 'dc1' ? 'global_data { primary_executes = "off" }' : '';
  return inFederation({ config }, async (scenario) => {
    const { dc1, dc2, federation } = scenario;
    await reload(scenario, { primaryExecutes: 'auto' });
    const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
    await dc1.ok(`PUT operator/federation/remove?name=dc2&epoch=${Epoch}`);
    await federation.sleep(10_000);
    await dc2.ok('PUT operator/federation/found');
    expect(await formatOf(dc2)).toBe(4);
    await dc2.ok('PUT operator/federation/join?name=dc1');
    await federation.sleep(10_000);
    expect([await pathOf(dc1), await pathOf(dc2)]).toEqual([['fallback'], ['fallback']]);
    expect(await formatOf(dc1)).toBe(3);
  });
});
