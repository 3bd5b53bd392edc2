import { expect, test } from 'vitest';
import type { AutopilotReport } from '../autopilot/endpoints.js';
import type { RaftServer } from './messages.js';
import { withProgress } from './raft-progress.js';

function server(id: string, lastIndex: number, isLeader = false): RaftServer {
  return { id, node: id, address: `${id}:8300`, isLeader, isVoter: true, lastIndex };
}

const report: AutopilotReport = {
  isHealthy: true,
  failureTolerance: 0,
  brokenLinks: [],
  warnings: [],
  placementWarnings: [],
  upgradeStatus: '',
  targetVersion: '',
  servers: [['a', 12] as const, ['b', 11] as const].map(([id, lastIndex]) => ({
    id,
    name: id,
    address: `${id}:8300`,
    status: 'alive',
    version: '0.1.0',
    isLeader: id === 'a',
    isVoter: true,
    lastContactMs: 0,
    lastTerm: 1,
    lastIndex,
    isHealthy: true,
    stableSince: '2026-01-01T00:00:00.000Z',
    ...{ meta: {}, zone: '', upgradeVersion: '' },
    ...{ isTargetVersion: true, isReadReplica: false, isStandby: false },
  })),
};

test('data that a follower lacks about other servers comes from the leader', async () => {
  const known = await withProgress([server('a', 0, true), server('b', 10)], async () => report);
  expect(known).toEqual([server('a', 12, true), server('b', 11)]);
});

test.each([
  ['the leader itself answered', [server('a', 12, true), server('b', 11)]],
  ['nobody leads', [server('a', 0), server('b', 10)]],
])('the leader is not asked if %s', async (_case, servers) => {
  const askLeader = (): never => {
    throw new Error('asked');
  };
  expect(await withProgress(servers, askLeader)).toEqual(servers);
});

test('if the leader does not answer, the list of servers is shown unchanged', async () => {
  const servers = [server('a', 0, true), server('b', 10)];
  expect(await withProgress(servers, () => Promise.reject(new Error('gone')))).toEqual(servers);
});
