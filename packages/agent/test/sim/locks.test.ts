import { randomBetween } from '@konsul/runtime/core';
import { randomBelow } from '@konsul/runtime/internal';
import { checkLinearizability } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { type SimulatedFederation, simulateFederation } from '../../src/testing/index.js';
import { LockBackups } from './lock-backups.js';
import { keysOf, LockClients, TTL_MS } from './lock-clients.js';
import { contend, SESSION_NODE } from './lock-machine.js';
import { lockedKeyModel } from './locked-key-model.js';

const KEYS = ['database', 'queue'];
const CLIENTS_PER_KEY = 3;
const DURATION_MS = 90_000;
/** The longest lock delay, plus time for an election. */
const SLACK_MS = 10_000;

const seeds = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);

/** Kills servers or cuts them off, most often the leader, and never two at a time. */
async function disturb(
  federation: SimulatedFederation,
  clients: LockClients,
  untilMs: number,
): Promise<number> {
  const { world, agents } = federation;
  const rng = world.rng('faults');
  const names = agents.map(({ name }) => name);
  let killCount = 0;
  while (clients.nowMs() < untilMs) {
    await clients.pause(randomBetween(rng, 1000, 20_000));
    const any = names[randomBelow(rng, names.length)] ?? '';
    const reported = (await clients.call('GET', 'status/leader'))?.text;
    const leader = agents.find(({ address }) => reported?.includes(`${address}:`))?.name;
    const name = randomBelow(rng, 4) === 0 ? any : (leader ?? any);
    if (randomBelow(rng, 3) === 0) {
      const heal = world.partition([[name], names.filter((other) => other !== name)]);
      await clients.pause(randomBetween(rng, 100, 15_000));
      heal();
    } else {
      killCount += 1;
      world.crash(name);
      await clients.pause(randomBetween(rng, 100, 10_000));
      world.restart(name);
    }
  }
  return killCount;
}

describe('locks while leaders are killed', () => {
  test.each(seeds)(
    'have one holder at a time, and can always be taken again later: seed %i',
    async (seed) => {
      const federation = await simulateFederation({ seed, datacenters: ['dc1'], serverCount: 3 });
      const clients = new LockClients(federation);
      const backups = new LockBackups(
        clients,
        federation.world.rng('backups'),
        KEYS.flatMap(keysOf),
      );
      await federation.run(async () => {
        const node = { Node: SESSION_NODE, Address: '10.9.0.1' };
        expect(await clients.call('PUT', 'catalog/register', { body: node })).toMatchObject({
          status: 200,
        });
        const untilMs = clients.nowMs() + DURATION_MS;
        const contenders = KEYS.flatMap((key) =>
          Array.from({ length: CLIENTS_PER_KEY }, () => contend(clients, key, untilMs)),
        );
        const [killCount] = await Promise.all([
          disturb(federation, clients, untilMs),
          backups.restoreUntil(untilMs),
          ...KEYS.map((key) => clients.meddle(key, untilMs)),
          ...contenders,
        ]);
        expect(killCount).toBeGreaterThan(0);
        // Wait long enough for the locks of all dead machines to be released.
        await clients.pause(2 * TTL_MS + SLACK_MS);
        const before = clients.lockCount;
        const lateMs = clients.nowMs() + SLACK_MS;
        await Promise.all(KEYS.map((key) => contend(clients, key, lateMs)));
        expect(clients.lockCount).toBeGreaterThanOrEqual(before + KEYS.length);
      });
      expect(clients.lockCount).toBeGreaterThan(KEYS.length);
      expect(backups.restoreCount).toBeGreaterThan(0);
      expect(checkLinearizability(clients.history, lockedKeyModel)).toEqual({
        type: 'linearizable',
      });
    },
  );
});
