import { expect, it } from 'vitest';
import { VoterHeaps } from './voter-heaps.js';

const leader = { name: 'leader', limitBytes: 1000, liveBytes: 100, expectedBytes: 110 };
const follower = { name: 'follower', limitBytes: 500, liveBytes: 80, expectedBytes: 90 };
const likeLeader = { ...leader, name: 'follower', limitBytes: 500 };

/** A leader that has written 30 bytes between the indexes 5 and 6, and has asked at both. */
function afterTwoRounds(): VoterHeaps {
  const voters = new VoterHeaps();
  voters.beginRound(5, ['id']);
  voters.proposed(30);
  voters.ended(30);
  voters.beginRound(6, ['id']);
  return voters;
}

it.each([
  [6, 97],
  [5, 127],
])('adds the proposals that a report at index %i lacks', (appliedIndex, expectedBytes) => {
  const voters = afterTwoRounds();
  voters.note('id', { ...follower, appliedIndex }, 0);
  voters.proposed(7);
  expect(voters.heaps(leader, 0)).toEqual([
    { ...leader, expectedBytes: 117 },
    { ...follower, expectedBytes },
  ]);
});

it('makes no write wait for a follower that is silent or far behind, and keeps its limit', () => {
  const voters = afterTwoRounds();
  voters.note('id', { ...follower, appliedIndex: 4 }, 0);
  expect(voters.heaps(leader, 0)).toEqual([leader, likeLeader]);
  voters.note('id', { ...follower, appliedIndex: 6 }, 0);
  expect(voters.heaps(leader, 2000)).toEqual([leader, likeLeader]);
  voters.outdate('id');
  expect(voters.heaps(leader, 0)).toEqual([leader, likeLeader]);
  voters.beginRound(6, []);
  expect(voters.heaps(leader, 0)).toEqual([leader]);
});
