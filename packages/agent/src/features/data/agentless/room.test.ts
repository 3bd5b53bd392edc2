import { expect, test } from 'vitest';
import { InstanceLeader, instanceAt } from '../../../../test/support/instance-leader.js';
import { InstanceLog, PROBED, TTL } from '../../../../test/support/instance-log.js';
import type { CheckRegistration } from '../../../config/definitions.js';
import { chooseEvictions, type Shortage } from './room.js';

const ADDRESS = '10.7.0.1';

/** Adds hidden instances, the oldest first. The letter of an id names its service; a capital has a probe. */
async function withHidden(log: InstanceLog, ids: string): Promise<InstanceLog> {
  for (const [at, id] of ids.split(' ').entries()) {
    const checks: CheckRegistration[] = [/^[A-Z]/.test(id) ? PROBED : TTL];
    await log.register({ address: ADDRESS, id, service: id.charAt(0), port: at + 1, checks });
    const instance = log.at(ADDRESS, id);
    log.silence(instance);
    log.change({ ...instance, type: 'hide', atWallMs: 995 + at, isBySetting: false });
  }
  return log;
}

function idsOf(log: InstanceLog): string[] {
  return log.instances.map(({ id }) => id);
}

test.each<[string, Partial<Shortage>, string | undefined]>([
  ['z1 y1 x1 w1 v1 u1 t1', { count: 6 }, 'z1 y1 x1 w1 v1 u1'],
  ['c1 a1 c2 b1', { count: 2 }, 'c1 a1'],
  ['a1 a2 c1 c2 c3 c4', { count: 3 }, 'c1 c2 a1'],
  ['c1 a1 a2', { count: 1 }, 'a1'],
  ['a1 B1 c1 D1', { probesPerHour: 361 }, 'B1 D1'],
  ['a1 B1', { count: 1, probesPerHour: 1 }, 'B1'],
  ['a1 b1', { size: 1 }, 'a1'],
  ['a1 b1', {}, ''],
  ['a1 b1', { count: 3 }, undefined],
  ['a1 B1', { probesPerHour: 361 }, undefined],
  ['a1 b1', { size: 100_000 }, undefined],
])('of %s, a shortage of %j evicts: %s', async (ids, shortage, evicted) => {
  const { state } = await withHidden(new InstanceLog(), ids);
  const chosen = chooseEvictions(
    state,
    { count: 0, probesPerHour: 0, size: 0, ...shortage },
    () => true,
  );
  expect(chosen?.map(({ id }) => id).join(' ')).toBe(evicted);
});

test("an eviction is part of the registration's entry, and spares an instance that is returning", async () => {
  const log = await withHidden(new InstanceLog({ instanceCountMax: 2 }), 'a1 b1');
  log.returning.add('a1');
  const { index } = log;
  await log.register({ address: ADDRESS, id: 'new' });
  expect([idsOf(log), log.index]).toEqual([['a1', 'new'], index + 1]);
  await expect(log.register({ address: ADDRESS, id: 'next' })).rejects.toThrow('max_instances');
});

test('a registration that is refused for another reason evicts nothing', async () => {
  const log = await withHidden(new InstanceLog({ instanceCountMax: 1 }), 'a1');
  const checks = [{ ...TTL, notes: 'x'.repeat(70_000) }];
  await expect(log.register({ address: ADDRESS, id: 'new', checks })).rejects.toThrow(
    'at most 65536 bytes',
  );
  expect(idsOf(log)).toEqual(['a1']);
});

test('a check that is added on its own evicts for its probes', async () => {
  const log = await withHidden(new InstanceLog({ probesPerSecondMax: 1 }), 'a1 B1');
  await log.register({ address: ADDRESS, id: 'web' });
  const check = { ...PROBED, id: 'port', name: 'port', serviceId: 'web', intervalMs: 1000 };
  await log.edit(ADDRESS, { type: 'add-check', id: 'web', check });
  expect(idsOf(log)).toEqual(['a1', 'web']);
});

test("the leader's timers know a hidden instance as returning while its heartbeat is being written", () => {
  const leader = new InstanceLeader();
  leader.register(instanceAt(0, TTL));
  leader.run(130_000);
  const hidden = leader.rowOf(0)!;
  expect([leader.shown(0), leader.core.isReturning(hidden)]).toEqual(['hidden', false]);
  leader.lagMs = () => 1000;
  leader.send('heartbeat', 0);
  expect([leader.shown(0), leader.core.isReturning(hidden)]).toEqual(['hidden', true]);
});
