import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { ASYNCHRONOUS_VOTER, electedOf, VOTER, withElections } from './elected-federation.js';

test.each([1, 2, 3])(
  'a primary that is cut off and then lost takes no acknowledged write with it (seed %i)',
  (seed) =>
    withElections({ seed }, async ({ federation, dc1, at, cutOff, crash, primaryOf }) => {
      const acknowledged: string[] = [];
      const write = async (key: string): Promise<void> => {
        const answer = await dc1.ask(`PUT kv/${key}`, 'x').catch(() => undefined);
        if (answer?.status === 200) acknowledged.push(key);
      };
      for (let count = 0; count < 55; count += 1) {
        if (count === 20) cutOff('dc1');
        void write(`global/${count}`);
        await federation.sleep(100);
      }
      crash('dc1');
      const held = await at(await primaryOf('dc2', 'dc3')).ok<string[]>('GET kv/global/?keys');
      expect(acknowledged.length).toBeGreaterThan(10);
      expect(acknowledged.filter((key) => !held.includes(key))).toEqual([]);
    }),
);

test.each([
  ['dc1', undefined],
  ['dc2', 'true'],
])('durable_writes = false counts only at the primary (set in %s)', (setIn, header) =>
  withElections(
    { config: ({ datacenter }) => (datacenter === setIn ? ASYNCHRONOUS_VOTER : VOTER) },
    async ({ dc1, dc2, dc3 }) => {
      for (const from of [dc1, dc2, dc3]) {
        const { status, headers } = await from.ask('PUT kv/global/a', from.name);
        expect([status, headers['x-konsul-durable']]).toEqual([200, header]);
      }
    },
  ),
);

test('two datacenters elect nobody, so the primary writes without the other one', () =>
  inFederation({ config: () => VOTER }, async (scenario) => {
    const { federation, dc1, crash } = electedOf(scenario);
    await federation.sleep(10_000);
    crash('dc2');
    const { status, headers } = await dc1.ask('PUT kv/global/a', 'x');
    expect([status, headers['x-konsul-durable']]).toEqual([200, undefined]);
  }));
