import { expect, test } from 'vitest';
import { silentLogger } from './logger.js';
import { createOccasionalLog } from './occasional-log.js';
import { ManualClock } from './testing/manual-clock.js';

function rig() {
  const clock = new ManualClock();
  const lines: [string, unknown][] = [];
  const logger = {
    ...silentLogger,
    warn: (message: string, fields?: unknown) => void lines.push([message, fields]),
  };
  return { clock, logger, lines };
}

test('each subject is logged once a minute, with the number of occurrences since then', () => {
  const { clock, logger, lines } = rig();
  const log = createOccasionalLog({ logger, clock });
  for (let count = 0; count < 5; count += 1) log.warn('a', 'again', { from: 'x' });
  log.warn('b', 'other');
  clock.advanceBy(60_000);
  log.warn('a', 'again', { from: 'x' });
  expect(lines).toEqual([
    ['again', { from: 'x' }],
    ['other', {}],
    ['again', { from: 'x', omittedCount: 4 }],
  ]);
});

test('a peer that invents many subjects fills neither the log nor the memory', () => {
  const { clock, logger, lines } = rig();
  const log = createOccasionalLog({ logger, clock });
  for (let count = 0; count < 10_000; count += 1) log.warn(`subject ${count}`, 'made up');
  expect(lines).toHaveLength(256);
  clock.advanceBy(60_000);
  log.warn('true', 'told');
  expect(lines.at(-1)).toEqual(['told', {}]);
});
