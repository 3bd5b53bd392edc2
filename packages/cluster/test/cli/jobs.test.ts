import { beforeAll, describe, expect, test } from 'vitest';
import { loneStore } from '../store/simulated-store.js';
import { holdAtVersion1 } from '../store/version-1.js';
import { operatorOf } from './run-command.js';

let [sim, store, operator] = [];
const jobs = (argv) => sim.run(() => operator.run(['jobs', ...argv]));
/** The exit code, and all output. */
const run = async (...argv) => {
  const { code, stdout, stderr } = await jobs(argv);
  return `${code} ${stdout}${stderr}`.trimEnd();
};
const json = async (...argv) => JSON.parse((await jobs([...argv, '-json'])).stdout);

async function start() {
  ({ sim, store } = await loneStore());
  operator = await operatorOf(sim);
}

/** Each job has its id as its data and as its error. */
async function addFailed(name, ids) {
  const queue = store.queue(name);
  await sim.run(async () => {
    const stop = queue.work((data) => Promise.reject(new Error(data)), { attempts: 1 });
    for (const id of ids) await queue.add(id, { id });
    while ((await queue.counts()).failed < ids.length) await sim.pause(10);
    await stop();
  });
  return queue;
}

describe('on a store of version 2', () => {
  beforeAll(start);

  test('it lists queues, pages of jobs, and one job', async () => {
    expect(await run()).toBe('0 The store holds no jobs.');
    const mails = await addFailed('mails', ['bad']);
    await sim.run(async () => {
      await mails.add({ at: new Date(0) }, { id: 'a', attempts: 7 });
      await mails.add(2, { id: 'urgent', priority: -1 });
      await mails.add(3, { id: 'late', at: '2100-01-01T00:00:00Z' });
    });
    expect(await run()).toMatch(
      /^0 Queue +Running +Waiting +Delayed +Failed +Done +Paused\nmails +0 +2 +1 +1 +0 +no$/,
    );
    const counts = { running: 0, waiting: 2, delayed: 1, failed: 1, done: 0 };
    expect(await json()).toEqual({ queues: [{ name: 'mails', ...counts, isPaused: false }] });
    const first = await run('list', 'mails', '-limit', '2', '-state', '');
    expect(first).toMatch(
      /Data\nurgent +waiting +-1 +0 +due \S+ +2\na .*\n\nMore .* -after [\w.-]+$/,
    );
    expect(await run('list', 'mails', '-after', first.split(' ').at(-1))).toMatch(
      /Error +Data\nlate +delayed .* due 2100-01-01T.*\nbad +failed +0 +1 +ended \S+ +bad +bad$/,
    );
    expect(await json('list', 'mails', '-state', 'Delayed')).toMatchObject({
      jobs: [{ id: 'late', dueAt: '2100-01-01T00:00:00.000Z' }],
      hasMore: false,
    });
    expect(await run('list', 'mails', '-state', 'done')).toBe('0 No done jobs were found.');
    expect(await run('get', 'mails', 'a')).toMatch(/\nOptions +\{"attempts":7\}\nAdded +\d{4}-/);
    expect((await json('get', 'mails', 'a')).data).toEqual({ at: { $: ['Date', 0] } });
    expect(await run('get', 'mails', 'x')).toBe('1 The queue "mails" has no such job.');
  });

  test('it pauses, retries, resumes and cancels, and says when nothing has changed', async () => {
    const bills = await addFailed('bills', ['a']);
    const state = async () => (await sim.run(() => bills.get('a'))).state;
    bills.work((_, { signal }) => new Promise((end) => signal.addEventListener('abort', end)));
    expect(await run('cancel', 'bills', 'a')).toMatch(/^1 Nothing .* no unfinished job/);
    expect(await json('pause', 'bills')).toEqual({ isPaused: true });
    expect(await run('retry', 'bills', 'a')).toMatch(/^0 The job is queued.*\nThe queue is paused/);
    expect(await json('retry', 'bills', 'a')).toEqual({ isRetried: false });
    expect(await state()).toBe('waiting');
    expect(await run('resume', 'bills')).toBe('0 The queue "bills" is resumed.');
    expect(await run('resume', 'bills')).toMatch(/^1 Nothing .* is not paused\.$/);
    await sim.sleep(1_000);
    expect(await run('list', 'bills')).toMatch(/\na +running .* started /);
    expect(await json('cancel', 'bills', 'a')).toEqual({ isCancelled: true });
    await sim.sleep(1_000);
    expect(await state()).toBe('failed');
  });

  test('each action points out a misspelt queue, and its pause stays in sight', async () => {
    await sim.run(() => store.queue('reports').add(1));
    for (const action of ['list', 'get a', 'retry a', 'cancel a', 'resume', 'pause', 'pause']) {
      const [word, ...id] = action.split(' ');
      expect((await jobs([word, 'reprots', ...id, '-json'])).stderr).toBe(
        'The queue "reprots" holds no jobs, so its name may be wrong; did you mean "reports"?\n',
      );
    }
    expect(await run()).toMatch(/\nreprots( +0){5} +yes/);
    await run('resume', 'reprots');
    expect(await run()).not.toContain('reprots');
  });

  test('controls in names, ids, data and errors stay text', async () => {
    const odd = 'odd\u001b[2J\u009b\nState  done';
    await addFailed(odd, [odd]);
    for (const argv of [
      [],
      ['list', odd],
      ['get', odd, odd],
      ['get', odd, odd, '-json'],
      ['pause', `${odd}s`],
      [odd],
    ]) {
      const output = await run(...argv);
      expect(output).toContain('odd\\u001b[2J\\u009b');
      expect(output).not.toMatch(/[^\n\P{Cc}]|^State +done/mu);
    }
  });

  test.each([
    [['mails'], 'the first argument must be one of list, get,'],
    [['retry', 'mails'], 'it takes QUEUE ID, and has got 1'],
    [['pause', ''], 'name must be'],
    [['list', 'mails', '-state', 'faild'], 'did you mean failed?'],
    [['list', 'mails', '-after', 'bad'], 'cursor'],
    [['cancel', 'mails', 'a', '-state', 'waiting'], '-state applies only to jobs list'],
  ])('%j fails with its cause', async (argv, cause) => {
    expect(await jobs(argv)).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(cause),
    });
  });
});

test('on a store of version 1, it counts jobs, shows and retries failed ones, and moves nothing', async () => {
  holdAtVersion1();
  await start();
  await addFailed('mails', ['a', 'ab', 'c']);
  expect(await run('retry', 'mails', 'a')).toMatch(/^0 The job is queued/);
  expect(await run()).toMatch(/\nmails +0 +1 +- +2 +- +no\nThe store has version 1/);
  expect(await run('list', 'mails', '-limit', '1')).toMatch(
    /\nab +failed .*\n\nMore .*\n.*only failed jobs/,
  );
  expect((await json('list', 'mails', '-after', 'ab')).jobs).toMatchObject([{ id: 'c' }]);
  expect(await run('get', 'mails', 'c')).toMatch(/\nError +c$/);
  for (const line of ['get mails a', 'list mails -state waiting', 'cancel mails a', 'pause mails'])
    expect(await run(...line.split(' '))).toMatch(/^2 .*needs version 2/);
  expect(store.status().version).toBe(1);
});
