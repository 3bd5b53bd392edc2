import Keyv6 from 'keyv';
import Keyv4 from 'keyv-4';
import Keyv5 from 'keyv-5';
import { describe, expect, test } from 'vitest';
import { keyvStore } from '../../src/keyv/index.js';
import { HOUR_MS, newName, privateStore } from './private-store.js';

const { store, warnings } = await privateStore();

async function entriesOf(cache: Keyv5) {
  const entries: unknown[] = [];
  for await (const entry of cache.iterator?.(undefined) ?? []) entries.push(entry);
  return entries;
}

describe.each([
  ['Keyv 5', Keyv5],
  ['Keyv 6', Keyv6],
])('%s', (_, Keyv) => {
  const open = (name: string, namespace = 'own') =>
    new Keyv({ store: keyvStore(store, { name, bytesMax: Infinity }), namespace });

  test('keeps, finds and deletes values, one by one and together', async () => {
    const cache = open(newName());
    const value = { bytes: Buffer.of(0, 255), list: [null, false] };
    expect(await cache.set('a', value)).toBe(true);
    const entries = ['b', 'c'].map((key) => ({ key, value: key }));
    expect(await cache.setMany(entries)).toEqual([true, true]);
    expect(await cache.getMany(['a', 'none', 'c'])).toEqual([value, undefined, 'c']);
    expect([await cache.delete('a'), await cache.delete('a')]).toEqual([true, false]);
    expect(await cache.hasMany(['a', 'b'])).toEqual([false, true]);
    expect(await cache.deleteMany(['b', 'c'])).toEqual(Keyv === Keyv5 ? true : [true, true]);
    expect(await entriesOf(cache)).toEqual([]);
  });

  test('iterates and clears only its namespace, over several pages', async () => {
    const name = newName();
    const [short, long] = [open(name, 'a'), open(name, 'ab')];
    const keys = Array.from({ length: 450 }, (_, at) => `b:${at}`).sort();
    await short.setMany(keys.map((key) => ({ key, value: 1 })));
    await long.set('0', 2);
    expect(await entriesOf(short)).toEqual(keys.map((key) => [key, 1]));
    await short.clear();
    expect([await entriesOf(short), await entriesOf(long)]).toEqual([[], [['0', 2]]]);
  });

  test('leaves the expiry to the store, which frees the memory', async () => {
    const name = newName();
    const [cache, map] = [open(name), store.map(name)];
    await cache.set('hour', 1, HOUR_MS);
    await cache.setMany([{ key: 'many', value: 1, ttl: 2 * HOUR_MS }]);
    // For Keyv 6, 0 is a time that has passed.
    await cache.set('never', 1, Keyv === Keyv5 ? 0 : Infinity);
    await cache.set('short', 1, 20.5);
    const hoursOf = async ([key]: [string, unknown]) =>
      Math.round(Number(await map.ttl(key)) / HOUR_MS);
    await expect
      .poll(async () => Promise.all((await map.list()).map(hoursOf)))
      .toEqual([1, 2, Infinity]);
    expect(await cache.has('short')).toBe(false);
  });
});

describe.each([
  ['Keyv 4', Keyv4],
  ['Keyv 5', Keyv5],
  ['Keyv 6', Keyv6],
])('the stored values of %s', (_, Keyv) => {
  function open() {
    const name = newName();
    const cache = new Keyv({
      store: keyvStore(store, { name, bytesMax: Infinity }),
      namespace: 'own',
    });
    return { cache: cache.on('error', () => undefined), name };
  }
  const rows = (count) => Array(count).fill({ a: 'b', c: '"' });
  const mixed = { rows: rows(20), text: ':\'`\\"\ud83d', bytes: Buffer.of(0, 255) };

  test('come back unchanged', async () => {
    const { cache } = open();
    expect(await cache.set('b', mixed)).toBe(true);
    expect([await cache.get(['b']), await entriesOf(cache)]).toEqual([[mixed], [['b', mixed]]]);
  });

  test('take their shorter form', async () => {
    const { cache, name } = open();
    for (const value of [rows(100), "'".repeat(2_000)]) {
      await cache.set('a', value);
      const [[, stored]] = await store.map(name).list();
      expect(JSON.stringify(stored).length).toBeLessThan(JSON.stringify(value).length + 50);
    }
  });

  test('are removed by a new value that the store refuses, with a warning', async () => {
    const { cache, name } = open();
    await cache.set('a', 'old');
    expect(await cache.set('a', 'x'.repeat(2 ** 20)).catch(() => false)).toBe(false);
    expect(await cache.get('a')).toBeUndefined();
    expect(warnings).toEqual([
      {
        message: 'a value could not be cached',
        map: name,
        reason: expect.stringContaining('1048576'),
      },
    ]);
  });
});

test('a refused value does not remove a later one', async () => {
  const adapter = keyvStore(store, { name: newName(), bytesMax: Infinity });
  const writes = [adapter.set('a', 'x'.repeat(2 ** 20)), adapter.set('a', 'later')];
  const ends = await Promise.allSettled(writes);
  expect(ends).toMatchObject([{ reason: { code: 'TOO_LARGE' } }, { value: true }]);
  expect(await adapter.get('a')).toBe('later');
});

test('a Keyv that does not serialize keeps the types of its values', async () => {
  const cache = new Keyv6({
    store: keyvStore(store, { name: newName(), bytesMax: Infinity }),
    serialization: false,
  });
  await cache.set('a', new Set([1n]));
  expect(await cache.get('a')).toEqual(new Set([1n]));
});

test('deleteMany tells which keys existed, and a time that has passed ends a value', async () => {
  const adapter = keyvStore(store, { name: newName(), bytesMax: Infinity });
  await adapter.set('a', '1');
  expect(await adapter.deleteMany(['none', 'a'])).toEqual([false, true]);
  expect(await adapter.deleteMany(['none', 'a'])).toBe(false);
  await adapter.set('a', '1', -5);
  await expect.poll(() => adapter.has('a')).toBe(false);
});

test('a cache with bytesMax evicts the values that expire first', async () => {
  const name = newName();
  const cache = new Keyv5({ store: keyvStore(store, { name, bytesMax: '4096' }) });
  for (const hours of [9, 1, 2, 3, 4])
    expect(await cache.set(`k${hours}`, 'x'.repeat(1_000), hours * HOUR_MS)).toBe(true);
  expect((await entriesOf(cache)).map(([key]) => key)).toEqual(['k3', 'k4', 'k9']);
  expect(await cache.set('k9', 'x'.repeat(5_000))).toBe(false);
  expect(await cache.has('k9')).toBe(false);
  expect(() => keyvStore(store, { bytesMax: '64mb' })).toThrow('bytesMax');
});

test('a value may have 1 MiB of JSON', async () => {
  const cache = new Keyv5({ store: keyvStore(store, { name: newName(), bytesMax: Infinity }) });
  const large = `"a":"${'b'.repeat(90)}",`.repeat(10_350);
  expect(JSON.stringify(large).length).toBeGreaterThan(1_040_000);
  expect([await cache.set('a', large), (await cache.get('a')) === large]).toEqual([true, true]);
});

test.each([undefined, {}, { bytesMax: '' }])('bytesMax is required: %j', (options) => {
  expect(() => keyvStore(store, options)).toThrow(/bytesMax: 64 \* 2 \*\* 20.*bytesMax: Infinity/);
});

test.each([Infinity, 'Infinity'])('bytesMax: %s needs a name', (bytesMax) => {
  expect(() => keyvStore(store, { bytesMax })).toThrow(/INVALID_CONFIG.*name: 'keyv'/);
});

test("a cache evicts nothing from a named map, and the name 'keyv' has the default's keys", async () => {
  const settings = new Keyv5({ store: keyvStore(store, { name: newName(), bytesMax: Infinity }) });
  const cache = new Keyv5({ store: keyvStore(store, { bytesMax: 1_024 }) });
  await settings.set('theme', 'x'.repeat(2_000));
  await cache.set('page', 1);
  expect(await settings.get('theme')).toHaveLength(2_000);
  const kept = new Keyv5({ store: keyvStore(store, { name: 'keyv', bytesMax: Infinity }) });
  expect(await kept.get('page')).toBe(1);
});

test('bytesMax may be Infinity from the environment', async () => {
  const adapter = keyvStore(store, { name: newName(), bytesMax: 'Infinity' });
  await adapter.set('setting', 'kept');
  expect(await adapter.get('setting')).toBe('kept');
});
