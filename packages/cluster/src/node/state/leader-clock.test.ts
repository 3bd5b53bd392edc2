import { expect, test } from 'vitest';
import { LeaderClock } from './leader-clock.js';

const YEAR_MS = 365 * 86_400_000;

test.each([
  [[-YEAR_MS, -5_000, 0, 20_000, -1_000], []],
  [[0, YEAR_MS, YEAR_MS + 1], ['is ahead']],
  [[0, -YEAR_MS], ['has stepped back']],
  [
    [YEAR_MS, 0],
    ['is ahead', 'has stepped back'],
  ],
])('entries at %j from now give the warnings %j', (offsets, expected) => {
  const warnings = [];
  const clock = new LeaderClock({
    clock: { nowMs: () => 0, wallMs: () => 50 * YEAR_MS },
    logger: { warn: (message) => warnings.push(message) },
  });
  for (const [index, offsetMs] of offsets.entries()) clock.note(50 * YEAR_MS + offsetMs, index);
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});
