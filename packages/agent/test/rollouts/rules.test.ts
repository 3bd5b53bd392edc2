// One test for each rule of docs/guides/rollouts.md, on virtual time.
import { expect, test } from 'vitest';
import { tokensOf } from '../../src/features/acl/lookup.js';
import { tokenDelete } from '../../src/features/acl/write-endpoints.js';
import { stagedTable } from '../../src/features/federation/table.js';
import { kvGet, kvList } from '../../src/features/kv/endpoints.js';
import { getKv, listKv } from '../../src/features/kv/pairs.js';
import { startOperations } from '../../src/features/rollouts/records.js';
import { requestedWrite } from '../../src/features/rollouts/requested-writes.js';
import { type State, treeOf } from '../../src/store/state.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { ClosedDatacenter } from '../support/closed-datacenter.js';
import {
  keys,
  pairOf,
  register,
  rolloutAt,
  setting,
  shown,
  start,
  steer,
  swapping,
  write,
} from './requests.js';
import { record, startScene } from './scene.js';

const LONG = { holdMs: 600_000 };
const crash = { status: 'critical', output: 'crashed' } as const;
const closed = (): ClosedDatacenter => new ClosedDatacenter(() => ({ wallMs: () => 0 }));

test('1: a datacenter shows nothing of a rollout before a wave that names it opens', async () => {
  const { world, dc1, dc3, values, open, becomes, level } = await startScene();
  const seen = [dc1, dc3].map((site) =>
    record(site, () => `${shown(site)} ${rolloutAt(site)?.openWaveCount}`),
  );
  await open({ waves: [['dc2'], ['*3']] });
  await level();
  expect(values()).toEqual(['old', 'new', 'old']);
  await world.until(() => shown(dc3) === 'new');
  expect(values()).toEqual(['old', 'new', 'new']);
  await becomes('done');
  expect(seen.map((all) => all.find((one) => one.startsWith('new')))).toEqual(['new 3', 'new 2']);
});

test('2: all changes appear together and disappear together, however large they are', async () => {
  const { world, dc1, open, becomes, level } = await startScene();
  // Use values so large that the rollout's final write does not fit into one replication response.
  const names = ['global/app', 'global/b', 'global/c', 'global/d'];
  const seen = world.sites.map((site) =>
    record(site, () => names.filter((key) => pairOf(site, key)?.value.length === 90_000).length),
  );
  await open({ writes: keys(Object.fromEntries(names.map((key) => [key, 'x'.repeat(90_000)]))) });
  await world.finish(steer(dc1, 'abort'));
  await level();
  expect(seen).toEqual([[0], [0, 4, 0], [0]]);
  await open({
    id: 'r2',
    writes: keys(Object.fromEntries(names.map((key) => [key, 'y'.repeat(90_000)]))),
  });
  await world.until(() => rolloutAt(dc1, 'r2')?.state === 'done');
  await level();
  expect(seen).toEqual([
    [0, 4],
    [0, 4, 0, 4],
    [0, 4],
  ]);
  expect(await becomes('aborted')).toBe('an operator aborted it');
});

test('3: a datacenter alone takes a rollout back when another check becomes critical', async () => {
  const { world, dc2, open } = await startScene();
  await world.finish(register(dc2, { service: 'db', ...crash }));
  await open(LONG);
  await world.finish(register(dc2, { service: 'db', status: 'critical', output: 'still down' }));
  await world.finish(register(dc2, { status: 'warning' }));
  await world.pass(11_000);
  expect(shown(dc2)).toBe('new');
  world.island.add('dc2');
  await world.finish(register(dc2, crash));
  expect(await world.until(() => shown(dc2) === 'old')).toBeLessThan(20);
});

test('4: a new or silent check counts after 10 s, and maintenance never does', async () => {
  for (const late of [{ service: 'db', ...crash }, { status: 'critical', output: '' } as const]) {
    const { world, dc2, open } = await startScene();
    await open(LONG);
    await world.finish(register(dc2, late));
    expect(Math.floor((await world.until(() => shown(dc2) === 'old')) / 1000)).toBe(10);
  }
  const { world, dc2, open } = await startScene();
  await open(LONG);
  await world.finish(register(dc2, { checkId: '_service_maintenance:web', ...crash }));
  await world.finish(register(dc2, crash));
  await world.finish(
    register(dc2, { node: 'n2', service: '', checkId: '_node_maintenance', ...crash }),
  );
  await world.pass(12_000);
  expect(shown(dc2)).toBe('new');
});

test('5: if one datacenter takes it back, it ends everywhere with a readable reason', async () => {
  const { world, dc2, dc3, values, open, becomes } = await startScene();
  await open({ waves: [['*']], ...LONG });
  await world.until(() => values().every((value) => value === 'new'));
  await world.finish(register(dc2, crash));
  expect(await becomes('halted', dc3)).toBe(
    'dc2: check "web-check" of service "web" on node "n1" became critical: crashed',
  );
  expect(values()).toEqual(['old', 'old', 'old']);
});

test('6: after 10 s without contact, the datacenter and the primary each give up', async () => {
  const { world, dc1, dc2, open, becomes } = await startScene();
  await open(LONG);
  await world.pass(1000);
  world.island.add('dc2');
  await world.pass(8000);
  expect([shown(dc2), rolloutAt(dc1)?.state]).toEqual(['new', 'open']);
  await world.pass(2500);
  expect([shown(dc2), rolloutAt(dc1)?.state]).toEqual(['old', 'halted']);
  expect(await becomes('halted')).toMatch(/^dc2: no report for 10 s: not reachable/);
});

test.each([
  ['nothing happens', 5000],
  ['the primary gets another leader', 9000],
  ['the watched datacenter gets another leader', 9000],
  ['the primary is switched', 9000],
])('7: a wave opens after a whole hold time under the same leaders: %s', async (event, leastMs) => {
  const { world, dc1, dc2, dc3, open } = await startScene();
  await open({ holdMs: 5000 });
  await world.pass(4000);
  if (event.startsWith('the primary gets')) dc1.elect();
  if (event.startsWith('the watched')) dc2.elect();
  if (event.endsWith('switched')) void world.beginAct('dc1', 'switch', 'dc3');
  const tookMs = 4000 + (await world.until(() => shown(dc3) === 'new'));
  expect(tookMs).toBeGreaterThanOrEqual(leastMs);
  expect(tookMs).toBeLessThan(leastMs + 2500);
});

test('8: a datacenter that cannot be watched is named, and does not hold a wave up', async () => {
  const { world, dc1, dc3, values, open, becomes, level } = await startScene();
  world.island.add('dc3');
  await expect(world.finish(start(dc1, { waves: [['dc3']] }))).rejects.toThrow(
    'no datacenter of the first wave can be watched: dc3: not reachable',
  );
  await open();
  await becomes('done');
  expect(rolloutAt(dc1)?.waves[1]).toMatchObject({
    watched: ['dc1'],
    unwatched: [{ datacenter: 'dc3', reason: expect.stringMatching(/^not reachable/) }],
  });
  world.island.clear();
  await level();
  // Next case: the datacenter of the first wave becomes unavailable after the rollout starts, but
  // before that wave opens.
  const seen = world.sites.map((site) => record(site, () => shown(site)));
  await world.finish(
    start(dc1, { id: 'r2', waves: [['dc3']], writes: keys({ 'global/app': 'v3' }) }),
  );
  dc3.loseLeader();
  await world.until(() => rolloutAt(dc1, 'r2')?.state === 'halted');
  expect(rolloutAt(dc1, 'r2')?.reason).toMatch(/^no datacenter of the first wave can be watched/);
  expect([values(), seen.flat()]).toEqual([
    ['new', 'new', 'new'],
    ['new', 'new', 'new'],
  ]);
});

test('9: other writes of its keys are refused at once with its name; other keys stay free', async () => {
  const { world, dc1, values, open, level } = await startScene();
  await open(LONG);
  for (const site of world.sites) {
    for (const request of [
      setting('global/app', 'mine'),
      setting('global/app', undefined),
      swapping('global/app', 'mine', pairOf(site)?.modifyIndex ?? 0),
      { type: 'kv-delete-tree', prefix: 'global/' } as const,
    ]) {
      const fromMs = world.clock.nowMs();
      await expect(world.finish(write(site, request))).rejects.toThrow(
        /^\[INVALID\] .*rollout "r" is changing key "global\/app"/,
      );
      expect(world.clock.nowMs() - fromMs).toBeLessThan(200);
    }
    expect(await world.finish(write(site, setting('global/apple', site.name)))).toBe(true);
  }
  await level();
  expect([values(), shown(dc1, 'global/apple')]).toEqual([['old', 'new', 'old'], 'dc3']);
});

test('10: a staged value gives way to any other version, and the rollout ends', async () => {
  const { world, dc1, dc3, values, open, becomes, level } = await startScene({
    releases: { dc3: 'older' },
  });
  await open({
    ...LONG,
    allowsOlder: true,
    writes: keys({ 'global/app': 'new', 'global/b': 'new' }),
  });
  await world.act('dc1', 'switch', 'dc3');
  await world.finish(write(dc3, setting('global/app', 'rival')));
  await level();
  expect([values(), values('global/b')]).toEqual([
    ['rival', 'rival', 'rival'],
    [undefined, undefined, undefined],
  ]);
  await world.act('dc3', 'switch', 'dc1');
  expect(await becomes('halted', dc1)).toBe('key "global/app" was written by somebody else');
});

test('11: abort works from any datacenter, with any primary, and after the last wave', async () => {
  const { world, dc1, dc2, dc3, values, open, becomes, level } = await startScene();
  const writes = keys({ 'global/app': 'new', 'global/b': 'new' });
  await open({ writes });
  await becomes('done', dc3);
  expect(await world.finish(steer(dc3, 'abort'))).toMatchObject({ state: 'reverted' });
  await level();
  expect([values(), shown(dc2, 'global/b')]).toEqual([['old', 'old', 'old'], undefined]);
  await open({ id: 'r2', writes });
  await world.until(() => rolloutAt(dc2, 'r2')?.state === 'done');
  await world.finish(write(dc2, setting('global/b', 'later')));
  await expect(world.finish(steer(dc1, 'abort', 'r2'))).rejects.toThrow(
    'key "global/b" was changed after the rollout',
  );
  for (const release of ['older', 'mixed'] as const) {
    const old = await startScene({ releases: { dc3: release } });
    await old.open({ ...LONG, allowsOlder: true });
    await old.world.act('dc1', 'switch', 'dc3');
    await old.world.finish(steer(old.dc1, 'abort'));
    await old.level();
    expect(old.values()).toEqual(['old', 'old', 'old']);
  }
});

test('12: a start needs the rights to write each change, in any datacenter', async () => {
  const access = closed();
  const operator = access.tokenWith('operator = "write" key "global/b" { policy = "write" }');
  const writer = access.tokenWith('key_prefix "global/" { policy = "write" }');
  const { world, dc1, dc3, becomes } = await startScene({ access });
  const request = { writes: keys({ 'global/b': 'new', 'global/app': 'new' }) };
  const denial = `lacks permission 'key:write' on "global/app"`;
  for (const site of [dc1, dc3])
    await expect(world.finish(start(site, request, operator))).rejects.toThrow(denial);
  // The primary must check the rights itself, since the forwarding datacenter may have no access
  // control.
  const { rollout } = await world.finish(start(dc3, { ...request, isDryRun: true }, writer));
  const changes = rollout.changes.map((one) => ({ ...one, value: new Uint8Array(8) }));
  await expect(
    world.finish(dc3.federation.write(startOperations({ ...rollout, changes }), operator)),
  ).rejects.toThrow(denial);
  await world.finish(start(dc3, request, writer));
  await becomes('done', dc3);
  for (const site of [dc1, dc3])
    await expect(world.finish(steer(site, 'abort', 'r', operator))).rejects.toThrow(denial);
  expect(await world.finish(steer(dc3, 'abort', 'r', writer))).toMatchObject({ state: 'reverted' });
});

test('13: tokens cannot be rolled out, and a rollout does not delay their revocation', async () => {
  const access = closed();
  const secret = access.tokenWith('key_prefix "" { policy = "write" }');
  const { world, dc1, open, level } = await startScene({ access });
  const accessorId = tokensOf(dc1.state).bySecret(secret)?.accessorId ?? '';
  const writes = [requestedWrite(tokenDelete, { accessorId })];
  await expect(world.finish(start(dc1, { writes }, 'root'))).rejects.toThrow(
    'only keys, config entries, policies and roles',
  );
  const { rollout } = await world.finish(start(dc1, { isDryRun: true }, 'root'));
  const changes = rollout.changes.map((one) => ({ ...one, key: 'acl-token/x\0', base: undefined }));
  await expect(
    world.finish(dc1.federation.write(startOperations({ ...rollout, changes }))),
  ).rejects.toThrow('cannot keep such a key');
  await open(LONG, secret);
  await world.finish(dc1.path.write(tokenDelete, { accessorId }, { token: 'root' }));
  expect(await level()).toBeLessThan(1000);
  expect(world.sites.filter(({ state }) => tokensOf(state).bySecret(secret))).toEqual([]);
});

test('14: indexes never fall, and the final write wakes no reader that has the value', async () => {
  const { world, dc1, dc2, open, becomes } = await startScene();
  const writes = keys({ 'global/app': undefined, 'global/b': 'new' });
  const reads = [
    (state: State) => getKv(state, 'global/app', ignoredWatches),
    (state: State) => getKv(state, 'global/b', ignoredWatches),
    (state: State) => listKv(state, 'global/', ignoredWatches),
  ];
  const indexes = reads.map((read) => record(dc2, () => read(dc2.state).index));
  await open({ id: 'first', writes, ...LONG });
  await world.finish(steer(dc2, 'abort', 'first'));
  await open({ writes });
  const index = pairOf(dc2, 'global/b')?.modifyIndex ?? 0;
  const watch = dc2.holder.createWatchSet();
  listKv(dc2.state, 'global/', watch);
  let wakeCount = 0;
  watch.onFire(() => (wakeCount += 1));
  await becomes('done', dc2);
  expect(wakeCount).toBe(0);
  for (const seen of indexes) expect(seen).toEqual([...seen].sort((a, b) => a - b));
  expect(indexes.map(({ length }) => length)).toEqual([4, 4, 4]);
  expect(await world.finish(write(dc2, swapping('global/b', 'next', index)))).toBe(true);
  expect([shown(dc1, 'global/b'), wakeCount]).toEqual(['next', 1]);
});

test('15: reads use the same tables with and without a rollout, and none of its own', async () => {
  const { dc2, open } = await startScene();
  const tablesRead = (): readonly string[] => {
    const names = new Set<string>();
    const trees = new Proxy(dc2.state.trees, {
      get: (all, name: string) => names.add(name) && all[name],
    });
    kvGet.read({ ...dc2.state, trees }, { key: 'global/app' }, ignoredWatches);
    kvList.read({ ...dc2.state, trees }, { prefix: 'global/', separator: '' }, ignoredWatches);
    return [...names];
  };
  const without = tablesRead();
  await open(LONG);
  expect(treeOf(dc2.state, stagedTable).size).toBe(1);
  expect(tablesRead()).toEqual(without);
  expect(without.filter((name) => /rollout|staged/i.test(name))).toEqual([]);
  expect(without).not.toEqual([]);
});
