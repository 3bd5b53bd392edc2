import { expect, test } from 'vitest';
import { defaultCoreConfig } from '../../src/core/core-config.js';
import { InteractionGroup } from '../interaction/interaction-group.js';

/** Lets the leader `a` offer a snapshot to `c`, and breaks its transfer. */
function failSnapshot(group: InteractionGroup): void {
  const endMs = group.nowMs + 2 * defaultCoreConfig.snapshotRetryDelayMs;
  while (group.nowMs < endMs) {
    if (group.deliver() === 0) group.tick('a');
    for (const id of ['a', 'b', 'c']) group.sync(id);
    const offer = group.inflight.find((message) => message.type === 'snapshot-offer');
    if (offer === undefined) continue;
    group.drop('a', 'c');
    group.input('a', { type: 'snapshot-sent', to: 'c', session: offer.session, isSent: false });
    return;
  }
  throw new Error('no snapshot was offered');
}

/** @returns whether a further command and a snapshot make the leader drop entries. */
function compactsAfterWrite(group: InteractionGroup): boolean {
  group.effects = [];
  group.propose('a', 'x');
  group.stabilize();
  group.takeSnapshot('a');
  return group.effects.some(({ type }) => type === 'compact');
}

test('a leader keeps the log for a follower after one failed snapshot, but not after two', () => {
  const group = new InteractionGroup({ voters: ['a', 'b', 'c'], config: { trailingEntries: 0 } });
  group.elect('a');
  group.isolate('c');
  for (let round = 0; round < 2; round += 1) {
    group.nowMs += 300;
    group.timeout('a');
    group.stabilize();
  }
  expect(compactsAfterWrite(group)).toBe(true);
  group.heal();
  failSnapshot(group);
  expect(compactsAfterWrite(group)).toBe(false);
  failSnapshot(group);
  expect(compactsAfterWrite(group)).toBe(true);
});
