import { expect, test } from 'vitest';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { planRecovery, type RecoverySituation } from './recovery-rule.js';

const voters = ['c', 'a', 'b'].map((id) => ({ id, address: `${id}:8300` }));

function memberOf(id: string, status: PoolMember['status']): PoolMember {
  const tags = { role: 'consul', dc: 'dc1', id, port: '8300' };
  return { name: `node-${id}`, endpoint: { host: '10.0.0.1', port: 8301 }, status, tags };
}

const lostQuorum: RecoverySituation = {
  id: 'a',
  configuration: { voters, votersOutgoing: [], learners: [] },
  leader: undefined,
  lastIndex: 12,
  commitIndex: 10,
  members: [memberOf('a', 'alive'), memberOf('b', 'failed')],
  isOnDisk: true,
};

test('a voter that has returned without its log counts as lost, although it is alive', () => {
  const members = ['a', 'b', 'c'].map((id) => memberOf(id, 'alive'));
  expect(planRecovery({ ...lostQuorum, members, emptiedVoters: ['b', 'c'] })).toMatchObject({
    lost: [{ id: 'b' }, { id: 'c' }],
    alive: [],
    refusal: '',
  });
  expect(planRecovery({ ...lostQuorum, members, emptiedVoters: ['b'] }).refusal).toContain(
    '2 of 3',
  );
});

test('after the loss of a quorum, a surviving server names the lost servers and the uncertain entries', () => {
  expect(planRecovery(lostQuorum)).toEqual({
    lastIndex: 12,
    uncertainCount: 2,
    lost: [
      { id: 'b', address: 'b:8300', node: 'node-b', isAlive: false },
      { id: 'c', address: 'c:8300', node: '(unknown)', isAlive: false },
    ],
    alive: [],
    aliveWithoutVote: [],
    refusal: '',
  });
});

test('a voter that came back under another name counts as alive, whatever the state of its former name', () => {
  const members = [{ ...memberOf('b', 'alive'), name: 'renamed' }, memberOf('b', 'failed')];
  const plan = planRecovery({ ...lostQuorum, members });
  expect(plan.refusal).toMatch(/2 of 3 voters as alive/);
  expect(plan.alive).toMatchObject([{ id: 'b', node: 'renamed' }]);
});

test.each<[string, Partial<RecoverySituation>, RegExp]>([
  ['there is a leader', { leader: voters[0] }, /there is a leader/],
  ['enough voters live', { members: [memberOf('b', 'alive')] }, /2 of 3 voters as alive/],
  ['it never voted', { id: 'd' }, /not a voter\. Run the command on a surviving voter/],
  [
    'nothing is on disk',
    { isOnDisk: false },
    /only in memory\. .*"konsul snapshot save -stale FILE"/,
  ],
])('a recovery is refused if %s', (_case, change, refusal) => {
  expect(planRecovery({ ...lostQuorum, ...change }).refusal).toMatch(refusal);
});

test('an only voter whose log was being filled is recovered only if no other server is alive', () => {
  const configuration = { voters: voters.slice(1, 2), votersOutgoing: [], learners: [] };
  const short = { ...lostQuorum, configuration, lacksCommittedEntries: true };
  expect(planRecovery(short).refusal).toBe('');
  const members = [memberOf('a', 'alive'), memberOf('b', 'alive')];
  expect(planRecovery({ ...short, members }).refusal).toMatch(/lacks committed writes.*node-b/);
  expect(planRecovery({ ...short, lacksCommittedEntries: false }).refusal).toContain('1 of 1');
});
