import { seededRng, silentLogger } from '@konsul/runtime';
import type { SerfMember } from '@konsul/serf';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { keepServers } from './keep-servers.js';

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const tags = { role: 'consul', dc: 'dc1', id: 's', port: '8300', vsn: '2' };
const server = (name: string, status: SerfMember['status']): SerfMember =>
  ({ name, tags, status }) as unknown as SerfMember;

interface Pool {
  members: SerfMember[];
  join: (addresses: readonly string[]) => Promise<number>;
}

/**
 * Runs {@link keepServers} on an agent named `own`. Returns a function that advances the virtual
 * clock until `count` timers have fired.
 */
function keep(pool: Pool, addresses: () => readonly string[]) {
  const clock = new VirtualClock();
  const stop = keepServers({
    pool: { members: () => pool.members, join: (wanted) => pool.join(wanted) },
    setting: 'retry_join',
    addresses,
    isOther: ({ name }) => name !== 'own',
    intervalMs: 30_000,
    clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
  onTestFinished(stop);
  return async (count: number): Promise<void> => {
    for (let turn = 0; turn < count; turn += 1) {
      clock.runNext();
      await settled();
    }
  };
}

test('a client whose last server has left tries to join until it finds a server', async () => {
  const joins: (readonly string[])[] = [];
  const pool: Pool = {
    members: [server('s1', 'alive')],
    async join(addresses) {
      joins.push(addresses);
      if (joins.length < 3) throw new Error('refused');
      pool.members = [server('s1', 'alive')];
      return 1;
    },
  };
  const turns = keep(pool, () => ['servers.internal']);
  await turns(3);
  expect(joins).toEqual([]);
  pool.members = [server('s1', 'left')];
  await turns(9);
  expect(joins).toEqual([['servers.internal'], ['servers.internal'], ['servers.internal']]);
});

test('a server that reached only itself tries to join until it finds another one', async () => {
  let joinCount = 0;
  const pool: Pool = {
    members: [server('own', 'alive')],
    async join() {
      joinCount += 1;
      if (joinCount === 3) pool.members = [server('own', 'alive'), server('s2', 'alive')];
      return 1;
    },
  };
  await keep(pool, () => ['own.internal', 's2.internal'])(9);
  expect(joinCount).toBe(3);
});

test('after a reload with new addresses, the agent joins them once', async () => {
  let addresses = ['10.0.0.1'];
  const joins: (readonly string[])[] = [];
  const join: Pool['join'] = async (wanted) => joins.push(wanted);
  const turns = keep({ members: [server('s1', 'alive')], join }, () => addresses);
  await turns(4);
  addresses = ['10.0.1.1', '10.0.1.2'];
  await turns(8);
  expect(joins).toEqual([['10.0.1.1', '10.0.1.2']]);
});
