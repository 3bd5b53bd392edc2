import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { playSafeguards } from './safeguards.js';
import { drawSafeguards } from './story.js';

test.each([
  [6, ['faults: rolling restart', 'looks at a living instance, which explain names']],
  [4, ['faults: cut-off service', 'outages of the ingress, with a repetition']],
])('with seed %i, the safeguards keep their promises together', async (seed, situations) => {
  const { violations, counts } = await playSafeguards(drawSafeguards(seed));
  expect(describeViolations(violations)).toBe('');
  expect(Object.keys(counts)).toEqual(
    expect.arrayContaining([
      ...situations,
      'faults: dead fleet',
      'answers to a prepared query with a living instance, from only dc2',
      'registrations after the limit was reached',
      'looks at a lock, which is held',
    ]),
  );
});
