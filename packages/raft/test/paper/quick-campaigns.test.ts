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
