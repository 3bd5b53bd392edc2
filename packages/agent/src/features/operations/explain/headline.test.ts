import { expect, test } from 'vitest';
import { withBasis } from './headline.js';

test.each([
  ['works', 'node', 0, 0, 'works, as far as was checked'],
  ['works', 'service', 0, 0, 'works, as far as its checks tell'],
  ['works', 'service', 2, 2, 'works, as far as its checks and a TCP connection tell'],
  [
    'works',
    'service',
    3,
    2,
    'works, as far as its checks and a TCP connection tell, but 1 of 3 connections from this agent failed',
  ],
  [
    'works by HTTP, but not by DNS',
    'service',
    1,
    0,
    'works by HTTP, as far as its checks tell, but not by DNS, and no connection from this agent succeeded',
  ],
  ['works, as far as the catalog knows', 'service', 0, 0, 'works, as far as the catalog knows'],
  ['does not work', 'service', 1, 0, 'does not work'],
])(
  '"%s" of a %s, with %i dials and %i successes',
  (state, kind, triedCount, acceptedCount, said) => {
    expect(withBasis(state, [kind], { triedCount, acceptedCount })).toBe(said);
  },
);
