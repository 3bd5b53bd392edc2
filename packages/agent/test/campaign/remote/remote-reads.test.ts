import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { playEpisode } from './episodes.js';
import { drawRemoteReads, playRemoteReads } from './remote-reads.js';

// In seed 27, the source falls silent before it announces a change. In 58, a read waits through a crash.
test.each([1, 2, 27, 58])(
  "with seed %i, each remote answer fits the source's history",
  async (seed) => {
    const { violations, counts } = await playRemoteReads(drawRemoteReads(seed));
    expect(describeViolations(violations)).toBe('');
    expect(counts['answers from a cache']).toBeGreaterThan(0);
  },
);

test.each([
  [9, 'calls in bursts'],
  [6, 'lookups on a busy link'],
  [11, 'reads with a deleted token'],
  [12, 'old answers'],
  [16, 'old answers'],
])('the episode of seed %i keeps its promises, with %s', async (seed, counted) => {
  const { violations, counts } = await playEpisode(seed);
  expect(describeViolations(violations)).toBe('');
  expect(counts[counted]).toBeGreaterThan(0);
});
