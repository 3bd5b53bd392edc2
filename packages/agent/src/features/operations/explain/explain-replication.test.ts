import { expect, test } from 'vitest';
import { explainSilentSecondary } from './explain-replication.js';

const WORKING = { isWorking: true, causes: [] };

test.each([WORKING, undefined])(
  'no transfer is blamed if a silent secondary shows no fault',
  (diagnosis) => {
    const waiting = { cause: 'permissions-behind', subject: 'dc2', evidence: [] } as const;
    expect(explainSilentSecondary('dc2', [waiting], diagnosis)).toMatchObject([
      { cause: 'replication-stopped' },
      { cause: 'permissions-behind', isConsequence: true },
    ]);
    expect(explainSilentSecondary('dc2', [], diagnosis)).toEqual([]);
  },
);
