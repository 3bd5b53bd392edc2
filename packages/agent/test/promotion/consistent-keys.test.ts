// Consistent reads of global keys in federations without automatic failover.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { electedOf } from './elected-federation.js';

const READ_IN_TRANSACTION = [{ KV: { Verb: 'get', Key: 'global/a' } }];
const DURABLE_WRITES = 'global_data { durable_writes = true }';

test.each([1, 2, 3])('a secondary sees each acknowledged write (seed %i)', (seed) =>
  inFederation(
    { seed, latency: { type: 'uniform', minMs: 5, maxMs: 40 } },
    async ({ dc1, dc2 }) => {
      for (let count = 0; count < 10; count += 1) {
        await dc1.ok('PUT kv/global/a', `${count}`);
        expect((await dc2.ask('GET kv/global/a?consistent&raw')).text).toBe(`${count}`);
      }
    },
  ),
);

test('a read waits for a lagging copy, and reads add nothing to the log of the primary', () =>
  inFederation({}, async ({ federation, dc1, dc2, whileDc2Lags }) => {
    const { reading } = await whileDc2Lags(async () => {
      await dc1.ok('PUT kv/global/a', 'x');
      return { reading: dc2.ask('GET kv/global/?consistent&keys') };
    });
    expect((await reading).json()).toEqual(['global/a']);

    const commitIndex = async () =>
      Number((await dc1.ok<api.AgentSelf>('GET agent/self')).Stats['raft']?.['commit_index']);
    await federation.sleep(2000);
    const before = await commitIndex();
    for (let count = 0; count < 20; count += 1) await dc2.ok('GET kv/global/a?consistent');
    expect((await commitIndex()) - before).toBeLessThan(5);
  }));

test('a secondary that is cut off refuses only consistent reads below global/', () =>
  inFederation({}, async (scenario) => {
    const { dc1, dc2, inSync, cutOff } = electedOf(scenario);
    await dc1.ok('PUT kv/global/a', 'x');
    await inSync();
    const heal = cutOff('dc1');
    const answers = await Promise.all([
      ...['a?', '?recurse&', '?keys&'].map((path) => dc2.ask(`GET kv/global/${path}consistent`)),
      dc2.ask('PUT txn?consistent', READ_IN_TRANSACTION),
    ]);
    for (const { status, text } of answers) {
      expect(status).toBe(500);
      expect(text).toMatch(/the primary datacenter does not answer.*without \?consistent/);
    }
    await dc2.ok('GET kv/global/a');
    for (const path of ['kv/?keys&', 'kv/glob?recurse&', 'acl/policies?', 'config/region?']) {
      await dc2.ok(`GET ${path}consistent`);
    }
    heal();
    await scenario.until(async () => (await dc2.ask('GET kv/global/a?consistent')).status === 200);
  }));

test('with durable_writes, reads need no majority of the datacenters', () =>
  inFederation(
    { datacenters: ['dc1', 'dc2', 'dc3', 'dc4'], config: () => DURABLE_WRITES },
    async (scenario) => {
      const { dc1, dc2, crash } = electedOf(scenario);
      await dc1.ok('PUT kv/global/a', 'x');
      crash('dc3', 'dc4');
      await dc2.ok('GET kv/global/a?consistent');
      crash('dc2');
      await dc1.ok('GET kv/global/a?consistent');
    },
  ));
