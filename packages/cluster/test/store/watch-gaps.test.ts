import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { EMPTY_STATE } from '../../src/store/core/rows.js';
import { Watches } from '../../src/store/maps/watches.js';

/** Watches on a replica whose changes the test makes. */
function replica(first = {}) {
  const clock = new VirtualClock();
  const changeListeners = [];
  const refilled = Promise.withResolvers();
  const local = {
    state: EMPTY_STATE,
    hasCaughtUp: true,
    onChange: (listener) => changeListeners.push(listener),
    holdNotices: () => () => undefined,
    refresh: () => refilled.promise,
  };
  const install = (base, values, keys) => {
    const rows = base.rows.begin();
    for (const [key, value] of Object.entries(values)) {
      if (value === undefined) rows.delete(key);
      else rows.put(key, { key, value: `${value}`, index: 1 });
    }
    local.state = { ...base, rows: rows.commit().tree, revision: 1 };
    for (const listener of changeListeners) listener(keys);
  };
  install(EMPTY_STATE, first);
  const access = { local, host: { clock }, log: { warn: expect.unreachable } };
  const watches = new Watches(access, new AbortController().signal, () => undefined);
  const { watch } = watches.localCalls({ space: '', values: { output: (text) => text } });
  const turn = async () => {
    clock.advanceBy(1);
    await new Promise(setImmediate);
  };
  return {
    clock,
    watch,
    turn,
    settle: async () => {
      for (let count = 0; count < 10; count += 1) await turn();
    },
    write: (values) => install(local.state, values, Object.keys(values)),
    loadSnapshot: (values) => install(EMPTY_STATE, values, undefined),
    dropData() {
      [local.state, local.hasCaughtUp] = [EMPTY_STATE, false];
      for (const listener of changeListeners) listener(undefined);
    },
    catchUp() {
      local.hasCaughtUp = true;
      refilled.resolve();
    },
    listen(options = {}) {
      const heard = [];
      watch((key, value) => heard.push(`${key}=${value}`), options);
      return heard;
    },
  };
}

test('after a snapshot, a watch hears each key of its prefix that differs', async () => {
  const { listen, loadSnapshot, settle } = replica({ a1: 'on', a2: 'same', a3: 'old', b: 1 });
  const [all, some, more] = [listen(), listen({ prefix: 'a' }), listen({ prefix: 'a' })];
  const withGap = listen({ onGap: () => withGap.push('gap') });
  loadSnapshot({ a1: 'off', a2: 'same', a4: 'new', b: 2 });
  await settle();
  const changes = ['a1=off', 'a3=undefined', 'a4=new'];
  expect([some.sort(), more.sort(), withGap]).toEqual([changes, changes, ['gap']]);
  expect(all.sort()).toEqual([...changes, 'b=2']);
});

test('a change that was pending at a snapshot is heard, once', async () => {
  const { listen, write, loadSnapshot, settle } = replica({ a: 1, b: 1 });
  const heard = listen();
  write({ a: 2, b: 2 });
  loadSnapshot({ a: 2, b: 3 });
  await settle();
  expect(heard.sort()).toEqual(['a=2', 'b=3']);
});

test.each(['loadSnapshot', 'write'])(
  'a copy that drops its data reports only the differences, once %s has refilled it',
  async (refill) => {
    const copy = replica({ kept: 1, lost: 1, pending: 1 });
    const heard = copy.listen();
    copy.write({ pending: 2 });
    copy.dropData();
    await copy.settle();
    copy[refill]({ added: 1 });
    await copy.settle();
    copy.write({ kept: 1, pending: 2 });
    await copy.settle();
    expect(heard).toEqual([]);
    copy.catchUp();
    await copy.settle();
    expect(heard.sort()).toEqual(['added=1', 'lost=undefined', 'pending=2']);
  },
);

test('a watch that begins while a copy is empty hears a key return to its old value', async () => {
  const copy = replica({ a: 1 });
  copy.listen();
  copy.dropData();
  copy.write({ a: 2 });
  const late = copy.listen();
  copy.write({ a: 1 });
  copy.catchUp();
  await copy.settle();
  expect(late).toEqual(['a=1']);
});

test('a gap during a comparison reports no key as deleted, and loses no change', async () => {
  const copy = replica({ a: 1, b: 1 });
  const heard = [];
  copy.watch((key, value) => {
    if (heard.push(`${key}=${value}`) === 1) copy.dropData();
  });
  copy.loadSnapshot({ a: 2, b: 2 });
  await copy.settle();
  copy.loadSnapshot({ a: 2, b: 1 });
  copy.catchUp();
  await copy.settle();
  expect(heard).toEqual(['a=2', 'b=2', 'b=1']);
});

test('a comparison takes turns with other work', async () => {
  const values = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`k${at}`, 1]));
  const { clock, listen, loadSnapshot, turn } = replica(values);
  const heard = listen();
  const nowMs = clock.nowMs.bind(clock);
  const defer = clock.defer.bind(clock);
  let [spentMs, deferCount] = [0, 0];
  // Each look at the clock stands for the work on one key.
  clock.nowMs = () => nowMs() + ++spentMs;
  clock.defer = (work) => {
    deferCount += 1;
    defer(work);
  };
  loadSnapshot({ ...values, z: 1 });
  for (let count = 0; count < 1_000 && heard.length === 0; count += 1) await turn();
  expect(heard).toEqual(['z=1']);
  expect(deferCount).toBeGreaterThan(5);
});

test('a watch that is over 100,000 keys behind hears them all', async () => {
  const { listen, write, settle } = replica();
  const heard = listen();
  write(Object.fromEntries(Array.from({ length: 100_001 }, (_, at) => [`k${at}`, 1])));
  write({ last: 1 });
  await settle();
  expect(new Set(heard).size).toBe(100_002);
});
