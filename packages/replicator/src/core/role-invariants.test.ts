import { expect, test } from 'vitest';
import { emptyVoterLog, type VoterState } from './election/voter-state.js';
import { assertRole } from './role-invariants.js';
import { emptyRoleState, type RoleState } from './role-state.js';

const claim = { cuts: 0, epoch: 2, primary: 'dc1' };
const group = { generation: 1, id: 'g' };
const record = { ...claim, id: 'f', secrets: ['s'], members: ['dc1', 'dc2'], gone: [], group };
const run = { ...claim, run: 'r', start: 5, end: 9 };
const followed = { ...record, epoch: 3, primary: 'dc2' };

function voterIn(term: number, votedFor: string): VoterState {
  const log = { ...emptyVoterLog, hardState: { term, votedFor, commitIndex: 0 } };
  return { id: 'dc1/a', saveCount: 1, claimTerm: 1, log };
}

const open: RoleState = {
  ...emptyRoleState,
  record,
  line: [run],
  voter: voterIn(2, 'a'),
  revision: 3,
};

test.each<Partial<RoleState>>([
  { line: [{ ...run, end: 10 }] },
  { record: followed, voter: voterIn(3, 'b'), revision: 4 },
  { ...emptyRoleState, voter: undefined, revision: 4 },
])('a primary may change by %j', (change) => {
  expect(() => assertRole(open, { ...open, ...change }, 'dc1')).not.toThrow();
});

test.each<[string, Partial<RoleState>]>([
  ['the revision has fallen', { revision: 2 }],
  ['the claim has fallen', { record: { ...followed, epoch: 1 } }],
  ['has lost writes', { line: [{ ...run, end: 8 }] }],
  ['ends before its start', { line: [{ ...run, end: 4 }] }],
  ['listed twice', { line: [run, run] }],
  ['without a run of its claim', { record: { ...record, epoch: 3 } }],
  ['only an open primary', { record: followed, freeze: { token: 't', to: 'dc2' } }],
  ['outside a federation', { record: undefined }],
  ['votes without elections', { record: { ...record, group: undefined } }],
  ['the term of a voter has fallen', { voter: voterIn(1, 'a') }],
  ['voted twice', { voter: voterIn(2, 'b') }],
])('it is noticed: %s', (message, change) => {
  expect(() => assertRole(open, { ...open, ...change }, 'dc1')).toThrow(message);
});
