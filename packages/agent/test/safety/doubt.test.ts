import { EventEmitter } from 'node:events';
import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { nextTurn } from '../../../../test/support/steps.js';
import { Consensus } from '../../src/cluster/consensus.js';
import { cutOff, ok, STEP_DOWN_MS, statsOf, withPatientLeader } from '../sim/patient-leader.js';

/** A ready leader whose barriers wait until the test lets them through. */
async function leader() {
  const barriers: (() => void)[] = [];
  const raft = Object.assign(new EventEmitter(), {
    status: () => ({ term: 1 }),
    isInDoubt: () => false,
    barrier: () => new Promise<void>((resolve) => barriers.push(resolve)),
    propose: vi.fn(async () => {}),
  });
  const consensus = new Consensus({
    raft: raft as never,
    serverPort: 8300,
    logger: silentLogger,
    clock: new VirtualClock(),
    handlers: { established() {}, lost() {} },
  });
  const passBarrier = () => {
    barriers.shift()!();
    return nextTurn();
  };
  const doubtBriefly = () => {
    for (const isInDoubt of [true, false]) raft.emit('doubt-changed', { isInDoubt, term: 1 });
  };
  raft.emit('role-changed', { role: 'leader', term: 1 });
  await passBarrier();
  return { raft, consensus, passBarrier, doubtBriefly };
}

test('a task from before a doubt writes nothing behind the new barrier', async () => {
  const { raft, consensus, doubtBriefly } = await leader();
  doubtBriefly();
  await expect(consensus.propose(Uint8Array.of(1))).rejects.toMatchObject({ code: 'NO_LEADER' });
  expect(raft.propose).not.toHaveBeenCalled();
});

test('a barrier that is older than the last duties does not begin the next ones', async () => {
  const { consensus, passBarrier, doubtBriefly } = await leader();
  doubtBriefly();
  doubtBriefly();
  await passBarrier();
  expect(consensus.isReadyLeader).toBe(true);
  doubtBriefly();
  await passBarrier();
  expect(consensus.isReadyLeader).toBe(false);
  await passBarrier();
  expect(consensus.isReadyLeader).toBe(true);
});

test('a patient leader that is cut off claims neither leadership nor current data', () =>
  withPatientLeader({ seed: 1, serverCount: 5 }, async (scene) => {
    const { leader, followers, sleep, nowMs } = scene;
    for (const _ of [1, 2, 3]) await ok(leader, 'GET kv/key?stale');
    cutOff(scene);
    const stepDownAtMs = nowMs() + STEP_DOWN_MS;
    for (await sleep(STEP_DOWN_MS); nowMs() < stepDownAtMs + 1000; await sleep(100)) {
      for (const agent of [leader, followers[0]]) {
        const ageMs = nowMs() - stepDownAtMs;
        const { headers } = await ok(agent, 'GET kv/key?stale');
        expect(Number(headers['x-consul-lastcontact'])).toBeGreaterThanOrEqual(ageMs);
        if (agent === leader) expect(headers['x-consul-knownleader']).toBe('false');
      }
    }
    expect((await ok(leader, 'GET status/leader')).json()).toBe('');
    expect(await statsOf(leader)).toMatchObject({
      consul: { leader: 'false', leader_addr: '' },
      raft: { state: 'Leader' },
    });
  }));
