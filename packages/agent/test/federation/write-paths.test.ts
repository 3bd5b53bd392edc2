import { describe, expect, test } from 'vitest';
import { LEAVES_UNMARKED } from '../../src/features/global/federation/server/mark-keeper.js';
import { writtenFormat } from '../../src/store/log-format.js';
import type { FederationOptions } from '../../src/testing/index.js';
import { stateOfBackup } from '../support/backup-state.js';
import {
  type DatacenterCalls,
  inFederation,
  kvOperation,
  type Scenario,
} from './simulated-calls.js';

interface Usage {
  readonly PrimaryExecutes: boolean;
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

describe("the primary's write path", () => {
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

  test('begins in a federation without the mark as soon as the primary sets marks', () =>
    inFederation({ path: 'fallback' }, async ({ dc1, dc2, federation }) => {
      const upgrade = async (datacenter: string): Promise<unknown[]> => {
        const { globalData = {} } = federation.agent(datacenter).running?.config ?? {};
        Reflect.deleteProperty(globalData, LEAVES_UNMARKED);
        await federation.sleep(3000);
        const { PrimaryExecutes } = await dc2.ok<Usage>('GET global/usage');
        const paths = [...(await pathOf(dc1)), ...(await pathOf(dc2))];
        return [PrimaryExecutes, ...paths, await formatOf(dc1), await formatOf(dc2)];
      };
      expect(await upgrade('dc2')).toEqual([false, 'fallback', 'fallback', 3, 3]);
      expect(await upgrade('dc1')).toEqual([true, 'executed', 'executed', 4, 4]);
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
