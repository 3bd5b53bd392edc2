import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { loneStore } from './simulated-store.js';

test('each watch hears its own map and prefix, until it is ended', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const heard = [];
  const watch = (name, prefix) =>
    map.watch((key, value) => heard.push(`${name} ${key}=${value}`), { prefix });
  const [endFirst, , endB] = [
    watch('first', 'a'),
    watch('second', 'a'),
    watch('b', 'b'),
    watch('long', 'ab'),
  ];
  const after = async (write) => {
    await sim.run(write);
    await sim.sleep(50);
    return heard.splice(0);
  };
  expect(await after(() => map.set('ab', 1))).toEqual(['first ab=1', 'second ab=1', 'long ab=1']);
  expect(await after(() => store.map('ma').set('b', 1))).toEqual([]);
  for (const end of [endFirst, endFirst, endB, endB]) end();
  const both = (tx) => ['a', 'b'].map((key) => tx.set(map, key, 2));
  expect(await after(() => store.transaction(both))).toEqual(['second a=2']);
  expect(await after(() => map.set('a', 3, { ifAbsent: true }))).toEqual([]);
  expect(await after(() => map.clear())).toEqual([
    'second a=undefined',
    'second ab=undefined',
    'long ab=undefined',
  ]);
});

test('a watch that a listener ends is not called again, and a listener may write', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const heard = [];
  map.watch((key, value) => {
    heard.push(value);
    endOther();
    return value < 3 && map.increment(key);
  });
  const endOther = map.watch(() => heard.push('other'));
  await sim.run(() => map.set('k', 1));
  await sim.sleep(200);
  expect(heard).toEqual([1, 2, 3]);
});

test("a watch gets its schema's output, and a gap for a value that does not fit", async () => {
  const { sim, store } = await loneStore();
  const heard = [];
  const onGap = () => heard.push('gap');
  store.map('m', z.string().trim()).watch((_, value) => heard.push(value), { onGap });
  for (const value of [' a ', 5, 'b']) {
    await sim.run(() => store.map('m').set('k', value));
    await sim.sleep(50);
  }
  expect(heard).toEqual(['a', 'gap', 'b']);
});

test('the watchers of one key take turns with other work, and all get the last value', async () => {
  const { sim, store } = await loneStore();
  const { clock } = sim.at('n1').node;
  const nowMs = clock.nowMs.bind(clock);
  const map = store.map('m');
  const values = new Array(40);
  let [spentMs, inTurnCount, inTurnCountMax] = [0, 0, 0];
  clock.nowMs = () => nowMs() + spentMs;
  for (const at of values.keys())
    map.watch((_, value) => {
      spentMs += 1;
      inTurnCountMax = Math.max(inTurnCountMax, ++inTurnCount);
      clock.defer(() => (inTurnCount = 0));
      values[at] = value;
      return at === 0 && value === 1 && map.set('k', 2);
    });
  await sim.run(() => map.set('k', 1));
  await sim.sleep(500);
  expect(values).toEqual(new Array(40).fill(2));
  expect(inTurnCountMax).toBeLessThan(10);
});

test.each([
  ['plain', () => JSON.parse('{"list":[{"name":"marker"},null],"__proto__":{"a":1}}')],
  ['typed', () => ({ list: [{ name: 'marker' }], at: new Date(5), tags: new Set(['a']) })],
])('watchers share the parsing of a %s value, and each may change its own', async (_, make) => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const heard = [];
  for (let count = 0; count < 20; count += 1)
    map.watch((_key, value) => {
      heard.push(structuredClone(value));
      value.list[0].name = 'changed';
      value.at?.setTime(0);
      value.tags?.clear();
    });
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  await sim.run(() => map.set('k', make()));
  await sim.sleep(50);
  expect(parse.mock.calls.filter(([text]) => text.includes('marker')).length).toBeLessThan(10);
  expect(heard).toEqual(Array.from({ length: 20 }, make));
});
