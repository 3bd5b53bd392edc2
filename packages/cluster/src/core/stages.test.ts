import { describe, expect, test } from 'vitest';
import { viewOf } from '../../test/views.js';
import { recoveryOf, stageOf } from './stages.js';

describe('stageOf', () => {
  const NEW = { stage: 'new' };
  const founded = ({ servers, ...rest }) =>
    viewOf({ servers: { a: NEW, b: NEW, c: NEW, ...servers }, ...rest });

  test.each([
    ['no leader has written', { last: { term: 1, index: 1 }, servers: { b: {} } }, 'new'],
    [
      'a leader has written',
      { last: { term: 2, index: 2 }, leaderId: 'b', own: { expect: 1 } },
      'led',
    ],
    ['another server works', { leaderId: 'b', servers: { b: {} } }, 'working'],
    ['all voters hold the configuration', { progress: { c: { matchIndex: 5 } } }, 'working'],
    ['a voter lacks the configuration', { progress: { c: { matchIndex: 4 } } }, 'led'],
    [
      'a voter has only the first entry',
      { configurationIndex: 1, progress: { c: { matchIndex: 1 } } },
      'led',
    ],
    ['a voter has moved to another group', { servers: { c: { group: 'x' } } }, 'led'],
    ['the voters are changing', { outgoingVoters: ['a'] }, 'led'],
    ['expect was lowered', { own: { expect: 2 }, progress: { c: null } }, 'working'],
    ['expect was raised', { own: { expect: 5 } }, 'working'],
  ])('when %s', (_, facts, stage) => {
    expect(stageOf(founded(facts), false)).toBe(stage);
  });

  test('an applied command shows that the group works', () => {
    expect(stageOf(founded({ leaderId: 'b' }), true)).toBe('working');
  });
});

describe('recoveryOf', () => {
  const recovery = { id: 'b', count: 1, term: 50 };
  const complete = { ...recovery, isComplete: true };
  const after = (facts) =>
    recoveryOf(viewOf({ servers: { b: { recovery } }, voters: ['b'], ...facts }));

  test('a server follows a recovery once it has applied an entry of it, or if it has no log', () => {
    expect(after({ appliedTerm: 49, last: { term: 2, index: 2 } })).toBeUndefined();
    expect(after({ appliedTerm: 50 })).toBe(recovery);
    expect(after({ last: { term: 1, index: 1 } })).toBe(recovery);
  });

  test('of two recoveries it has followed the one whose term it has reached last', () => {
    const later = { id: 'c', count: 1, term: 70 };
    const servers = { b: { recovery }, c: { recovery: later } };
    expect(after({ servers, appliedTerm: 60 })).toBe(recovery);
    expect(after({ servers, appliedTerm: 71 })).toBe(later);
  });

  test('a recovery is complete, for good, once it has enough voters', () => {
    const own = { recovery };
    const voters = [...'abc'];
    expect(after({ own, voters, appliedTerm: 50 })).toEqual(complete);
    expect(after({ own, voters, appliedTerm: 49 })).toBe(recovery);
    expect(after({ own, voters, appliedTerm: 50, outgoingVoters: ['b'] })).toBe(recovery);
    expect(after({ own, servers: { b: { recovery: complete } } })).toEqual(complete);
    expect(after({ own: { id: 'c', recovery: complete }, appliedTerm: 50 })).toBe(complete);
  });

  test('an earlier recovery does not complete a later one', () => {
    const second = { id: 'a', count: 2, term: 90 };
    const servers = { b: { recovery: complete } };
    expect(after({ own: { recovery: second }, servers, appliedTerm: 90 })).toBe(second);
  });
});
