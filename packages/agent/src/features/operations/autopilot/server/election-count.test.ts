import { expect, test } from 'vitest';
import { ElectionCount } from './election-count.js';

const MINUTE_MS = 60_000;

/** Records `count` elections, `everyMs` apart. @returns the warning after the last one. */
function warningAfter(count: number, everyMs: number): string | undefined {
  const elections = new ElectionCount();
  for (let at = 0; at < count; at += 1) elections.note(at + 1, at * everyMs);
  return elections.warning((count - 1) * everyMs);
}

test('a sixth election within ten minutes is one too many', () => {
  expect(warningAfter(5, 1000)).toBeUndefined();
  expect(warningAfter(6, 1000)).toContain(
    '6 times within 10 minutes, and each election interrupted writes until it ended',
  );
});

test('elections that lie further apart are normal', () => {
  expect(warningAfter(100, 2 * MINUTE_MS)).toBeUndefined();
});

test('the warning ends when the elections do', () => {
  const elections = new ElectionCount();
  for (let at = 0; at < 50; at += 1) elections.note(at + 1, at);
  expect(elections.warning(10 * MINUTE_MS)).toContain('49 times');
  expect(elections.warning(11 * MINUTE_MS)).toBeUndefined();
});
