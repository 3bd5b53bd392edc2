import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { createGroupReplicator, type WriteOperation } from '../../src/index.js';
import { commandCodec } from '../../src/wire/command-codec.js';
import { federation, twoDatacenters } from './lone-groups.js';

const OPEN = { mayWrite: () => true };
const set = (key: string, byte: number) =>
  ({ type: 'set', key, kind: 0, value: Uint8Array.of(byte) }) as const;
const increment = (count = '0') => String(Number(count) + 1);
const textOf = (value?: Uint8Array) => value && Buffer.from(value).toString();

type Sites = Awaited<ReturnType<typeof twoDatacenters>>;

function failureOf({ world }: Pick<Sites, 'world'>, work: Promise<unknown>) {
  return world.complete(
    work.then(
      () => expect.unreachable(),
      (error) => error,
    ),
    30_000,
  );
}

function switchTo({ eu }: Sites, to: string): void {
  const epoch = eu.store.state.record?.epoch ?? 0;
  void eu.replicator.onLeader().propose({ type: 'freeze', to, epoch, token: 'switch' });
}

test("a write returns once the caller's own copy shows it", async () => {
  const { world, us } = await twoDatacenters(OPEN);
  const shown = us.replicator.write([set('k', 2)]).then(us.read);
  expect(await world.complete(shown, 1_000)).toBe('2');
});

test('a write succeeds although the own copy lags', async () => {
  const { world, eu, us, lostMethods } = await twoDatacenters(OPEN);
  lostMethods.add('replicate');
  await world.runForAsync(30_000);
  const startMs = world.clock.nowMs();
  await world.complete(us.replicator.write([set('k', 2)]), 30_000);
  expect([eu.read(), us.read(), world.clock.nowMs() - startMs]).toEqual(['2', '1', 10_000]);
});

test('updates from both datacenters count exactly, also right after the start', async () => {
  const { world, start } = federation(OPEN);
  const sites = [start('eu'), start('us')];
  const updates = [...sites, ...sites, ...sites].map((one) =>
    one.replicator.update('n', increment),
  );
  expect((await world.complete(Promise.all(updates), 30_000)).sort()).toEqual([...'123456']);
});

test('a write waits for the federation, or says that there is none', async () => {
  const all = federation(OPEN);
  const us = all.start('us');
  const refusal = await failureOf(all, us.replicator.write([set('k', 1)]));
  expect(refusal).toMatchObject({ code: 'REFUSED', refusal: 'not-federated' });
  expect((await failureOf(all, us.replicator.update('k', increment))).message).toMatch('not ready');
  all.start('eu');
  await all.world.runForAsync(30_000);
  await all.world.complete(us.replicator.write([set('k', 1)]), 30_000);
});

test('update deletes for undefined, sees a deleted key as missing, and keeps an empty text', async () => {
  const { world, us } = await twoDatacenters(OPEN);
  const seen: unknown[] = [];
  for (const text of [undefined, '', 'ä']) {
    const change = (present?: string) => (seen.push(present) ? text : '');
    expect(await world.complete(us.replicator.update('k', change))).toBe(text);
    expect(textOf(us.store.view.get('k'))).toBe(text);
  }
  expect(seen).toEqual(['\u0001', undefined, '']);
});

test('an unmet condition writes nothing, and an update gives up after 10 s of conflicts', async () => {
  const all = await twoDatacenters(OPEN);
  const { world, eu, us, network } = all;
  const operations = [set('other', 1), { ...set('k', 2), expected: 'absent' } as const];
  const conflict = { code: 'REFUSED', refusal: 'conflict' };
  expect(await failureOf(all, us.replicator.write(operations))).toMatchObject(conflict);
  expect(eu.store.view.get('other')).toBeUndefined();
  network.write = async (send) => {
    await new Promise<void>((resolve) => world.clock.schedule(world.clock.nowMs() + 500, resolve));
    await eu.replicator.onLeader().set('n', 'taken');
    return await send();
  };
  expect(
    await failureOf(
      all,
      us.replicator.update('n', () => 'mine'),
    ),
  ).toMatchObject(conflict);
  expect(textOf(eu.store.view.get('n'))).toBe('taken');
});

test('without mayWrite, only the primary writes', async () => {
  const all = await twoDatacenters();
  await all.world.complete(all.eu.replicator.write([set('k', 2)]));
  const { code, message } = await failureOf(all, all.us.replicator.write([set('k', 3)]));
  expect([code, all.eu.read()]).toEqual(['REFUSED', '2']);
  expect(message).toMatch('has no option mayWrite');
});

test.each<[string, WriteOperation]>([
  ['may not write "k"', set('k', 2)],
  ['may not write "k"', { type: 'delete', key: 'k' }],
  ['may not write "truthy"', set('truthy', 2)],
  ['threw: Error: broken', set('broken', 2)],
])('mayWrite judges every change: %s', async (text, operation) => {
  const mayWrite = async (datacenter: string, key: string) => {
    if (key === 'broken') throw new Error('broken');
    return key === 'truthy' ? (1 as never) : key === datacenter;
  };
  const all = await twoDatacenters({ mayWrite });
  const { eu, us, world } = all;
  const refusal = await failureOf(all, us.replicator.write([set('us', 1), operation]));
  expect(refusal.message).toMatch(text);
  expect([refusal.code, eu.read(), eu.store.view.get('us')]).toEqual(['REFUSED', '1', undefined]);
  const check = { type: 'check', key: 'eu', expected: 'absent' } as const;
  await world.complete(us.replicator.write([check, set('us', 1)]));
});

test('the primary refuses a caller that is no member, delete-prefix, and other commands', async () => {
  const { world, eu } = await twoDatacenters(OPEN);
  const ask = async (origin: string, action: object) => {
    const request = commandCodec.encode({ action, random: '', pool: [] } as never);
    const handler = new Map(eu.replicator.methods).get('replicate-write');
    return textOf(
      (await world.complete(
        Promise.resolve(handler?.({ origin } as never, request)),
      )) as Uint8Array,
    );
  };
  const write = (operation: WriteOperation) => ({ type: 'write', operations: [operation] });
  expect(await ask('guest', write(set('k', 2)))).toMatch('guest is not a member');
  expect(await ask('us', write({ type: 'delete-prefix', prefix: '' }))).toMatch('delete-prefix');
  expect(await ask('us', { type: 'cold-start' })).toMatch('no write');
  expect(eu.read()).toBe('1');
});

test('a lost answer is asked for again, and the update counts once', async () => {
  const { world, us, network } = await twoDatacenters(OPEN);
  let count = 0;
  network.write = async (send) => {
    const answer = await send();
    if (++count < 3) throw new Error('lost');
    return answer;
  };
  expect(await world.complete(us.replicator.update('n', increment), 30_000)).toBe('1');
  expect([count, textOf(us.store.view.get('n'))]).toEqual([3, '1']);
});

test('a write follows a switch of the primary', async () => {
  const all = await twoDatacenters(OPEN);
  switchTo(all, 'us');
  await all.world.complete(all.eu.replicator.write([set('k', 2)]), 30_000);
  expect([all.eu.store.state.record?.primary, all.eu.read()]).toEqual(['us', '2']);
});

test('an update that may have been applied never goes to the next primary', async () => {
  const all = await twoDatacenters(OPEN);
  all.network.write = async (send) => {
    await send();
    all.network.write = (again) => again();
    switchTo(all, 'us');
    throw new Error('lost');
  };
  const { code, message } = await failureOf(all, all.us.replicator.update('n', increment));
  expect([code, textOf(all.us.store.view.get('n'))]).toEqual(['UNREACHABLE', '1']);
  expect(message).toMatch('may have been applied');
});

test('a repetition by the router is not refused if the first attempt was applied', async () => {
  const all = await twoDatacenters(OPEN);
  all.network.write = async (send) => {
    await send();
    all.network.write = (again) => again();
    const epoch = all.eu.store.state.record?.epoch ?? 0;
    await all.eu.replicator
      .onLeader()
      .propose({ type: 'freeze', to: 'us', epoch, token: 'switch' });
    return await send();
  };
  const { code } = await failureOf(all, all.us.replicator.update('n', increment));
  expect([code, textOf(all.us.store.view.get('n'))]).toEqual(['UNREACHABLE', '1']);
});

test('a write is not called refused while an earlier attempt may still arrive', async () => {
  let isAllowed = false;
  const all = await twoDatacenters({ mayWrite: () => isAllowed });
  let deliverLate = (): Promise<unknown> => expect.unreachable();
  all.network.write = async (send) => {
    deliverLate = send;
    all.network.write = (again) => again();
    throw new Error('timed out');
  };
  const { code } = await failureOf(all, all.us.replicator.write([set('k', 2)]));
  isAllowed = true;
  await all.world.complete(deliverLate());
  expect([code, all.eu.read()]).toEqual(['UNREACHABLE', '2']);
});

test.each(['DATACENTER_UNREACHABLE', 'UNKNOWN_METHOD'])('%s ends a write at once', async (code) => {
  const all = await twoDatacenters(OPEN);
  let count = 0;
  all.network.write = () => Promise.reject(Object.assign(new Error(`cause ${++count}`), { code }));
  const { message } = await failureOf(all, all.us.replicator.write([set('k', 2)]));
  expect(message).toMatch(/^.UNREACHABLE.*: cause 1$/);
});

test('no write is skipped if a seeded rng starts again', async () => {
  let rng = seededRng(1);
  const { world, us } = await twoDatacenters({ ...OPEN, rng: { uint32: () => rng.uint32() } });
  for (const byte of [2, 3]) {
    rng = seededRng(2);
    await world.complete(us.replicator.write([set('k', byte)]), 30_000);
    expect(us.read()).toBe(String(byte));
  }
});

test('wrong arguments, and calls before the start or after the stop, are refused', async () => {
  const all = await twoDatacenters(OPEN);
  const { replicator, store, group } = all.us;
  await expect(replicator.write([{ type: 'delete-prefix', prefix: '' }])).rejects.toThrow('leader');
  await expect(replicator.write([set('\ud800', 1)])).rejects.toMatchObject({ refusal: 'unfit' });
  await expect(replicator.update('k', 'text' as never)).rejects.toThrow('change');
  await expect(replicator.update('k', (async () => '') as never)).rejects.toThrow('be a string');
  const idle = createGroupReplicator({ datacenter: 'us', store, group, mayJoin: () => true });
  await expect(idle.write([])).rejects.toThrow('call start before');
  all.cut.add('us');
  const waiting = replicator.write([set('k', 2)]);
  all.world.clock.schedule(all.world.clock.nowMs() + 1_000, replicator.stop);
  expect((await failureOf(all, waiting)).code).toBe('STOPPED');
});
