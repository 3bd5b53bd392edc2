import { expect, test } from 'vitest';
import { cutOff, ok, STEP_DOWN_MS, statsOf, withPatientLeader } from '../sim/patient-leader.js';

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
