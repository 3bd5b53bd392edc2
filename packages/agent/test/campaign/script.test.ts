import { expect, test } from 'vitest';
import { generateScript } from './generate-script.js';
import { formatScript, parseScript } from './script.js';
import { shrinkScript } from './shrink-script.js';

const SEEDS = Array.from({ length: 200 }, (_, at) => at + 1);
const HEAD = 'seed 1\nshape wan servers=1 clients=0 delay=2ms\n';

test('every generated script is read back from its text', () => {
  for (const seed of SEEDS) {
    const script = generateScript(seed, seed % 2 === 0 ? 'small' : 'large', [
      { name: 'a', allowsFallback: true },
      { name: 'b' },
    ]);
    expect(parseScript(formatScript(script))).toEqual(script);
  }
});

test('the seeds use all kinds of faults and actions, and some use none', () => {
  const scripts = SEEDS.map((seed) => generateScript(seed, 'small', [{ name: 'a' }]));
  const kinds = scripts.flatMap(({ steps }) =>
    steps.map(({ action }) => (action.type === 'fault' ? action.fault.type : action.type)),
  );
  expect([...new Set(kinds)].sort().join(' ')).toBe(
    'block crash disk-error partition pause promote restore slow-disk switch workload',
  );
  expect(scripts.some(({ steps }) => steps.length === 1)).toBe(true);
});

test.each([
  ['at 0ms for 1ms workload a', /expected "seed NUMBER"/],
  ['seed 1\nshape ring servers=1 clients=0 delay=2ms', /expected "shape wan\|areas\|hub/],
  [`${HEAD}at 0ms for 0ms promote dc4`, /no datacenter dc4/],
  [`${HEAD}at 0ms for 0ms flood dc1`, /flood/],
])('a wrong line is named: %j', (text, message) => {
  expect(() => parseScript(text)).toThrow(message);
});

test('shrinking keeps only the steps and agents that the failure needs', async () => {
  const script = parseScript(`
    seed 1
    shape hub servers=3 clients=1 delay=2ms
    at 0ms for 8000ms workload ledger
    at 0ms for 8000ms workload undo
    at 100ms for 500ms crash dc2-server1 power
    at 900ms for 0ms promote dc3`);
  const short = await shrinkScript(script, async (candidate) =>
    /for [248]000ms workload undo.*promote/s.test(formatScript(candidate)),
  );
  expect(formatScript(short)).toBe(
    `${HEAD}at 0ms for 2000ms workload undo\nat 900ms for 0ms promote dc3\n`,
  );
});
