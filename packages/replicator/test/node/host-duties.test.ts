import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import {
  createReplicator,
  MemoryPeers,
  MemoryStore,
  type Peers,
  ReplicatedStore,
  type ReplicatorOptions,
  type StoreEntry,
  type WriteOperation,
  writeLetter,
} from '../../src/index.js';
import { targetOf } from '../../src/node/replicated-store.js';
import { replicationSourceContract, replicationTargetContract } from '../../src/testing/index.js';
import { commandCodec } from '../../src/wire/command-codec.js';
import { isByGuest } from '../../src/wire/guests.js';
import { bytesOf, textOf } from './cluster.js';

const set = (key: string, text = key): WriteOperation[] => [
  { type: 'set', key, kind: 0, value: bytesOf(text) },
];

/** A store on a log that takes 1 MiB of JSON in an entry. `copy` starts another from its snapshot. */
function logged(
  datacenter: string,
  lastIndex = 0,
): { store: ReplicatedStore; copy: () => ReplicatedStore; entries: StoreEntry[] } {
  let index = lastIndex;
  const entries: StoreEntry[] = [];
  const store: ReplicatedStore = new ReplicatedStore(datacenter, async (entry) => {
    expect(JSON.stringify(entry).length).toBeLessThan(2 ** 20);
    // A snapshot can lie between two pieces.
    if (entry.place > 0) store.machine.restore(structuredClone(store.machine.snapshot()));
    index += 1;
    entries.push(entry);
    return store.machine.apply(entry, { index });
  });
  const copy = (): ReplicatedStore => {
    const other = logged(datacenter, index).store;
    other.machine.restore(structuredClone(store.machine.snapshot()));
    return other;
  };
  return { store, copy, entries };
}

function federation() {
  const [clock, peers, warn] = [new VirtualClock(), new MemoryPeers(), vi.fn()];
  const rng = seededRng(1);
  const start = (datacenter: string, options: Partial<ReplicatorOptions> = {}) => {
    const { store = new MemoryStore(datacenter) } = options;
    const logger = { ...silentLogger, warn };
    const replicator = createReplicator({
      datacenter,
      store,
      peers: peers.of(datacenter),
      clock,
      rng,
      logger,
      mayJoin: () => true,
      ...options,
    });
    peers.attach(datacenter, replicator);
    onTestFinished(() => replicator.stop());
    return Object.assign(replicator, { store: targetOf(store) });
  };
  const pair = async (...options: Partial<ReplicatorOptions>[]) => {
    const [hub, east] = [start('hub', options[0]), start('east', options[1])];
    await hub.found();
    await finish(clock, east.join('hub'));
    return { hub, east };
  };
  return { clock, peers, warn, start, pair, wait: (ms: number) => pass(clock, ms) };
}

describe('the cold start', () => {
  test('keeps copied keys when the primary starts from an older disk, even with the same seed', async () => {
    const { peers, start, pair, wait } = federation();
    const { store, copy } = logged('hub');
    const { hub, east } = await pair({ store, rng: seededRng(2) });
    const backup = copy();
    await hub.write(set('late'));
    await wait(3_000);
    hub.stop();
    peers.isolate('hub', true);
    const restored = start('hub', { store: backup, rng: seededRng(2) });
    for (const key of 'abc') await restored.write(set(key));
    peers.isolate('hub', false);
    await wait(20_000);
    for (const one of [targetOf(backup), east.store]) {
      expect([...one.items()].map(textOf).sort()).toEqual(['a', 'b', 'c', 'late']);
    }
  });

  test.each(['before', 'after'])(
    'keeps copied keys when the host replays its log %s the first write is called',
    async (order) => {
      const { peers, start, pair, wait } = federation();
      const { store, entries } = logged('hub');
      const { hub, east } = await pair({ store });
      const older = [...entries];
      await hub.write(set('late'));
      await wait(3_000);
      hub.stop();
      peers.isolate('hub', true);
      let index = 0;
      const replay = (): void => {
        for (const entry of older.splice(0)) empty.machine.apply(entry, { index: ++index });
      };
      const empty: ReplicatedStore = new ReplicatedStore('hub', async (entry) => {
        replay();
        return empty.machine.apply(entry, { index: ++index });
      });
      const restored = start('hub', { store: empty });
      if (order === 'before') replay();
      for (const key of 'abc') await restored.write(set(key));
      peers.isolate('hub', false);
      await wait(20_000);
      for (const one of [restored.store, east.store]) {
        expect([...one.items()].map(textOf).sort()).toEqual(['a', 'b', 'c', 'late']);
      }
    },
  );

  test('adds no run to one that this replicator has begun', async () => {
    const { pair, wait } = federation();
    const { hub, east } = await pair();
    await hub.write(set('a'));
    await wait(1_000);
    await hub.propose({ type: 'freeze', to: 'east', token: 'switch', epoch: 1 });
    await wait(3_000);
    await east.write(set('b'));
    expect(east.store.state.line.map(({ primary }) => primary)).toEqual(['hub', 'east']);
  });

  describe('of a frozen primary', () => {
    async function frozen() {
      const world = federation();
      const { hub, east } = await world.pair();
      await world.wait(1_000);
      world.peers.isolate('east', true);
      await hub.propose({ type: 'freeze', to: 'east', token: 'switch', epoch: 1 });
      hub.stop();
      return { ...world, east, next: world.start('hub', { store: hub.store }) };
    }

    test('lets the planned switch finish', async () => {
      const { next, east, peers, wait, clock } = await frozen();
      await expect(next.write(set('a'))).rejects.toThrow('refuses to write: frozen');
      peers.isolate('east', false);
      await wait(5_000);
      expect([next.status().primary, east.status().primary]).toEqual(['east', 'east']);
      await finish(clock, next.whenStarted());
    });

    test('comes before the first write if the switch is given up', async () => {
      const { next, wait } = await frozen();
      const onStarted = vi.fn();
      void next.whenStarted().then(onStarted);
      await wait(3_000);
      expect(onStarted).not.toHaveBeenCalled();
      await next.propose({ type: 'thaw', token: 'switch' });
      const { run } = await next.write(set('a'));
      expect(next.store.state.line.map((one) => one.run === run)).toEqual([false, true]);
      expect(onStarted).toHaveBeenCalled();
    });
  });

  test('fails a write if its commit fails, even on a store that was empty at the start', async () => {
    const { start, pair } = federation();
    const { store, entries } = logged('hub');
    (await pair({ store })).hub.stop();
    const late = logged('hub', entries.length).store;
    const next = start('hub', { store: late });
    late.machine.restore(structuredClone(store.machine.snapshot()));
    vi.spyOn(next.store, 'commit').mockRejectedValueOnce(new Error('the log is full'));
    await expect(next.write(set('a'))).rejects.toThrow('the log is full');
    expect(next.store.get('a')).toBeUndefined();
    const { run } = await next.write(set('a'));
    expect(late.state.line.map((one) => one.run === run)).toEqual([false, true]);
  });

  test('is skipped after another leader; until it is committed, no write is', async () => {
    const { start, pair, clock } = federation();
    const { hub } = await pair();
    const { store } = hub;
    hub.stop();
    start('hub', { store, hasFollowed: true }).stop();
    expect(store.state.line).toHaveLength(1);
    vi.spyOn(store, 'commit').mockRejectedValueOnce(new Error('the log is full'));
    const next = start('hub', { store });
    await expect(next.write(set('a'))).rejects.toThrow('the log is full');
    expect(store.get('a')).toBeUndefined();
    await finish(clock, next.whenStarted());
    expect(store.state.line).toHaveLength(2);
  });
});

test('a stopped replicator waits for no version', async () => {
  const { hub } = await federation().pair();
  const version = await hub.write(set('a'));
  hub.stop();
  expect(await hub.whenHeld(version, 600_000)).toBe(true);
  const later = hub.whenHeld({ ...version, index: version.index + 1 }, 600_000);
  expect(await Promise.race([later, 'waiting'])).toBe(false);
});

test('a tombstone stays for its time, and an absent datacenter still learns of the deletion', async () => {
  const { pair, wait, peers } = federation();
  const { hub, east } = await pair({ tombstoneTtlMs: 5_000 }, { tombstoneTtlMs: Infinity });
  await hub.write([...set('a'), ...set('b'), ...set('kept')]);
  await wait(1_000);
  await hub.write([{ type: 'delete', key: 'a' }]);
  await wait(4_000);
  peers.isolate('east', true);
  await hub.write([{ type: 'delete', key: 'b' }]);
  const keys = () => [...hub.store.items()].map(({ key }) => key);
  expect(keys()).toEqual(['a', 'b', 'kept']);
  await wait(3_000);
  expect(keys()).toEqual(['b', 'kept']);
  await wait(4_000);
  expect(keys()).toEqual(['kept']);
  expect(east.store.get('a')).toBeDefined();
  peers.isolate('east', false);
  await wait(5_000);
  expect(east.store.get('b')?.value).toBeUndefined();
});

describe('joins', () => {
  test.each([
    ['says no', () => false],
    ['says no later', async () => false],
    ['throws', () => expect.unreachable()],
    ['rejects', () => Promise.reject(new Error('down'))],
  ])('and previews are refused if mayJoin %s', async (_, refuse) => {
    const { pair, start, clock } = federation();
    const { hub } = await pair({
      mayJoin: (name) => (name === 'east' ? Promise.resolve(true) : refuse()),
    });
    const guest = start('guest');
    const text = '[REFUSED] mayJoin of hub does not let guest join';
    await expect(finish(clock, guest.join('hub'))).rejects.toThrow(text);
    await expect(finish(clock, guest.preview('east'))).rejects.toThrow(text);
    expect(hub.status()).toMatchObject({ primary: 'hub', members: ['east', 'hub'] });
    expect(guest.status()).toMatchObject({ primary: undefined, members: [] });
  });

  test('are guarded in the pulls of a preview, too', async () => {
    const { start, clock } = federation();
    await start('hub', { mayJoin: vi.fn(() => false).mockReturnValueOnce(true) }).found();
    await expect(finish(clock, start('guest').preview('hub'))).rejects.toThrow('mayJoin');
  });

  test('need mayJoin, and isByGuest finds them in bytes', () => {
    const start = () => federation().start('hub', { mayJoin: undefined as never });
    expect(start).toThrow(/Add mayJoin: \(name\) => .* mayJoin: \(\) => true/);
    const join = writeLetter({ type: 'join' }, { kind: 'call', from: 'a', to: 'b' }, undefined);
    expect([join, bytesOf('noise')].map(isByGuest)).toEqual([true, false]);
  });
});

describe('an emptied primary', () => {
  test('with initialPrimary waits for the others, and gets its data back', async () => {
    const { start, wait, peers } = federation();
    const options = { initialPrimary: 'hub' };
    const [hub, east] = [
      start('hub', options),
      start('east', { mayJoin: () => false, ...options }),
    ];
    await wait(3_000);
    await hub.write(set('a'));
    await wait(1_000);
    hub.stop();
    peers.isolate('hub', true);
    const emptied = start('hub', options);
    await wait(5_000);
    expect(emptied.status().lastError).toMatch(/no federation yet.*east does not answer/);
    peers.isolate('hub', false);
    await wait(10_000);
    expect(textOf(emptied.store.get('a'))).toBe('a');

    const epoch = emptied.store.state.record?.epoch ?? 0;
    await emptied.propose({ type: 'remove', datacenter: 'east', epoch, secret: 'f'.repeat(32) });
    await wait(5_000);
    east.stop();
    start('east', { store: east.store, ...options });
    await wait(3_000);
    expect(emptied.status().members).toEqual(['hub']);
  });

  test('with initialPrimary founds nothing beside a federation', async () => {
    const { start, wait, pair } = federation();
    (await pair()).hub.stop();
    const emptied = start('hub', { initialPrimary: 'hub', isJoinExplicit: true });
    await wait(3_000);
    expect(emptied.status().lastError).toContain('east has one already');
  });

  test('that founds again is named as the cause', async () => {
    const { start, wait, pair } = federation();
    const { hub, east } = await pair();
    hub.stop();
    await start('hub').found();
    await wait(5_000);
    expect(east.status().lastError).toContain('hub belongs to another federation');
  });
});

describe('write', () => {
  test.each([
    [{ value: 'hello' }, 'value must be a Uint8Array'],
    [{ type: 'put' }, 'type must be one of set, delete, delete-prefix, check; it is "put"'],
    [{ key: 1 }, 'key must be a string'],
    [{ kind: 'flag' }, 'kind must be'],
    [{ expected: 3 }, 'expected must be'],
    [{ type: 'delete-prefix' }, 'prefix must be'],
  ])('refuses %o', async (wrong, text) => {
    const { hub } = await federation().pair();
    const operations = [...set('a'), { ...set('b')[0], ...wrong } as never];
    await expect(hub.write(operations)).rejects.toThrow(`operations[1].${text}`);
    expect([...hub.store.items()]).toEqual([]);
  });

  test('takes a kind in a string of digits, and stores the same number everywhere', async () => {
    const { pair, wait } = federation();
    const { hub, east } = await pair();
    await hub.write([{ ...set('a')[0], kind: '1' } as never]);
    await wait(1_000);
    expect([hub.store.get('a')?.kind, east.store.get('a')?.kind]).toEqual([1, 1]);
  });

  test('with a known id returns the first version, and changes nothing', async () => {
    const { hub } = await federation().pair();
    const version = await hub.write(set('a', 'old'), { id: 'one' });
    await hub.write(set('a', 'new'));
    expect(await hub.write(set('a', 'old'), { id: 'one' })).toEqual(version);
    expect(textOf(hub.store.get('a'))).toBe('new');
  });
});

test('with the default sizes, a log of 750 KiB entries takes 1.2 MB', async () => {
  const { start, clock, wait, peers } = federation();
  const hub = start('hub');
  await hub.found();
  for (let at = 0; at < 120; at += 1) await hub.write(set(`k${at}`, 'x'.repeat(10_000)));
  const store = Object.assign(new MemoryStore('east'), { wholeMax: undefined as never });
  const commit = vi.spyOn(store as MemoryStore, 'commit');
  const call: Peers['call'] = async (...values) => {
    await new Promise<void>((resolve) => clock.schedule(clock.nowMs() + 20, resolve));
    return await peers.of('east').call(...values);
  };
  const east = start('east', { store, peers: { datacenters: () => ['hub'], call } });
  await finish(clock, east.join('hub'));
  await wait(5_000);
  expect([...east.store.items()]).toHaveLength(120);
  const sizes = commit.mock.calls.map(([command]) => commandCodec.encode(command).length);
  expect(Math.max(...sizes)).toBeLessThan(750 * 1_024);
});

test("idle pulls adapt to a transport's shorter time limit", async () => {
  const { pair, clock, wait, peers } = federation();
  const call: Peers['call'] = (...values) =>
    new Promise((resolve, reject) => {
      clock.schedule(clock.nowMs() + 4_000, () => reject(new Error('timeout')));
      peers
        .of('east')
        .call(...values)
        .then(resolve, reject);
    });
  const { east } = await pair({}, { peers: { datacenters: () => ['hub'], call } });
  await wait(12_000);
  for (let step = 0; step < 200; step += 1) {
    await wait(50);
    expect(east.status().lastError).toBeUndefined();
  }
});

describe('ReplicatedStore', () => {
  test.each([...replicationSourceContract, ...replicationTargetContract])('$name', ({ run }) =>
    run(targetOf(logged('dc1').store)),
  );

  test('only its view reads', () => {
    const { store } = logged('hub');
    expect(['get', 'items', 'values', 'watch', 'snapshot'].filter((name) => name in store)).toEqual(
      [],
    );
  });

  test('its view hides the replay of the log', async () => {
    const { store, entries } = logged('hub');
    const hub = federation().start('hub', { store });
    await hub.found();
    for (const text of ['v1', 'v2', 'v3']) await hub.write(set('flag', text));
    const restarted = logged('hub', entries.length).store;
    const { view } = restarted;
    const seen: unknown[] = [];
    view.watch((keys) => seen.push(keys.map((key) => view.get(key))));
    const ready = view.whenReady();
    for (const [at, entry] of entries.entries()) restarted.machine.apply(entry, { index: at + 1 });
    expect(() => view.values()).toThrow('catching up after its start');
    restarted.markReplayed();
    await ready;
    await federation().start('hub', { store: restarted }).write(set('other'));
    expect(seen).toEqual([[bytesOf('v3')], [bytesOf('other')]]);
  });

  test('a subclass may have a property `view` of its own', () => {
    expect(Object.assign(logged('hub').store, { view: 1 }).view).toBe(1);
  });

  test('its view is not ready before the first copy', async () => {
    const { start, clock, wait } = federation();
    const { store } = logged('east');
    const [hub, east] = [start('hub'), start('east', { store })];
    await hub.found();
    await hub.write(set('flag'));
    store.markReplayed();
    await finish(clock, east.join('hub'));
    const seen: unknown[] = [];
    store.view.watch((keys) => seen.push(keys));
    expect(() => store.view.get('flag')).toThrow('no complete copy');
    const closing = new AbortController();
    const ready = store.view.whenReady(closing);
    closing.abort(new Error('closed'));
    await expect(ready).rejects.toThrow('closed');
    await wait(3_000);
    expect(seen).toEqual([['flag']]);
    expect(store.view.get('other')).toBeUndefined();
  });

  test('splits large commands, and reports large items that were set aside', async () => {
    const { start, clock, wait } = federation();
    const { store, copy } = logged('east');
    const [hub, east] = [start('hub'), start('east', { store })];
    const onSetAside = vi.fn();
    east.on('set-aside', onSetAside);
    await Promise.all([hub.found(), east.found()]);
    await east.write(set('own', 'x'.repeat(900_000)));
    await finish(clock, east.join('hub'));
    await wait(3_000);
    expect(onSetAside).toHaveBeenCalledOnce();
    expect(copy().setAside.map(({ item }) => item.value?.length)).toEqual([900_000]);
    expect(() => logged('west').store.machine.restore(store.machine.snapshot())).toThrow('"east"');
  });

  test.each<[string, () => WriteOperation[]]>([
    ['half a character in a key', () => set('a\ud83d')],
    [
      'too many bytes',
      () => [...'abc'].map((key) => ({ type: 'set', key, kind: 0, value: new Uint8Array(12e6) })),
    ],
  ])('keeps a write with %s out of the log', async (_, operations) => {
    const { store } = logged('hub');
    const hub = federation().start('hub', { store });
    await hub.found();
    const apply = vi.spyOn(store.machine, 'apply');
    await expect(hub.write(operations())).rejects.toThrow('refuses to write: unfit');
    expect(apply.mock.calls.length).toBe(0);
  });

  test('reports no outcome that this server has not applied', async () => {
    const store = new ReplicatedStore('hub', async () => 7);
    await expect(federation().start('hub', { store }).found()).rejects.toThrow('has not applied');
  });
});
