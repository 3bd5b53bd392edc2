import { silentMetrics } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { describeLinks } from '../endpoints.js';
import { LinkPoll } from './link-poll.js';

test('a link is broken from its second failure until a call succeeds or a voter is gone', async () => {
  let nowMs = 0;
  let reached: Record<string, string> = {};
  const gauges: Record<string, number> = {};
  const poll = new LinkPoll({
    clock: { nowMs: () => nowMs },
    metrics: {
      ...silentMetrics,
      gauge(_, value, labels) {
        gauges[`${labels?.['server']}${labels?.['peer']}`] = value;
      },
    },
    async askOpinion(observer) {
      const others = reached[observer]
        ?.split('')
        .map((name) => ({ name, gossip: 'alive', callMs: 1, failure: '' }));
      return others && { observer, error: '', leader: 'a', others };
    },
  });
  const round = async (answers: typeof reached, voters = 'abc'): Promise<readonly string[]> => {
    reached = answers;
    nowMs += 2000;
    poll.refresh([...voters].map((name) => ({ name, address: name, isLeader: name === 'a' })));
    await new Promise(setImmediate);
    return describeLinks(poll.broken);
  };
  expect(await round({ b: 'a', c: 'ab' })).toEqual([]);
  expect(await round({ b: 'a', c: 'a' })).toEqual(['b cannot call c']);
  expect(await round({ c: 'a' })).toEqual(['b and c cannot call each other']);
  expect(gauges).toEqual({ ab: 0, ac: 0, bc: 1 });
  expect(await round({ b: 'ac', c: 'a' })).toEqual(['c cannot call b']);
  expect(await round({}, 'ab')).toEqual([]);
  expect(gauges['bc']).toBeNaN();
});
