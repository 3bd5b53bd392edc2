import { expect, test } from 'vitest';
import { clientMember, serverMember } from '../../test/support/pool-members.js';
import type { PoolMember } from './gossip/pool-member.js';
import { judgeUpgrade, oldReleaseOf } from './upgrade-rule.js';

test.each([
  [{ build: '0.10.0:', konsul: '1' }, '0.10.0'],
  [{ build: '0.3.0:' }, '0.3.0'],
  [{ build: '0.0.0:' }, '0.0.0'],
  [{ build: '0.11.0:', konsul: '1' }, undefined],
  [{ build: '1.0.0:', konsul: '1' }, undefined],
  [{ build: '0.0.0-dev:', konsul: '1' }, undefined],
  [{ build: 'main:', konsul: '1' }, undefined],
  [{ build: '0.9.3:112c0603' }, undefined],
  [{ build: '1.7.3:8b4a3d95' }, undefined],
  [{}, undefined],
])('the old release of a member with the tags %j is %s', (tags, release) => {
  expect(oldReleaseOf(clientMember('c', { tags }))).toBe(release);
});

const old = (name: string, parts?: Partial<PoolMember>) =>
  serverMember(name, { build: '0.10.0' }, parts);
const current = (name: string, parts?: Partial<PoolMember>) =>
  serverMember(name, { build: '0.11.0' }, parts);
const listed = (names: string) => [...names].map((name) => ({ id: `id-${name}`, address: name }));

test.each([
  ['old servers', { servers: [old('b'), old('c')] }, 'skips'],
  ['one old server beside an upgraded one', { servers: [current('b'), old('c')] }, 'skips'],
  ['an old read replica', { voters: 'a', learners: 'b', servers: [old('b')] }, 'skips'],
  ['nobody', {}, 'undecided'],
  ['nobody, long after its start', { isStarting: false }, 'undecided'],
  ['failed old servers', { servers: [old('b', { status: 'failed' })] }, 'undecided'],
  ['a failed upgraded server', { servers: [current('b', { status: 'failed' })] }, 'undecided'],
  ['an upgraded server outside its group', { servers: [current('x')] }, 'undecided'],
  ['half of the voters', { voters: 'abcd', servers: [current('b')] }, 'undecided'],
  ['none of its read replicas yet', { voters: 'a', learners: 'b' }, 'undecided'],
  ['none of its read replicas', { voters: 'a', learners: 'b', isStarting: false }, 'passed'],
  ['servers of 0.11', { servers: [current('b'), current('c')] }, 'passed'],
  ['a majority', { servers: [current('b'), old('c', { status: 'failed' })] }, 'passed'],
  [
    'an old server that leaves',
    { servers: [current('b'), old('c', { status: 'leaving' })] },
    'passed',
  ],
  ['nobody as the only server', { voters: 'a' }, 'passed'],
  ['old servers without having a Raft group', { voters: '', servers: [old('b')] }, 'passed'],
  ['its own former entry', { voters: 'a', servers: [old('a')] }, 'passed'],
  [
    'an old server of another datacenter',
    { voters: 'a', servers: [serverMember('x', { build: '0.10.0', datacenter: 'dc2' })] },
    'passed',
  ],
])('the upgrade of a server that meets %s', (_, given, type) => {
  const facts = { voters: 'abc', learners: '', servers: [], isStarting: true, ...given };
  const [voters, learners] = [listed(facts.voters), listed(facts.learners)];
  const configuration = { voters, learners, votersOutgoing: [], learnersNext: [] };
  const verdict = judgeUpgrade({ ...facts, nodeId: 'id-a', datacenter: 'dc1', configuration });
  expect(verdict.type).toBe(type);
});
