import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { main } from './main.js';

const folder = mkdtempSync(join(tmpdir(), 'konsul-sim-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function call(...args: string[]): Promise<{ code: number; out: string; error: string }> {
  const out: string[] = [];
  const errors: string[] = [];
  const code = await main(args, {
    out: (text) => out.push(text),
    error: (text) => errors.push(text),
  });
  return { code, out: out.join('\n'), error: errors.join('\n') };
}

const hermit = write(
  'hermit.mjs',
  `export const protocol = {
    name: 'hermit',
    checkOptions: (options) => {
      for (const key of Object.keys(options)) throw new Error('there is no option ' + key);
    },
    start: ({ name, observe }) => {
      observe({ type: 'joined', member: name });
      return { members: () => [name], leave() {} };
    },
  };`,
);
const file = write('two.sim', 'title Two\nmembers 2\nduration 1s\n');

test('help is shown on request, and if there are no arguments', async () => {
  for (const args of [[], ['--help'], ['-help'], ['-h'], ['help'], ['run', file, '-help']]) {
    const { code, out } = await call(...args);
    expect({ args, code }).toEqual({ args, code: 0 });
    expect(out).toContain('konsul-sim run FILE');
  }
});

test('check reads a description without running it', async () => {
  for (const args of [
    ['check', file, '--members', '5'],
    ['check', '-members=5', file],
    ['--members=5', 'check', file],
  ]) {
    const { code, out } = await call(...args);
    expect({ code, out }).toEqual({
      code: 0,
      out: 'Two: 5 members in 1 site for 1 s, 0 actions, 0 faults, seed 1',
    });
  }
});

test.each([
  [['fly'], 'there is no command fly'],
  [['chekc'], 'there is no command chekc; did you mean check?'],
  [[file], `there is no command ${file}; did you mean run ${file}?`],
  [['run'], 'run needs a FILE'],
  [['run', file, '--seeds', '0'], '--seeds is 0, must be a whole number of 1 to 10000'],
  [['run', file, 'other.sim'], 'run takes one FILE, not also other.sim'],
  [['fly', '--high'], 'flag provided but not defined: -high'],
  [['run', file, '--sedes', '2'], 'flag provided but not defined: -sedes; did you mean -seeds?'],
  [['run', '--seeds'], 'flag needs an argument: -seeds'],
  [['run', '--', '--seeds'], '--seeds: ENOENT'],
  [['check', '/no/such/file'], '/no/such/file: ENOENT'],
])('wrong arguments lead to an error of one line: %j', async (args, message) => {
  const { code, error } = await call(...args);
  expect(code).toBe(2);
  expect(error).toContain(message);
  expect(error.split('\n').length).toBeLessThanOrEqual(2);
});

test.each(['utf16le', 'latin1'] as const)(
  'a table of latencies that was saved as %s is named',
  async (encoding) => {
    writeFileSync(join(folder, 'rtt.txt'), '\tköln\toslo\nköln\t0\t20\noslo\t20\t0\n', encoding);
    const { code, error } = await call('check', write('table.sim', 'members 2\nmatrix rtt.txt'));
    expect(code).toBe(2);
    expect(error).toContain('rtt.txt: it is not UTF-8 text');
  },
);

test('options that the protocol refuses are reported before the run, by check too', async () => {
  const wrong = write('option.sim', 'members 2\nduration 1s\nset colour red\n');
  for (const command of ['check', 'run']) {
    const { code, error } = await call(command, wrong, '--protocol', hermit);
    expect({ command, code }).toEqual({ command, code: 2 });
    expect(error).toContain(
      'option.sim: [OPTION_INVALID] line 3: set colour red: there is no option colour',
    );
  }
});

test('a report folder that cannot be written is refused before the run', async () => {
  const { code, out, error } = await call('run', file, '--protocol', hermit, '--out', hermit);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(error).toContain('--out: EEXIST');
});

test('a report path below a file is refused at once', async () => {
  const out = '/proc/konsul/report';
  const { code, error } = await call('run', file, '--protocol', hermit, '--out', out);
  expect(code).toBe(2);
  expect(error).toMatch(/--out: E[A-Z]+/);
});

test('missing parent folders are created, and without a terminal each seed prints one line', async () => {
  const out = join(folder, 'deep', 'er', 'report');
  const { code, error } = await call('run', file, '--protocol', hermit, '--out', out);
  expect(code).toBe(0);
  expect(readdirSync(out)).toContain('report.md');
  expect(error.split('\n')).toEqual([expect.stringMatching(/^seed 1: \d+ events in /)]);
});

test('a wrong line is reported with its file and number', async () => {
  const wrong = write('wrong.sim', 'members 2\nat noon kill m-0\n');
  const { code, error } = await call('run', wrong);
  expect(code).toBe(2);
  expect(error).toContain('wrong.sim: [DESCRIPTION_SYNTAX] line 2: at noon kill m-0: at is noon');
});

test('events that would be impossible with another number of members are refused, by check and by run', async () => {
  const named = write('named.sim', 'members 8\nduration 5s\nat 2s kill m-7\n');
  for (const command of ['check', 'run']) {
    const { code, error } = await call(command, named, '--members', '4', '--protocol', hermit);
    expect({ command, code }).toEqual({ command, code: 2 });
    expect(error).toContain('named.sim: [DESCRIPTION_SYNTAX] there is no member m-7');
  }
});

test('a run prints its results and writes a report with pictures', async () => {
  const out = join(folder, 'report');
  const result = await call('run', file, '--protocol', hermit, '--seeds', '2', '--out', out);
  expect(result.code).toBe(0);
  expect(result.out).toMatch(/runs +2\n/);
  expect(result.error).toContain('seed 2: ');
  const names = readdirSync(out);
  const text = readFileSync(join(out, 'report.md'), 'utf8');
  for (const [, name = ''] of text.matchAll(/\]\((.+?\.svg)\)/g)) expect(names).toContain(name);
});

test('a protocol module that is missing or invalid is refused, with advice', async () => {
  const absent = await call('run', file, '--protocol', '@nobody/nothing');
  expect(absent.code).toBe(2);
  expect(absent.error).toContain('[PROTOCOL_MISSING] @nobody/nothing cannot be loaded');
  const lost = await call('run', file, '--protocol', './no-such.mjs');
  expect(lost.error).toContain(
    '[PROTOCOL_MISSING] ./no-such.mjs cannot be loaded: there is no such',
  );
  const none = await call('run', file, '--protocol', write('none.mjs', 'export const x = 1;'));
  expect(none.error).toContain('has no export `protocol`');
});
