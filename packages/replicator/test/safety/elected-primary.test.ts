import { describe, expect, test } from 'vitest';
import { compareClaims } from '../../src/core/claim.js';
import { GROUP_CONFIG } from '../../src/core/election/group-member.js';
import { hasGoneBack, ProgressMarks } from '../../src/core/election/voter-progress.js';
import type { Beat } from '../../src/core/index.js';
import { hasElections } from '../../src/core/record.js';
import { isOpen } from '../../src/core/role-state.js';
import { Leader } from '../rules/leader.js';
import { draw, type Site } from '../rules/site.js';
import { changeRecord, enterTerm, NAMES, voterOf, voters, win } from './states.js';

const takesWrites = (site: Site): boolean => isOpen(site.state, site.datacenter);

describe('the winner of an election', () => {
  test('opens with the data of a majority, under the claim that the majority has accepted', () => {
    const [dc1, dc2, dc3] = voters();
    dc1.set('deleted', '1');
    dc2.follow(dc1);
    dc1.set('a', '1');
    dc1.delete('deleted');
    dc3.follow(dc1);
    win(dc2, 2);
    dc2.ask(dc3);
    expect(takesWrites(dc2)).toBe(false);
    dc2.follow(dc3);
    expect([takesWrites(dc2), dc2.data]).toEqual([true, ['a=1']]);
    for (const site of [dc2, dc3])
      expect(site.beat.record).toMatchObject({ primary: 'dc2', epoch: 2 });
  });

  test.each<[string, Partial<Beat>]>([
    ['from a voter that has lost its data', { voter: { id: 'dc3/2', term: 2 } }],
    ['from a member without a vote', { voter: undefined }],
    ["under another voter's id", { voter: { id: 'dc1/1', term: 2 } }],
    ['from a later term', { voter: { id: 'dc3/1', term: 3 } }],
    ['to another question', { question: 'earlier' }],
    ['to no question', { question: undefined }],
  ])('does not count an answer %s', (_, fields) => {
    const [, dc2, dc3] = voters();
    win(dc2, 2);
    dc3.hear(dc2);
    const answer = { ...dc3.beat, question: dc2.state.closed!.question };
    dc2.hear(dc3, { ...answer, ...fields });
    expect(takesWrites(dc2)).toBe(false);
    dc2.hear(dc3, answer);
    expect(takesWrites(dc2)).toBe(true);
  });

  test('counts neither an emptied voter, nor one that follows the former primary', () => {
    const [, dc2, dc3] = voters();
    win(dc2, 2);
    const { question } = dc2.state.closed!;
    dc2.do({ type: 'hear', from: 'dc3', message: { type: 'stranger', question } });
    dc2.hear(dc3, { ...dc3.beat, question });
    expect(takesWrites(dc2)).toBe(false);
  });

  test('does not count a voter whose data it has skipped', () => {
    const [dc1, dc2, dc3] = voters();
    dc1.set('a', '1');
    dc3.follow(dc1);
    win(dc2, 2);
    dc2.ask(dc3);
    dc2.do({ type: 'skip', datacenter: 'dc3' });
    expect(dc2.state.closed?.heard).toEqual([]);
  });

  test('needs three of four voters', () => {
    const [dc1, dc2, dc3] = voters();
    dc2.state = { ...dc2.state, voter: voterOf('dc2', [...NAMES, 'dc4']) };
    win(dc2, 2);
    dc2.ask(dc3);
    expect(takesWrites(dc2)).toBe(false);
    dc2.ask(dc1);
    expect(takesWrites(dc2)).toBe(true);
  });

  test('cannot use its claim or its answers in a later term', () => {
    const [, dc2, dc3] = voters();
    win(dc2, 2);
    enterTerm(dc2, 3);
    dc2.ask(dc3);
    expect(takesWrites(dc2)).toBe(false);
    dc2.do({ type: 'lead', term: 2, rival: undefined, isPlanned: false }, 'outdated');
    win(dc2, 3);
    expect([dc2.beat.record.epoch, dc2.state.closed?.heard]).toEqual([3, []]);
  });

  test.each([
    [2, true],
    [3, false],
  ])('that led term 1 and wins term %i stays open: %s', (term, staysOpen) => {
    const [dc1] = voters();
    win(dc1, term);
    expect(takesWrites(dc1)).toBe(staysOpen);
  });

  test.each(['its own', "a voter's"])('drops %s writes of a replaced primary', (whose) => {
    const [dc1, dc2, dc3] = voters();
    dc1.set('lost', '1');
    win(dc2, 2);
    dc2.ask(dc3);
    dc2.set('durable', '1');
    dc3.follow(dc2);
    dc1.hear(dc3);
    const [winner, voter] = whose === 'its own' ? [dc1, dc3] : [dc3, dc1];
    win(winner, 3);
    winner.ask(voter);
    winner.follow(voter);
    expect([takesWrites(winner), winner.data]).toEqual([true, ['durable=1']]);
  });
});

test('nobody follows a claim from outside the elections, and the primary outbids it', () => {
  const [dc1, dc2, dc3] = voters();
  changeRecord(dc3, { primary: 'dc3', epoch: 7, group: undefined });
  dc2.hear(dc3);
  expect(dc2.beat.record.primary).toBe('dc1');
  win(dc1, 1, dc3.beat.record);
  expect([dc1.beat.record.epoch, takesWrites(dc1)]).toEqual([8, false]);
});

test('a heartbeat that names a voter as the primary does not open it', () => {
  const [dc1, dc2, dc3] = voters();
  changeRecord(dc3, { epoch: 7 });
  dc1.hear(dc3);
  dc1.ask(dc2);
  expect(takesWrites(dc1)).toBe(false);
});

test('a removal closes the primary until a majority has accepted it', () => {
  const [dc1, dc2] = voters();
  dc1.do({ type: 'remove', datacenter: 'dc3', epoch: 1, secret: draw() });
  expect(takesWrites(dc1)).toBe(false);
  dc1.ask(dc2);
  expect(takesWrites(dc1)).toBe(true);
});

test('elections end only when the primary is their last voter', () => {
  const [dc1, dc2] = voters();
  dc1.do({ type: 'stop-elections' }, 'outdated');
  dc1.do({ type: 'start-elections' }, 'outdated');
  dc2.do({ type: 'promote', epoch: 1, without: 'nobody' }, 'elected');
  dc1.state = { ...dc1.state, voter: voterOf('dc1', ['dc1']) };
  dc1.do({ type: 'stop-elections' });
  dc2.hear(dc1);
  expect([hasElections(dc2.state.record), dc2.state.voter]).toEqual([false, undefined]);
  dc2.do({ type: 'start-elections' }, 'outdated');
});

test('a promotion without a majority needs a whole copy, and exceeds all elected claims', () => {
  const [, dc2, dc3] = voters();
  dc2.state = { ...dc2.state, line: [] };
  dc2.do({ type: 'promote-without-majority', epoch: 1 }, 'never-level');
  dc3.do({ type: 'promote-without-majority', epoch: 0 }, 'other-claim');
  dc3.do({ type: 'promote-without-majority', epoch: 1 });
  expect(compareClaims(dc3.beat.record, { cuts: 0, epoch: 99, primary: 'dc1' })).toBeGreaterThan(0);
  expect([takesWrites(dc3), dc3.state.voter]).toEqual([false, undefined]);
});

describe('a voter', () => {
  test("keeps its votes against its datacenter's former leader", () => {
    const [, dc2] = voters();
    const { id, saveCount, log } = dc2.state.voter!;
    enterTerm(dc2, 2);
    dc2.do({ type: 'save-voter', id, saveCount, log }, 'outdated');
    dc2.do({ type: 'save-voter', id: 'dc2/0', saveCount: saveCount + 1, log }, 'outdated');
    dc2.do({ type: 'leave-group', id: 'dc2/0' }, 'outdated');
    dc2.do({ type: 'join-group' }, 'outdated');
    expect(dc2.beat.voter).toEqual({ id, term: 2 });
  });

  test('loses its id with a restore', () => {
    const [, dc2] = voters();
    dc2.do({ type: 'restore', record: dc2.state.record, revision: dc2.state.revision });
    expect(dc2.state.voter).toBeUndefined();
  });

  test.each(['revision', 'saveCount'] as const)('learns that its %s has fallen', (field) => {
    const [dc1, dc2] = voters();
    const own = new ProgressMarks().list(dc2.state)[0]!;
    const marks = new ProgressMarks();
    marks.note('dc2', [own]);
    expect(hasGoneBack(dc2.state, marks.list(dc1.state))).toBe(false);
    marks.note('dc2', [{ ...own, [field]: own[field] + 1 }]);
    marks.note('dc2', [own]);
    expect(hasGoneBack(dc2.state, marks.list(dc1.state))).toBe(true);
  });
});

describe('a running voter', () => {
  /** Whether dc2 takes up the term of a request for its vote, some time after its start. */
  function votes({ atMs = 4_000, from = 'dc3', group = 'group', offer = 'voter' }): boolean {
    const leader = new Leader(voters()[1]);
    leader.step({ type: 'offer', offer: offer as 'voter' });
    leader.nowMs = atMs;
    const request = { from: 'dc3/1', to: 'dc2/1', term: 5, lastIndex: 1, lastTerm: 1 };
    const messages = [
      { type: 'vote-request', ...request, isPreVote: false, isTransfer: false } as const,
    ];
    leader.step({
      type: 'request',
      requestId: 1,
      from,
      message: { type: 'group', group, messages },
    });
    return leader.site.beat.voter?.term === 5;
  }

  test.each(['voter', 'witness'])(
    "that is a %s keeps the lease that its datacenter's former leader has given",
    (offer) => {
      expect([votes({ offer, atMs: 3_999 }), votes({ offer })]).toEqual([false, true]);
    },
  );

  test("ignores another group's messages, and those in another datacenter's name", () => {
    expect([votes({ group: 'former' }), votes({ from: 'dc1' })]).toEqual([false, false]);
  });

  test('calls a home durable once a majority has named it', () => {
    const [dc1, dc2] = voters();
    const home = { datacenter: 'dc1', source: 'named', cuts: 0, epoch: 1, revision: 0 } as const;
    changeRecord(dc1, { home });
    const leader = new Leader(dc1);
    const states = ['dc3', 'dc1'].map((datacenter) => {
      changeRecord(dc2, { home: { ...home, datacenter, epoch: 0 } });
      leader.step({ type: 'request', requestId: 1, from: 'dc2', message: dc2.beat });
      return leader.core.status(0).election?.isHomeDurable;
    });
    expect(states).toEqual([false, true]);
  });
});

test('the lease allows for clocks whose rates differ by 5 %', () => {
  expect(GROUP_CONFIG.leaseClockRatioMax).toBeGreaterThanOrEqual(1.05);
});
