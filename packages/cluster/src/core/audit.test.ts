import { expect, test } from 'vitest';
import { judgeAudit, UNREADABLE } from './audit.js';

const FINDINGS = {
  '!': null,
  '?': { hash: 0, digest: undefined },
  k: { hash: 0, digest: 2, isKept: true },
  u: { hash: 0, digest: UNREADABLE },
  x: { hash: 9, digest: 2 },
};

// One character for each of a, b, c and so on, of which a leads: a digest, - for no answer, ! for a
// copy that differs already, ? for no digest, u for an unreadable state, x for other outcomes,
// and k for a kept copy with the digest 2.
test.each([
  ['111', 3, true, 'abc', ''],
  ['112', 3, true, 'ab', 'c'],
  ['122', 3, true, 'bc', 'a'],
  ['1kk', 3, true, 'a', 'bc'],
  ['12k', 3, true, 'a', 'bc'],
  ['1k-', 3, true, 'a', 'b'],
  ['2k2', 3, true, 'abc', ''],
  ['123', 3, true, 'a', 'bc'],
  ['1uu', 3, true, 'a', 'bc'],
  ['u1u', 3, true, 'b', 'ac'],
  ['u1', 1, true, '', ''],
  ['12x', 3, true, 'a', 'b'],
  ['12!', 3, true, 'a', 'b'],
  ['12-', 3, false, 'a', 'b'],
  ['12-', 3, true, undefined, undefined],
  ['11-', 3, true, 'ab', ''],
  ['1?-', 3, true, 'ab', ''],
  ['?12', 3, true, 'abc', ''],
  ['?22', 3, true, 'abc', ''],
  ['11222', 3, true, 'ab', 'cde'],
  ['11222', 5, true, 'cde', 'ab'],
  ['1223-', 5, true, undefined, undefined],
  ['1123-', 5, true, 'ab', 'cd'],
])('%s with %i voters, patient: %s', (answers, count, isPatient, agreeing, differing) => {
  const findings = new Map(
    [...answers].flatMap((one, at) =>
      one === '-'
        ? []
        : [['abcde'[at], one in FINDINGS ? FINDINGS[one] : { hash: 0, digest: Number(one) }]],
    ),
  );
  const verdict = judgeAudit({
    leaderId: 'a',
    voters: [...'abcde'].slice(0, count),
    findings,
    isPatient,
  });
  expect([verdict?.agreeing.join(''), verdict?.differing.join('')]).toEqual([agreeing, differing]);
});
