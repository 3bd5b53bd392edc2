import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { drawAgentless, playAgentless } from './agentless.js';

test.each([1, 2])(
  'with seed %i, instances without an agent are listed as they are',
  async (seed) => {
    const { violations, counts } = await playAgentless(drawAgentless(seed));
    expect(describeViolations(violations)).toBe('');
    expect(counts['looks at a silent instance, which is not listed']).toBeGreaterThan(0);
  },
);
