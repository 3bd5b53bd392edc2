import { expect, test } from 'vitest';
import { CopyWitnesses } from './copy-witnesses.js';

const COPY = { name: 'web:1', isCopy: true, status: 'alive', server: { group: 'a.b.c' } };

/** `lookFor` reviews four times a second, while the copy gives one answer. It returns the last blocker. */
function witnessesOf(member) {
  let [nowMs, contact] = [0, undefined];
  const reports = { askEvery() {}, contactOf: () => contact };
  const witnesses = new CopyWitnesses(reports, { all: () => [member] }, { nowMs: () => nowMs });
  return (durationMs, report, ageMs = 0) => {
    contact = report && { report, ageMs };
    for (const endMs = nowMs + durationMs; nowMs < endMs; nowMs += 250) witnesses.blocker();
    return witnesses.blocker();
  };
}

test('a copy holds a founder up until it has had no leader for longer than an election', () => {
  const lookFor = witnessesOf(COPY);
  expect(lookFor(60_000, undefined)).toMatchObject({ hasLeader: false });
  expect(lookFor(60_000, { hasLeader: false }, 10_000)).toMatchObject({ hasLeader: false });
  expect(lookFor(60_000, { hasLeader: true })?.reason).toContain('web:1 still hears the leader');
  expect(lookFor(4_000, { hasLeader: false })).toMatchObject({ hasLeader: false });
  expect(lookFor(1_000, { hasLeader: false })).toBeUndefined();
});

test.each([{ status: 'failed' }, { server: {} }, { server: undefined }, { isCopy: false }])(
  'a member with %o holds nobody up',
  (facts) => {
    expect(witnessesOf({ ...COPY, ...facts })(0, undefined)).toBeUndefined();
  },
);

test('a founder names the copy that does not answer', () => {
  expect(witnessesOf(COPY)(60_000, undefined)?.reason).toContain('web:1 has not answered');
});
