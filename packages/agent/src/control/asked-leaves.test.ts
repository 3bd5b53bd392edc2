import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { AgentMember } from '../features/operations/agent/local-agent.js';
import { AskedLeaves } from './asked-leaves.js';

function member(name: string, status: AgentMember['status']): AgentMember {
  const versions = { min: 1, max: 5, current: 2 };
  const endpoint = { host: '10.0.0.1', port: 8301 };
  return { name, status, endpoint, tags: {}, gossipVersions: versions, serfVersions: versions };
}

test('a living member that was told to leave is shown as leaving, until it is clear that it stays', () => {
  const clock = new VirtualClock();
  const asked = new AskedLeaves(clock);
  const statusOf = (name: string, status: AgentMember['status']): string =>
    asked.shown(member(name, status)).status;
  asked.note('n1');
  expect([statusOf('n1', 'alive'), statusOf('n2', 'alive')]).toEqual(['leaving', 'alive']);
  expect([statusOf('n1', 'left'), statusOf('n1', 'failed')]).toEqual(['left', 'failed']);
  clock.advanceTo(10_000);
  expect(statusOf('n1', 'alive')).toBe('alive');
});
