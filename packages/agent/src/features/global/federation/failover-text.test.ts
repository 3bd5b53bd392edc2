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

test('names the voters of an older release, except a witness, which is never elected', () => {
  const sentences = failoverSentences([
    { Datacenter: 'dc1', Primary: 'dc1', Home: 'dc1', Election },
    { Datacenter: 'dc2', IgnoresHome: true },
    { Datacenter: 'dc3', IgnoresHome: true },
    { Datacenter: 'dc4', IgnoresHome: true },
  ]);
  expect(sentences.slice(1)).toEqual([
    'Servers of an older release in dc2 know no home: if their datacenter is elected, its local tokens and policies count for global data.',
  ]);
});

test('takes the home from the elected primary, not from a former one that is cut off', () => {
  const sentences = failoverSentences([
    { Datacenter: 'dc2', Primary: 'dc2', Home: 'dc2' },
    { Datacenter: 'dc1', Primary: 'dc1', Home: 'dc3', Election },
  ]);
  expect(sentences).toContain(
    'The primary is dc1; permissions on global data still come from the home, dc3.',
  );
});

test('gives the reasons for the failure tolerance, and marks the links that nobody checks', () => {
  const measured = {
    ...Election,
    FailureTolerance: 0,
    MissingLinks: [{ Between: ['dc2', 'dc3'] }],
    UncheckedLinks: [{ Between: ['dc1', 'dc2'] }],
    Outdated: ['dc4'],
  };
  expect(failoverSentences([{ Datacenter: 'dc1', Election: measured }]).slice(1)).toEqual([
    'The loss of one more datacenter can stop global writes.',
    'The voters dc2 and dc3 do not reach each other: link them, or repair their link.',
    'These voters do not count until they know the present members and voters: dc4.',
    'Links of voters of an older release are unchecked, and count as working: dc1 and dc2.',
  ]);
});
