import { expect, it } from 'vitest';
import { whyNotReady } from './readiness-rule.js';

const servers = (ids: string): { id: string; address: string }[] =>
  [...ids].map((id) => ({ id, address: `${id}:8300` }));

it.each([
  ['a voter', { voters: 'abc' }, undefined],
  ['a voter while another server is added', { voters: 'abcd', outgoing: 'abc' }, undefined],
  ['a standby', { voters: 'bc', learners: 'a', isStandby: true }, undefined],
  ['a read replica', { voters: 'bc', learners: 'a', isReadReplica: true }, undefined],
  ['a server that waits for its vote', { voters: 'bc', learners: 'a' }, 'does not vote yet'],
  ['a server that is being promoted', { voters: 'abc', outgoing: 'bc' }, 'does not vote yet'],
  ['a removed server', { voters: 'bc' }, 'is not in the Raft group'],
  ['a voter that is behind', { voters: 'abc', dataAgeMs: 11_500 }, 'leader 11 s ago'],
  ['a voter that has just started', { voters: 'abc', dataAgeMs: undefined }, 'not caught up'],
])('readiness of %s', (_, given, expected) => {
  const facts = {
    outgoing: '',
    learners: '',
    isReadReplica: false,
    isStandby: false,
    dataAgeMs: 0,
    ...given,
  };
  const configuration = {
    voters: servers(facts.voters),
    votersOutgoing: servers(facts.outgoing),
    learners: servers(facts.learners),
    learnersNext: [],
  };
  const reason = whyNotReady({ ...facts, id: 'a', configuration });
  expect(reason).toEqual(expected && expect.stringContaining(expected));
});
