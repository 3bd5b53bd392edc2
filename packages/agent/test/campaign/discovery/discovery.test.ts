import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { runScript } from '../run-script.js';
import { formatScript, parseScript } from '../script.js';
import { generateDiscovery } from './generate-discovery.js';
import { EVENTS } from './layout.js';
import { PATHS } from './lookups.js';

test.each([21, 25])('seed %i keeps all promises, and most answers are judged', async (seed) => {
  const script = generateDiscovery(seed);
  const { violations, counts } = await runScript(script);
  expect(describeViolations(violations), formatScript(script)).toBe('');
  const countOf = (what: string): number => counts[`instances in answers: ${what}`] ?? 0;
  expect(countOf('all judged')).toBeGreaterThan(countOf('all excused'));
  expect(PATHS.filter(({ name }) => countOf(`judged in: ${name}`) === 0)).toEqual([]);
});

test('the seeds use all events and faults, and are read back from their text', () => {
  const scripts = Array.from({ length: 200 }, (_, at) => generateDiscovery(at + 1));
  for (const script of scripts) expect(parseScript(formatScript(script))).toEqual(script);
  const words = new Set(scripts.flatMap((script) => formatScript(script).split(/\s/)));
  const kinds = [...EVENTS, 'process', 'power', 'disk-error', 'partition', 'restore', 'servers=3'];
  expect(kinds.filter((kind) => !words.has(kind))).toEqual([]);
});

test('an event with a target of the wrong kind is refused', () => {
  const head = 'seed 1\nshape wan servers=1 clients=2 delay=2ms discovery';
  expect(() => parseScript(`${head}\nat 0ms for 1ms hang dc1`)).toThrow('hang cannot hit dc1');
});
