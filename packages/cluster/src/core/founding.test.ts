import { describe, expect, test } from 'vitest';
import { FAILED, member, plainMember } from '../../test/views.js';
import {
  abandonValue,
  chooseGroup,
  rivalProblem,
  showsGroup,
  withoutAbandoned,
} from './founding.js';

const inGroup = (ids, group, stage, more?) =>
  [...ids].map((id) => member(id, { group, stage, ...more }));
const empty = (ids, more?) => inGroup(ids, undefined, 'new', more);
/** The choice of the server `a`. */
const choose = (lists, facts?) => {
  const members = lists.flat();
  const own = members.find(({ server }) => server?.id === 'a').server;
  return chooseGroup({
    own,
    members,
    silentPeers: [],
    stillForMs: 2_000,
    hasFirstConfiguration: true,
    ...facts,
  });
};

describe('a server without a group', () => {
  test('founds one with the lowest id of each of the first machines', () => {
    const members = [empty('edc'), empty('b', { host: 'a' }), empty('a'), plainMember('x', 'left')];
    expect(choose(members)).toEqual({ type: 'found', group: 'a.c.d' });
    expect(choose([empty('abc')])).toEqual({ type: 'found', group: 'a.b.c' });
  });

  test.each([
    ['2 of 3 expected machines are here', [empty('ab'), empty('c', FAILED)], {}],
    ['3 of 5 expected machines are here', [empty('ab'), empty('c', { expect: 5 })], {}],
    [
      '1 of 3 expected machines are here; no member answers at p; processes at one address count once',
      [empty('abc', { host: 'a' })],
      { silentPeers: ['p'] },
    ],
    ['x:1 must call replicate, too', [empty('abc'), plainMember('x')], {}],
    [
      'no member answers at p, which may hold the data. Start it, or take it out of peers',
      [empty('abc')],
      { silentPeers: ['p'] },
    ],
    ['the group is being bootstrapped', [empty('abc')], { stillForMs: 1_999 }],
    ['the group is being bootstrapped', [empty('ab0')], {}],
  ])('waits: %s', (reason, members, facts) => {
    expect(choose(members, facts)).toEqual({ type: 'wait', reason });
  });

  test.each([
    ['that only a failed member shows', [inGroup('x', 'g', 'working', FAILED)]],
    [
      'that is furthest',
      [inGroup('x', 'f', 'led'), inGroup('y', 'g', 'working'), inGroup('z', 'g', 'new')],
    ],
    ['that has a majority here', [inGroup('x', 'f', 'working'), inGroup('yz', 'g', 'working')]],
    ['with the lower name, if none works', [inGroup('x', 'h', 'led'), inGroup('y', 'g', 'led')]],
  ])('enters the group %s', (_, others) => {
    expect(choose([empty('abc'), ...others])).toEqual({ type: 'enter', group: 'g' });
  });

  test('enters neither of two working groups', () => {
    expect(
      choose([empty('a'), inGroup('x', 'f', 'working'), inGroup('y', 'g', 'working')]),
    ).toEqual({
      type: 'wait',
      reason: expect.stringMatching(/one at x:1 and one at y:1.*directories aside/),
    });
  });
});

describe('a server of a group', () => {
  const own = (stage) => inGroup('a', 'a.c.d', stage);
  const other = (ids, stage) => inGroup(ids, '0.b.c', stage);

  test.each([
    ['no leader has written to it', [own('new'), other('b', 'new')]],
    ['the other group works', [own('led'), other('b', 'working')]],
    ['one of its first voters is bound to the other group', [own('led'), other('c', 'led')]],
  ])('moves if %s', (_, members) => {
    expect(choose(members)).toEqual({ type: 'enter', group: '0.b.c' });
  });

  test.each([
    ['there is no other', [own('new')], {}],
    ['it has worked', [own('working'), other('bc', 'working')], {}],
    ['both groups work', [own('new'), inGroup('d', 'a.c.d', 'working'), other('b', 'working')], {}],
    ['a leader may count on it', [own('led'), other('b', 'led'), other('c', 'new')], {}],
    ['its voters have changed', [own('led'), other('c', 'led')], { hasFirstConfiguration: false }],
  ])('stays if %s', (_, members, facts) => {
    expect(choose(members, facts)).toEqual({ type: 'stay' });
  });
});

describe('rivalProblem', () => {
  const own = inGroup('ab', 'f', 'working');

  test.each([
    [[]],
    [inGroup('xy', 'g', 'led')],
    [inGroup('xy', 'g', 'working', FAILED)],
    [inGroup('xy', 'g', 'working', { host: 'x' })],
    [inGroup('xy', 'g', 'working', { expect: 4 })],
  ])('a group without a working majority is no rival: %#', (others) => {
    expect(rivalProblem([...own, ...others], 'f')).toBeUndefined();
  });

  test('no advice destroys a directory', () => {
    const rival = inGroup('yx', 'g', 'working');
    expect(rivalProblem([...own, ...rival], 'f')).toEqual({
      state: 'two-groups',
      problem: expect.stringContaining('one at a:1, b:1 and one at x:1, y:1'),
    });
    expect(rivalProblem([own[0], ...rival], 'f')).toEqual({
      state: 'other-history',
      problem: expect.stringMatching(/runs at x:1, y:1.*move its directory aside/),
    });
  });
});

test('recover gives a group up only while no living member holds its log', () => {
  const group = '11112222.33334444';
  const kept = [...empty('a'), plainMember('p'), ...inGroup('q', 'other', 'working')];
  const members = [
    ...kept,
    ...inGroup('b', group, 'new'),
    ...inGroup('c', group, 'working', FAILED),
  ];
  expect(abandonValue(group)).toBe('empty-11113333');
  expect(withoutAbandoned(members, abandonValue(group))).toEqual(kept);
  expect(withoutAbandoned(members, undefined)).toEqual(members);
  const withHolder = [...members, ...inGroup('d', group, 'led')];
  expect(withoutAbandoned(withHolder, abandonValue(group))).toEqual(withHolder);
});

describe('with restoreFrom', () => {
  const FILE = { backup: 'f1' };
  const NO_FILE = { backup: 'none' };

  test('the member with the file founds, whatever its id', () => {
    const members = [empty('a', FILE), empty('1', NO_FILE), empty('3')];
    expect(choose(members)).toEqual({ type: 'found', group: '+a.+1.+3' });
  });

  test.each([
    ['the group is being bootstrapped', [empty('ab'), empty('c', FILE)]],
    ['is missing at c:1', [empty('ab'), empty('c', NO_FILE)]],
    ['is at d:1, which is gone', [empty('abc'), empty('d', { ...FILE, ...FAILED })]],
    ['different backups at a:1, c:1', [empty('a', FILE), empty('b'), empty('c', { backup: 'f2' })]],
  ])('no group is founded: %s', (reason, members) => {
    expect(choose(members)).toEqual({ type: 'wait', reason: expect.stringContaining(reason) });
  });

  test('a group that exists is entered, and a restored one before an empty one', () => {
    const [own, plain] = [empty('a', FILE), inGroup('b', '0.1', 'led')];
    expect(choose([own, plain])).toEqual({ type: 'enter', group: '0.1' });
    expect(choose([own, plain, inGroup('c', '+c', 'led')])).toEqual({ type: 'enter', group: '+c' });
  });

  test('a disk that holds the backup stays in its group', () => {
    const members = [inGroup('a', '+a.+b.+c', 'led'), inGroup('xyz', 'x.y.z', 'working')];
    expect(choose(members)).toEqual({ type: 'stay' });
  });
});

test('gossip shows a group if any member has one, also a failed one', () => {
  const without = [...empty('ab'), plainMember('x')];
  expect(showsGroup(without)).toBe(false);
  expect(showsGroup([...without, ...inGroup('c', 'c', 'new', FAILED)])).toBe(true);
});

test('a server that may hold a backup stays in its group, although another one works', () => {
  const others = inGroup('xyz', 'x.y.z', 'working');
  expect(choose([inGroup('a', '+a.+b.+c', 'led'), others])).toEqual({ type: 'stay' });
  expect(choose([inGroup('a', 'a.b.c', 'led'), others])).toEqual({ type: 'enter', group: 'x.y.z' });
});
