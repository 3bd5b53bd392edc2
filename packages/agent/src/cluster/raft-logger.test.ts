import { silentLogger } from '@konsul/runtime';
import { expect, it } from 'vitest';
import { raftLogger } from './raft-logger.js';

it('leaves failed dials and their ends to the pool, and gives cures for operators', () => {
  const lines: unknown[] = [];
  const note = (message: string, fields?: object) => void lines.push({ message, ...fields });
  const logger = raftLogger({ ...silentLogger, info: note, warn: note, error: note });
  for (const reason of ['connection-refused', 'other-id']) {
    logger.warn('a Raft peer cannot be reached', { peer: reason, reason });
    logger.info('a Raft peer is reached again', { peer: reason, reason: 'reached' });
  }
  logger.warn('no leader', { reason: 'no-leader', cure: 'use recoverCluster' });
  logger.error('cannot follow', { peer: 'a', reason: 'conflict-below-commit' });
  expect(lines).toMatchObject([
    { message: 'a Raft peer cannot be reached', peer: 'other-id' },
    { message: 'a Raft peer is reached again', peer: 'other-id' },
    { cure: expect.stringContaining('konsul cluster recover') },
    { message: expect.stringContaining('konsul snapshot save -stale'), leader: 'a' },
  ]);
});

it.each([
  ['left-behind', 'raft_trailing_logs'],
  ['no-address', 'konsul members'],
  ['other-cluster', 'datacenter'],
  ['hello-other-cluster', 'datacenter'],
])('the cure for %s names %s', (reason, words) => {
  const cures: unknown[] = [];
  const logger = raftLogger({ ...silentLogger, warn: (_, fields) => cures.push(fields?.['cure']) });
  logger.warn('a fault', { peer: 'a', reason, cure: 'set an option of the library' });
  expect(cures).toEqual([expect.stringContaining(words)]);
});
