import { describe, expect, test } from 'vitest';
import { FAILED, plainMember, survivorView } from '../../test/views.js';
import {
  chooseRecovery,
  isOpenRecover,
  lastResort,
  recoverValue,
  spendRecover,
} from './recovery.js';

const VALUE = 'a-t2-i10';
const EMPTY = { term: 0, index: 0 };
const beside = (report, server = {}) => ({ servers: { d: server }, reports: { d: report } });
const logAt = (term, index) => ({ last: { term, index } });

test('a value names one server, counts once, and is not printed again', () => {
  let { own, log } = survivorView();
  expect(['a', VALUE, 'ab', 'b-t2-i10'].map((value) => isOpenRecover(own, value))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  for (const value of [VALUE, `${VALUE}-2`, `${VALUE}-3`]) {
    expect(recoverValue(own, log.last)).toBe(value);
    own = { ...own, spentRecovers: spendRecover(own, value) };
    expect(isOpenRecover(own, value)).toBe(false);
  }
  const many = Array.from({ length: 16 }, (_, at) => `${at}`);
  expect(spendRecover({ spentRecovers: many }, 'x')).toEqual([...many.slice(1), 'x']);
});

describe('chooseRecovery', () => {
  const wants = { wantsRecovery: true };
  const lower = (report) => ({ servers: { 0: {} }, reports: { 0: report } });

  test.each([
    ['it is alone', {}, VALUE],
    ['another log is longer, but of an older term', beside(logAt(1, 99)), VALUE],
    ['a higher id wants the same', beside(wants), VALUE],
    ['a lower id has the same log, but no value', lower({}), VALUE],
    ['a lower id wants it with an older log', lower({ ...wants, ...logAt(2, 9) }), VALUE],
    ['a member stays silent', { ...beside(null), leaderlessMs: 30_000 }, VALUE],
  ])('recovers when %s', (_, facts, value) => {
    expect(chooseRecovery(survivorView(facts), value)).toEqual({ type: 'recover' });
  });

  test.each([
    { leaderlessMs: 9_999 },
    { ...beside(null), leaderlessMs: 29_999 },
    { others: [plainMember('x')] },
  ])('waits for members that may still tell of their logs: %#', (facts) => {
    expect(chooseRecovery(survivorView(facts), VALUE)).toEqual({ type: 'wait' });
  });

  test.each([
    ['the group has a leader', { leaderId: 'b', leaderlessMs: 0 }, 'a'],
    ['the group has a leader', { reports: { a: { fault: 'diverged' } } }, VALUE],
    ["this server's log has changed since the value was printed", logAt(2, 11), VALUE],
    ['this server has no log', { last: EMPTY }, 'a-t0-i0'],
    ['d:1 has a leader', beside({ hasLeader: true }), VALUE],
    ['d:1 has a leader', beside({ hasLeader: true }, { expect: 0 }), VALUE],
    ['a majority of the voters is here', { servers: { b: {} } }, VALUE],
    ['d:1 has a newer log', beside(logAt(2, 11)), VALUE],
    ['0:1 recovers the group', lower(wants), VALUE],
  ])('refuses since %s', (reason, facts, value) => {
    expect(chooseRecovery(survivorView(facts), value)).toEqual({ type: 'refuse', reason });
  });
});

describe('lastResort', () => {
  const OWN = `restart this server with the option recover: '${VALUE}'. Writes that this server never received are then lost (its log: term 2, index 10)`;

  test.each([
    {},
    beside({}),
    beside(logAt(2, 9)),
    beside(null, FAILED),
    beside(null, { group: 'x' }),
  ])('names the value on a server with the newest log: %#', (facts) => {
    expect(lastResort(survivorView(facts))).toBe(`If those are permanently lost, ${OWN}`);
  });

  test('says nothing while members may still be starting', () => {
    expect(lastResort(survivorView({ leaderlessMs: 9_999 }))).toBeUndefined();
  });

  test.each([
    ['looks for newer logs', { reports: { a: { wantsRecovery: true } } }],
    ['d:1 has a leader', beside({ hasLeader: true })],
    ['may be at d:1', beside({ ageMs: 3_001 })],
    ['may be at x:1', { others: [plainMember('x')] }],
    [
      'the status of e:1',
      { servers: { d: {}, e: {} }, reports: { d: logAt(2, 11), e: logAt(3, 4) } },
    ],
    ['the status of d:1', { last: EMPTY, ...beside(logAt(2, 2)) }],
  ])('names no value while commands are within reach: %s', (text, facts) => {
    expect(lastResort(survivorView(facts))).toContain(text);
    expect(lastResort(survivorView(facts))).not.toContain('recover');
  });

  test('offers an empty group only if no member has an entry of a leader', () => {
    expect(lastResort(survivorView({ last: EMPTY, ...beside(logAt(1, 1)) }))).toMatch(
      /^No running member holds.*recover: 'empty-abc'/,
    );
    expect(lastResort(survivorView(logAt(2, 2)))).toContain("recover: 'a-t2-i2'");
  });
});
