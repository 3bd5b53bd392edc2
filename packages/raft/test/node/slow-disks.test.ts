import { expect, test } from 'vitest';
import type { RaftConfigOptions } from '../../src/index.js';
import { named, StreamGroup } from './stream-group.js';

/** Whether a group whose syncs take 300 ms commits an entry within half a minute. */
async function commits(config: RaftConfigOptions): Promise<boolean> {
  const group = new StreamGroup({ config, syncMs: 300 });
  const ids = ['a', 'b', 'c'];
  for (const id of ids) group.add(id, named(...ids));
  const hasCommitted = (id: string): boolean => group.raft(id)?.status().commitIndex > 0;
  return group.world.runUntilAsync(() => ids.some(hasCommitted), 30_000);
}

test('a group on slow disks elects a leader without any setting', async () => {
  expect(await commits({})).toBe(true);
  expect(await commits({ backoffLimitMs: 0 })).toBe(false);
});
