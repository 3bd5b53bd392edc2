import { expect, test } from 'vitest';
import { failoverSentences } from './failover-text.js';

const Election = {
  Voters: ['dc1', 'dc2', 'dc3'].map((Datacenter) => ({
    Datacenter,
    Witness: Datacenter === 'dc3',
  })),
  Leader: 'dc1',
  Term: 2,
};

test('takes the home from the elected primary, not from a former one that is cut off', () => {
  const sentences = failoverSentences([
    { Datacenter: 'dc2', Primary: 'dc2', Home: 'dc2' },
    { Datacenter: 'dc1', Primary: 'dc1', Home: 'dc3', Election },
  ]);
  expect(sentences).toContain(
    'The primary is dc1; permissions on global data still come from the home, dc3.',
  );
});

test('gives the reasons for the failure tolerance', () => {
  const measured = {
    ...Election,
    FailureTolerance: 0,
    MissingLinks: [{ Between: ['dc2', 'dc3'] }],
    Outdated: ['dc4'],
  };
  expect(failoverSentences([{ Datacenter: 'dc1', Election: measured }]).slice(1)).toEqual([
    'The loss of one more datacenter can stop global writes.',
    'The voters dc2 and dc3 do not reach each other: link them, or repair their link.',
    'These voters do not count until they know the present members and voters: dc4.',
  ]);
});
