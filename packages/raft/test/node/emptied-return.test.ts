import { expect, test } from 'vitest';
import { EmptiedGroup } from './emptied-group.js';

test.each([1, 2, 3, 4])(
  'a server that is removed, emptied and added again soon replaces a leader (seed %i)',
  async (seed) => {
    const group = await new EmptiedGroup({ seed, size: 3 }).begin();
    const [leader, , id] = group.roles();
    await group.world.complete(group.raft(leader).removeServer(id));
    group.empty(id);
    await group.pass(1000);
    await group.world.complete(group.raft(leader).addVoter({ id, address: id }));
    await group.pass(100);
    group.world.crash(leader);
    expect(await group.write(10_000)).toBe(true);
  },
);
