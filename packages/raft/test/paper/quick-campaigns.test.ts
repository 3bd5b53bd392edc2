import { describe, expect, it } from 'vitest';
import { InteractionGroup } from '../interaction/interaction-group.js';

function ledByA(electionRetryMs?: number): InteractionGroup {
  const options = { voters: ['a', 'b', 'c'], config: { leaseClockRatioMax: 1.05 } };
  const group = new InteractionGroup({ ...options, ...(electionRetryMs && { electionRetryMs }) });
  group.elect('a');
  return group;
}

function restartAndCampaign(group: InteractionGroup, id: string): void {
  group.crash(id);
  group.restart(id);
  group.input(id, { type: 'campaign' });
}

describe('the input defer-campaign', () => {
  /** Runs a follower's timers without a leader. @returns the silence after which it campaigns. */
  function silenceUntilCampaign(group: InteractionGroup, onTimer = () => {}): number {
    const startMs = group.nowMs;
    while (group.status('b').role === 'follower') {
      group.nowMs = group.member('b').core.nextDeadlineMs() ?? Number.NaN;
      group.input('b', { type: 'tick' });
      onTimer();
    }
    return group.nowMs - startMs;
  }

  it('delays a campaign until the leader has been silent for that long', () => {
    const group = ledByA();
    group.input('b', { type: 'defer-campaign', silenceMs: 2_000 });
    const silenceMs = silenceUntilCampaign(group);
    expect(silenceMs).toBeGreaterThanOrEqual(2_000);
    expect(silenceMs).toBeLessThan(2_100);
  });

  it('can be ended after the election timeout', () => {
    const group = ledByA();
    const defer = (silenceMs: number) => group.input('b', { type: 'defer-campaign', silenceMs });
    defer(2_000);
    expect(silenceUntilCampaign(group, () => defer(0))).toBeLessThan(600);
  });
});

describe('the input campaign', () => {
  it('lets a restarted leader win the next term without a timeout', () => {
    const group = ledByA();
    const { term } = group.status('a');
    restartAndCampaign(group, 'a');
    group.stabilize();
    expect(group.status('a')).toMatchObject({ role: 'leader', term: term + 1 });
  });

  it('postpones the followers’ elections, but only once', () => {
    const group = ledByA(20);
    const { core } = group.member('b');
    const deadlines = [1, 2].map(() => {
      group.nowMs = (core.nextDeadlineMs() ?? 0) - 1;
      restartAndCampaign(group, 'a');
      group.deliver('a', 'b');
      group.drop();
      return (core.nextDeadlineMs() ?? 0) - group.nowMs;
    });
    expect(deadlines.map(Math.round)).toEqual([125, 1]);
  });

  it('does not depose a live leader', () => {
    const group = ledByA();
    const { term } = group.status('a');
    restartAndCampaign(group, 'b');
    group.stabilize();
    expect(group.status('a')).toMatchObject({ role: 'leader', term });
  });
});

it('a candidate whose votes were lost asks again within electionRetryMs, and gets them', () => {
  const group = ledByA(20);
  restartAndCampaign(group, 'a');
  for (let step = 0; step < 10 && group.status('b').leader === 'a'; step += 1) {
    group.deliver();
    for (const id of ['a', 'b', 'c']) group.sync(id);
  }
  group.drop();
  expect(group.status('a').role).toBe('candidate');
  const lostAtMs = group.nowMs;
  group.tick('a');
  group.stabilize();
  expect(group.leaders).toEqual(['a']);
  expect(group.nowMs - lostAtMs).toBeLessThanOrEqual(20);
});
