import { expect, test } from 'vitest';
import { parseLatencyMatrix } from './latency-matrix.js';

const read = (text: string): unknown => parseLatencyMatrix(text, { kind: 'one-way', unit: 'ms' });

const ROWS = [',a,b,c', 'a,0,1.5,2', 'b,3,0,4', 'c,5,6,0'];
const CLEAN = ROWS.join('\n');

test.each([
  ['a last comma on each line', ROWS.map((row) => `${row},`).join('\r\n')],
  ['an empty first column', ROWS.map((row) => `,${row}`).join('\n')],
  ['empty rows', `,,,\n${ROWS.join('\n,,,\n')}\n"","","",""\n`],
  ['a line that names the separator', `sep=|\n${CLEAN.replaceAll(',', '|')}`],
  ['a title', `Latencies; measured in 2024\n\n${CLEAN}`],
  ['a title with empty cells', `"Latencies, in ms",,,\nMarch,,,\n${CLEAN}`],
  ['a title above spaces', `Latencies of our three sites, in ms\n${CLEAN.replaceAll(',', ' ')}`],
  ['a name in another letter case', CLEAN.replace('\nb', '\nB')],
  ['a decimal comma in quotes', CLEAN.replace('1.5', '"1,5"')],
])('a table with %s reads like the clean one', (_, text) => {
  expect(read(text)).toEqual(read(CLEAN));
});

test('a row of numbers is never taken for a title', () => {
  expect(() => read('7\n0,1,2\n1,0,2\n1,2,0')).toThrow('do not form a square table');
});
