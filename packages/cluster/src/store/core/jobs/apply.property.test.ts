import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { newJob, pureQueue, queue, STATES } from '../../../../test/store/pure-queue.js';
import { stateOf } from './records.js';

const id = fc.constantFrom(...'abcdef');
const keep = fc.record({ count: fc.nat(2), ms: fc.nat(9) }, { requiredKeys: [] });
const keeps = fc.record({ keepDone: keep, keepFailed: keep }, { requiredKeys: [] });
const options = fc.record(
  {
    delayMs: fc.nat(6),
    atMs: fc.integer({ min: 990, max: 1_030 }),
    priority: fc.integer({ min: -1, max: 1 }),
    ifExists: fc.constantFrom('replace', 'throw'),
    isAwaited: fc.constant(true),
    options: keeps,
  },
  { requiredKeys: [] },
);
const end = fc.constantFrom({ result: '1' }, { pauseMs: 0 }, { pauseMs: 3 }, { error: 'no' });
const STEPS = {
  add: (store, one) => store.add(one.id, one.options),
  claim: (store) => store.work(3),
  end: (store, one) =>
    store.work(
      0,
      [...store.ids('running')].map((at) => store.endOf(at, one.end)),
    ),
  note: (store, one) => store.job(one.id)?.heldKey && store.late.push(store.endOf(one.id)),
  late: (store) => store.work(0, store.late),
  commit(store, one) {
    const finishes = store
      .keys('h')
      .slice(0, 1)
      .map((heldKey) => ({ heldKey, result: '2' }));
    store.commit({
      jobs: { finishes, adds: [newJob(one.id, one.options), newJob('a', one.options)] },
    });
  },
  lose: (store) => store.lose(),
  wait: (store) => Object.assign(store, { timeMs: store.timeMs + 2 }).run('sweep'),
  cancel: (store, one) => store.call('cancel', one.id),
  retry: (store, one) => store.call('retry', one.id),
  remove: (store, one) => store.call('remove', one.id),
};
const name = fc.constantFrom('add', 'add', 'claim', ...Object.keys(STEPS));
const steps = fc.array(fc.record({ name, id, options, end }), { minLength: 20, maxLength: 50 });

function listOneByOne(store) {
  const all = store.list(STATES, { limit: 1 });
  for (const { record: after } of all)
    all.push(...store.list(STATES.slice(STATES.indexOf(stateOf(after))), { after, limit: 1 }));
  return all;
}

test.prop([steps, keeps], { numRuns: 50 })(
  'each job stands in one line, and an emptied queue leaves no row',
  (all, worker) => {
    const store = pureQueue({ worker, late: [] });
    for (const one of all) {
      STEPS[one.name](store, one);
      const listed = store.list().map(({ record }) => `j${queue}${record.id}`);
      expect(listed.sort().join()).toBe(store.keys('j').join());
      expect(store.ask('status').running).toBe(store.keys('h').length);
    }
    expect(listOneByOne(store)).toEqual(store.list());
    store.run('close', { lease: 'x' });
    for (const state of STATES) store.run('clear', { queue, state });
    store.timeMs += 60_001;
    store.run('sweep');
    expect([store.keys(), store.state.usage.size]).toEqual([[], 0]);
  },
);

test.prop([fc.string({ unit: 'binary', size: 'large' })], { numRuns: 50 })(
  'the jobs of a full store fail within its bound',
  (error) => {
    const store = pureQueue({ bytesMax: 5_100 });
    store.run('clock', { wallOffsetMs: 1.8e12 });
    let count = 0;
    while (store.add(`job-${count}`).isDone) count += 1;
    for (let at = 0; at < count; at += 1) {
      store.work(1);
      store.end(`job-${at}`, { error, details: { stack: error, progress: error } });
    }
    expect([count > 4, store.keys('f').length]).toEqual([true, count]);
    expect(store.state.bytes).toBeLessThanOrEqual(5_100);
  },
);
