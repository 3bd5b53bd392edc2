import { describe, expect, it } from 'vitest';
import { defaultCoreConfig, type RaftCoreConfig } from '../../src/core/index.js';
import { InteractionGroup } from '../interaction/interaction-group.js';

function ledByA(voters: string, config: Partial<RaftCoreConfig> = {}): InteractionGroup {
  const group = new InteractionGroup({ voters: [...voters], config });
  group.elect('a');
  beat(group, 2);
  return group;
}

function beat(group: InteractionGroup, count: number): void {
  for (let at = 0; at < count; at += 1) {
    group.tick('a');
    group.stabilize();
  }
}

describe('a read that asks all voters', () => {
  function answeredByLeader(): InteractionGroup {
    const group = ledByA('abcde', { quorumReadTimeoutMs: 20 });
    group.input('e', { type: 'read-index', token: 1 });
    group.deliver('e');
    group.deliver('a', 'e');
    return group;
  }

  it('needs the leader and a quorum, and no heartbeat', () => {
    const group = answeredByLeader();
    expect([group.status('e').pendingReadCount, group.deliver('a')]).toEqual([1, 0]);
    group.deliver('b', 'e');
    expect(group.status('e').pendingReadCount).toBe(0);
  });

  it('is left to the leader if the other voters do not answer, and so is the next one', () => {
    const group = answeredByLeader();
    const startMs = group.nowMs;
    group.drop();
    group.tick('e');
    group.stabilize();
    expect([group.status('e').pendingReadCount, Math.round(group.nowMs - startMs)]).toEqual([
      0, 20,
    ]);
    group.input('e', { type: 'read-index', token: 2 });
    expect(group.deliver('e')).toBe(1);
  });
});

describe('the input commit', () => {
  it.each([
    ['commits an entry that arrives after it', 0, 0],
    ['has no effect for another term', 1, 1],
  ])('%s', (_, termsAhead, lag) => {
    const group = ledByA('abc');
    group.propose('a', 'x');
    group.deliver('a', 'b');
    for (const id of 'ab') group.sync(id);
    group.deliver('b', 'a');
    const { term, commitIndex } = group.status('a');
    group.input('c', { type: 'commit', term: term + termsAhead, commitIndex });
    expect(group.status('c').commitIndex).toBe(commitIndex - 1);
    group.deliver('a', 'c');
    expect(group.status('c').commitIndex).toBe(commitIndex - lag);
  });
});

it('a follower that acknowledges after the notice of a commit gets another notice', () => {
  const group = ledByA('abc');
  const startMs = group.nowMs;
  group.propose('a', 'x');
  group.deliver('a');
  for (const id of 'ab') group.sync(id);
  group.deliver('b', 'a');
  beat(group, 2);
  expect(group.status('c').commitIndex).toBe(group.status('a').lastIndex);
  expect(group.nowMs - startMs).toBeCloseTo(2 * defaultCoreConfig.commitNoticeDelayMs);
});

describe('a lost connection to the leader', () => {
  it.each([
    ['at both followers starts the election', 'bc', 'leader'],
    ['at one follower deposes nobody', 'b', 'pre-candidate'],
  ])('%s', (_, ids, role) => {
    const group = ledByA('abc', { disconnectTimeoutMs: 60 });
    const startMs = group.nowMs;
    group.isolate('a');
    for (const id of ids) group.input(id, { type: 'peer-unreachable', peer: 'a' });
    group.tick('b');
    group.stabilize();
    expect(group.nowMs - startMs).toBeLessThanOrEqual(120);
    expect(group.status('b').role).toBe(role);
  });
});

describe('quietIntervalMs', () => {
  it('has no effect while one server lacks it', () => {
    const group = ledByA('abc', { quietIntervalMs: 400 });
    beat(group, 12);
    expect(group.status('a').isQuiet).toBe(true);
    group.input('c', { type: 'configure', config: defaultCoreConfig });
    for (let count = 0; count < 30; count += 1) {
      beat(group, 1);
      expect(group.status('a').isQuiet).toBe(false);
    }
  });

  it('lets no follower depose a leader that the others hear', () => {
    const group = ledByA('abc', { quietIntervalMs: 4_000 });
    beat(group, 90);
    group.nowMs += 1_000;
    group.cut('b', 'a');
    group.input('b', { type: 'campaign' });
    group.stabilize();
    expect(group.leaders).toEqual(['a']);
    expect(group.status('a').isQuiet).toBe(false);
  });
});
