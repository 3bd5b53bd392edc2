import { expect, test } from 'vitest';
import { EmptiedGroup } from '../node/emptied-group.js';

test.each([1, 2, 3])(
  'two emptied voters elect nobody in a past in which they were a quorum (seed %i)',
  async (seed) => {
    const config = { messageBytesMax: 1, inflightMessagesMax: 1 };
    const group = await new EmptiedGroup({ seed, size: 5, isGrown: true, config }).begin();
    await group.world.complete(group.raft('a').transferLeadership('c'));
    await group.pass(500);
    group.empty('a', 'b');
    // Each is cut off as soon as its log ends in the time of three voters.
    const heals = new Map<string, () => void>();
    const areCutOff = (): boolean => {
      for (const id of ['a', 'b']) {
        if (heals.has(id) || group.raft(id)?.configuration().voters.length !== 3) continue;
        heals.set(id, group.world.partition([[id], ['c', 'd', 'e']]));
      }
      return heals.size === 2;
    };
    await group.world.runUntilAsync(() => group.raft('a')?.status().lastIndex === 0, 1000);
    expect(await group.world.runUntilAsync(areCutOff, 5000)).toBe(true);
    await group.pass(5000);
    const leaders = group.ids.filter((id) => group.raft(id).status().role === 'leader');
    for (const id of leaders) group.propose(id);
    await group.pass(1000);
    for (const heal of heals.values()) heal();
    await group.pass(15_000);
    const missing = group.ids.flatMap((id) => group.missingAt(id).map((key) => `${key} at ${id}`));
    expect({ leaders, missing }).toEqual({ leaders: ['c'], missing: [] });
  },
);
