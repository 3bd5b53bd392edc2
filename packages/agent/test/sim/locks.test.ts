import { type Rng, randomBelow, randomBetween, seededRng } from '@konsul/runtime';
import { checkLinearizability, VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { LockBackups } from './lock-backups.js';
import { keysOf, LockClients, TTL_MS } from './lock-clients.js';
import { LockCluster } from './lock-cluster.js';
import { contend } from './lock-machine.js';
import { lockedKeyModel } from './locked-key-model.js';

const KEYS = ['database', 'queue'];
const CLIENTS_PER_KEY = 3;
const DURATION_MS = 90_000;
/** The longest lock delay, plus time for an election. */
const SLACK_MS = 10_000;
const MICROTASKS_PER_EVENT = 40;
const IDLE_COUNT_MAX = 100;
const PATIENCE_MS = 3 * DURATION_MS;

const seeds = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);

/** Advances virtual time until a promise has settled. */
async function run(clock: VirtualClock, work: Promise<unknown>): Promise<void> {
  let isOver = false;
  const end = (): void => {
    isOver = true;
  };
  work.then(end, end);
  let idleCount = 0;
  for (;;) {
    for (let count = 0; count < MICROTASKS_PER_EVENT; count += 1) await undefined;
    if (isOver) break;
    idleCount = clock.runNext() ? 0 : idleCount + 1;
    if (idleCount > IDLE_COUNT_MAX) throw new Error('nothing is left that could happen');
    if (clock.nowMs() > PATIENCE_MS) throw new Error('it does not end');
  }
  await work;
}

/** Kills servers or cuts them off, most often the leader, and never two at a time. */
async function disturb(
  { cluster, clients, rng }: { cluster: LockCluster; clients: LockClients; rng: Rng },
  untilMs: number,
): Promise<number> {
  let killCount = 0;
  while (clients.nowMs() < untilMs) {
    await clients.pause(randomBetween(rng, 1000, 20_000));
    const any = cluster.ids[randomBelow(rng, cluster.ids.length)] ?? '';
    const id = randomBelow(rng, 4) === 0 ? any : (cluster.leaderId() ?? any);
    if (randomBelow(rng, 3) === 0) {
      cluster.cutOff(id);
      await clients.pause(randomBetween(rng, 100, 15_000));
      cluster.reconnect(id);
    } else {
      killCount += 1;
      cluster.kill(id);
      await clients.pause(randomBetween(rng, 100, 10_000));
      await cluster.start(id);
    }
  }
  return killCount;
}

describe('locks while leaders are killed', () => {
  test.each(seeds)(
    'have one holder at a time, and can always be taken again later: seed %i',
    async (seed) => {
      const clock = new VirtualClock();
      const rng = seededRng(seed);
      const cluster = new LockCluster(clock, rng);
      const clients = new LockClients(clock, rng, cluster);
      const backups = new LockBackups(clients, rng, KEYS.flatMap(keysOf));
      const work = async (): Promise<void> => {
        for (const id of cluster.ids) await cluster.start(id, true);
        await clients.prepare();
        const untilMs = clock.nowMs() + DURATION_MS;
        const contenders = KEYS.flatMap((key) =>
          Array.from({ length: CLIENTS_PER_KEY }, () => contend(clients, key, untilMs)),
        );
        const [killCount] = await Promise.all([
          disturb({ cluster, clients, rng }, untilMs),
          backups.restoreUntil(untilMs),
          ...KEYS.map((key) => clients.meddle(key, untilMs)),
          ...contenders,
        ]);
        expect(killCount).toBeGreaterThan(0);
        // Wait long enough for the locks of all dead machines to be released.
        await clients.pause(2 * TTL_MS + SLACK_MS);
        const before = clients.lockCount;
        const lateMs = clock.nowMs() + SLACK_MS;
        await Promise.all(KEYS.map((key) => contend(clients, key, lateMs)));
        expect(clients.lockCount).toBeGreaterThanOrEqual(before + KEYS.length);
      };
      await run(clock, work());
      expect(clients.lockCount).toBeGreaterThan(KEYS.length);
      expect(checkLinearizability(clients.history, lockedKeyModel)).toEqual({
        type: 'linearizable',
      });
    },
  );
});
