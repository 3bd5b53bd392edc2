import { type Metrics, silentLogger, silentMetrics, systemClock } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import { afterEach, expect, test } from 'vitest';
import { lanRefusal } from './merge-rule.js';
import { createReportedPool } from './reported-pool.js';

const HOST = '127.0.0.1';
const pools: Serf[] = [];

afterEach(async () => {
  await Promise.all(pools.splice(0).map((pool) => pool.stop()));
});

interface Line {
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

async function startPool(
  name: string,
  segment: string,
  tags: Record<string, string>,
  metrics: Metrics = silentMetrics,
) {
  const lines: Line[] = [];
  const logger = {
    ...silentLogger,
    warn: (message: string, fields: Line['fields'] = {}) => void lines.push({ message, fields }),
  };
  const pool = createReportedPool(
    {
      name,
      tags: { dc: 'dc1', segment, ...tags },
      profile: 'lan',
      bind: { host: HOST, port: 0 },
      tuning: { isConflictResolutionEnabled: false },
      validateMember: (member) => lanRefusal(member, { datacenter: 'dc1', segment }),
    },
    { poolName: 'LAN', labels: { network: 'lan' }, logger, metrics, clock: systemClock },
  );
  pools.push(pool);
  await pool.start();
  const { host, port } = pool.localMember().endpoint;
  return { pool, lines, address: `${host}:${port}` };
}

const server = { role: 'consul', port: '8300' };
const client = { role: 'node' };

test('two machines with the same name are logged on both sides, with both addresses', async () => {
  const one = await startPool('twin', '', server);
  const other = await startPool('twin', '', server);
  await other.pool.join([one.address]).catch(() => undefined);
  for (const [side, foreign] of [
    [one, other],
    [other, one],
  ] as const) {
    await expect
      .poll(() => side.lines)
      .toContainEqual({
        message: 'another machine uses the name of this one; give each its own with -node',
        fields: {
          pool: 'LAN',
          name: 'twin',
          address: side.address,
          otherAddress: foreign.address,
        },
      });
  }
});

test('a client of a segment that the servers do not have is refused, and both sides log the reason', async () => {
  const one = await startPool('s1', '', server);
  const other = await startPool('c1', 'nope', client);
  const reason =
    "Member 's1' part of wrong segment '' (expected 'nope'): this server does not bridge it";
  const joining = other.pool.join([one.address]);
  await expect(joining).rejects.toThrow(reason);
  await expect(joining).rejects.toMatchObject({
    joinFailures: [{ codes: ['vetoed', 'MEMBER_OF_OTHER_SEGMENT'] }],
  });
  expect(other.lines).toContainEqual({
    message: 'a member was refused',
    fields: { pool: 'LAN', reason },
  });
  await expect
    .poll(() => one.lines)
    .toContainEqual({
      message: 'a member was refused',
      fields: { pool: 'LAN', reason: "Member 'c1' part of wrong segment 'nope' (expected '')" },
    });
  expect(other.pool.members()).toHaveLength(1);
});

test('all metrics of a pool name the pool, and its gauges end when it stops', async () => {
  const levels = new Map<string, number>();
  const gauge: Metrics['gauge'] = (name, value, labels) =>
    void levels.set(`${name} ${JSON.stringify(labels)}`, value);
  const one = await startPool('s1', '', server, { ...silentMetrics, gauge });
  const other = await startPool('s2', '', server);
  await one.pool.join([other.address]);
  const alive = 'memberlist.node.instances {"network":"lan","node_state":"alive"}';
  expect(levels.get(alive)).toBe(1);
  await one.pool.stop();
  expect([...levels.values()]).toEqual(Array(levels.size).fill(Number.NaN));
});
