import { expect, test } from 'vitest';
import { type Candidate, planVoters, type VoterFacts } from './plan-voters.js';

const members = [1, 2, 3, 4, 5, 6, 7, 8].map((number) => `dc${number}`);
const offers = (...ids: string[]): [string, Candidate][] =>
  ids.map((id) => [id.slice(0, 3), { offer: 'voter', id }]);

function plan(
  voters: string[],
  learners: string[],
  heard: [string, Candidate][],
  more: Partial<VoterFacts> = {},
) {
  const servers = (ids: string[]) => ids.map((id) => ({ id, address: id }));
  return planVoters({
    ownId: 'dc1/a',
    isWanted: true,
    configuration: {
      voters: servers(['dc1/a', ...voters]),
      votersOutgoing: [],
      learners: servers(learners),
    },
    members,
    home: 'dc1',
    candidates: new Map(heard),
    isLevel: () => true,
    ...more,
  });
}

test('a datacenter joins as a learner, and votes once it is level', () => {
  const heard = offers('dc2/a', 'dc3/a');
  expect(plan([], [], heard)).toMatchObject({ type: 'add-learner', id: 'dc2/a' });
  expect(plan([], ['dc2/a', 'dc3/a'], heard)).toEqual({ type: 'promote', id: 'dc2/a' });
  expect(plan(['dc2/a'], ['dc3/a'], heard, { isLevel: () => false })).toBeUndefined();
});

test('a second voter is added only when a third can follow, since two tolerate no loss', () => {
  const isLevel = (id: string) => id === 'dc2/a';
  expect(plan([], ['dc2/a', 'dc3/a'], offers('dc2/a', 'dc3/a'), { isLevel })).toBeUndefined();
});

test('a silent voter keeps its vote, and a silent learner is removed', () => {
  expect(plan(['dc2/a', 'dc3/a'], [], offers('dc2/a'))).toBeUndefined();
  expect(plan(['dc2/a', 'dc3/a'], ['dc4/a'], offers('dc2/a'))).toEqual({
    type: 'remove',
    id: 'dc4/a',
  });
});

test('a voter that has lost its data is removed before its new id is added', () => {
  const heard = offers('dc2/a', 'dc3/b');
  expect(plan(['dc2/a', 'dc3/a'], [], heard)).toEqual({ type: 'remove', id: 'dc3/a' });
  expect(plan(['dc2/a'], [], heard)).toMatchObject({ type: 'add-learner', id: 'dc3/b' });
});

test('elections end by removing the silent voters first', () => {
  const off = { isWanted: false };
  expect(plan(['dc2/a', 'dc3/a'], [], offers('dc2/a'), off)).toEqual({
    type: 'remove',
    id: 'dc3/a',
  });
  expect(plan([], [], offers('dc2/a', 'dc3/a'), off)).toBe('stop');
  expect(plan([], [], offers('dc2/a'))).toBe('stop');
});

test('at most seven datacenters vote', () => {
  const ids = members.slice(1).map((name) => `${name}/a`);
  expect(plan(ids.slice(0, 6), [], offers(...ids))).toBeUndefined();
});

test('the last seat is kept for a home that has no vote', () => {
  const voters = ['dc2/a', 'dc3/a', 'dc4/a', 'dc5/a', 'dc6/a'];
  const heard = offers(...voters, 'dc7/a');
  const away = { home: 'dc8' };
  expect(plan(voters, [], heard)).toMatchObject({ type: 'add-learner', id: 'dc7/a' });
  expect(plan(voters.slice(0, 4), [], heard, away)).toMatchObject({ id: 'dc6/a' });
  expect(plan(voters, [], heard, away)).toBeUndefined();
  const withHome = [...heard, ...offers('dc8/b')];
  expect(plan(voters, [], withHome, away)).toMatchObject({ type: 'add-learner', id: 'dc8/b' });
  expect(plan([...voters, 'dc7/a'], [], withHome, away)).toBeUndefined();
});

test('no seat is kept for a home that votes or learns under another leader', () => {
  const voters = ['dc2/a', 'dc3/a', 'dc4/a', 'dc5/a'];
  const heard = offers(...voters, 'dc6/a', 'dc7/a');
  const last = { type: 'add-learner', id: 'dc7/a' };
  expect(plan([...voters, 'dc6/a'], [], heard, { home: 'dc6' })).toMatchObject(last);
  expect(plan(voters, ['dc6/a'], heard, { home: 'dc6' })).toMatchObject(last);
});
