import { beforeAll, expect, test } from 'vitest';
import { simulatedStore } from '../store/simulated-store.js';
import { operatorOf } from './run-command.js';

let [sim, store, operator] = [];
/** The exit code, and all output. */
const run = async (...argv) => {
  const { code, stdout, stderr } = await sim.run(() => operator.run(argv));
  return `${code} ${stdout}${stderr}`.trimEnd();
};
const json = async (...argv) => JSON.parse((await run(...argv, '-json')).slice(2));

beforeAll(async () => {
  sim = await simulatedStore();
  operator = await operatorOf(sim);
  ({ store } = sim.storeLeader());
});

test('set writes a text or JSON, get prints it, and delete says whether it existed', async () => {
  expect(await run('maps')).toBe('0 The store holds no keys and no jobs.');
  expect(await run('set', 'flags', 'n', '-5')).toBe(
    '0 Written as a string. For a number or other JSON, give -json.',
  );
  expect(await sim.run(() => store.map('flags').get('n'))).toBe('-5');
  expect(await json('set', 'flags', 'n', '-5', '-ttl', '1H 30m')).toEqual({ isWritten: true });
  expect(await sim.run(() => store.map('flags').increment('n'))).toBe(-4);
  expect(Math.round((await sim.run(() => store.map('flags').ttl('n'))) / 60_000)).toBe(90);
  expect(await run('set', '-if-absent', 'flags', 'n', 'x')).toBe(
    '1 Nothing was written, since the key exists.',
  );
  expect([await run('get', 'flags', 'n'), await run('delete', 'flags', 'n')]).toEqual([
    '0 -4',
    '0 Deleted.',
  ]);
  expect(await run('get', 'flags', 'n')).toBe('1 The map "flags" has no such key.');
  expect(await json('delete', 'flags', 'n')).toEqual({ isDeleted: false });
});

test('a value keeps its types from get to set, and controls stay text', async () => {
  const value = { at: new Date(0), tags: new Set(['\u009b']), $: 1n };
  await sim.run(() => store.map('odd\u001b').set('a\u001b[2J\n', value));
  const printed = (await run('get', '-json', 'odd\u001b', 'a\u001b[2J\n')).slice(2);
  await run('set', '-json', 'odd\u001b', 'b', printed);
  expect(await sim.run(() => store.map('odd\u001b').get('b'))).toEqual(value);
  await run('set', 'odd\u001b', 'c', 'one\ntwo\u0007');
  expect(await run('get', 'odd\u001b', 'c')).toBe('0 one\ntwo\\u0007');
  const listed = await run('list', 'odd\u001b');
  expect(listed).toMatch(
    /^0 Key +Value\na\\u001b\[2J\\u000a +\{ at: 1970-01-01T.*\nb .*\nc +one\\u000atwo\\u0007$/,
  );
  expect(
    [listed, printed, await run('maps'), await run('get', 'odd\u001b', 'x')].join(),
  ).not.toMatch(/[^\n\P{Cc}]/u);
  await sim.run(() => store.map('odd\u001b').clear());
});

test('list gives pages, and maps gives every map and queue with its size', async () => {
  await sim.run(() =>
    Promise.all(['b1', 'b2', 'b3', 'c'].map((key) => store.map('users').set(key, key.repeat(60)))),
  );
  expect(await run('list', 'users', '-prefix', 'b', '-limit', '1', '-after', 'b1')).toMatch(
    /\nb2 +(b2){50}\.\.\.\n\nMore keys follow/,
  );
  expect(await json('list', 'users', '-after', 'b3')).toEqual({
    entries: [{ key: 'c', value: 'c'.repeat(60) }],
    hasMore: false,
  });
  expect(await run('list', 'none')).toBe('0 No keys were found.');
  await sim.run(() => store.queue('mails').add(1));
  expect(await run('maps')).toMatch(
    /^0 Map +Keys +Bytes\nusers +4 +\d+\n\nQueue +Jobs +Bytes\nmails +1 +\d+$/,
  );
  await sim.run(() =>
    Promise.all(Array.from({ length: 600 }, (_, at) => store.map(`m${at}`).set('k', 1))),
  );
  const { maps, queues } = await json('maps');
  expect([maps.length, maps[2].name]).toEqual([601, 'm10']);
  expect([...maps, ...queues].reduce((sum, { bytes }) => sum + bytes, 0)).toBe(
    store.status().bytes,
  );
});

test.each([
  [['get', 'users'], 'it takes MAP KEY, and has got 1'],
  [['set', 'm', 'k', 'two', 'words'], 'Put quotes'],
  [['set', '-json', 'm', 'k', '{secret'], 'VALUE must be JSON; a string needs double quotes'],
  [['set', '-ttl', '5 minutes', 'm', 'k', 'v'], '-ttl must be a time'],
  [['list', '-limit', '0', 'm'], '-limit must be'],
  [['get', '', 'k'], 'name must be'],
  [['maps', '-name', 'other'], 'a member of another cluster, "app"'],
])('%j fails with its cause', async (argv, cause) => {
  const output = await run(...argv);
  expect([output.slice(0, 2), output]).toEqual(['2 ', expect.stringContaining(cause)]);
  expect(output).not.toContain('secret');
});

test('get passes a string unchanged to a pipe, and escapes it on a terminal', async () => {
  await run('set', 'm', 'k', 'a\r\n\u202eb');
  const piped = await sim.run(() =>
    operator.run(['get', 'm', 'k'], {}, { isOutputTerminal: false }),
  );
  expect(piped.stdout).toBe('a\r\n\u202eb\n');
  expect(await run('get', 'm', 'k')).toBe('0 a\\u000d\n\\u202eb');
  expect(await run('list', 'm')).toContain('\\u202eb');
});

test('-ttl 1h30 counts seconds, with a warning', async () => {
  expect(await run('set', '-ttl', '1h30', 'm', 'k', 'v')).toMatch(/^0 Written.\n.*counts seconds/);
  expect(await sim.run(() => store.map('m').ttl('k'))).toBeCloseTo(3_630_000, -4);
  for (const ttl of ['30', '1h30s'])
    expect(await run('set', '-ttl', ttl, 'm', 'k', 'v')).toBe('0 Written.');
});

test.each([
  ['9007199254740993', true],
  ['{"a\\"": [-1e999]}', true],
  ['0.12345678901234567890123', true],
  ['[9007199254740992, 1.50, 1E21, 0.0000001, -0, "9007199254740993"]', false],
  ['{"$": ["BigInt", "9007199254740993"]}', false],
])('set -json %s warns of rounding: %s', async (text, isRounded) => {
  const output = await run('set', '-json', 'm', 'k', text);
  expect([output[0], output.includes('rounds')]).toEqual(['0', isRounded]);
});
