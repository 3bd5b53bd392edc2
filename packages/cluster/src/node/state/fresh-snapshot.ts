import type { Raft } from '@konsul/raft';

/**
 * Takes a snapshot that holds all that is applied here. One that is under way may lack some.
 *
 * @returns its index.
 */
export async function takeFreshSnapshot(raft: Raft<string>): Promise<number> {
  const { appliedIndex, snapshotIndex } = raft.status();
  if (snapshotIndex >= appliedIndex) return snapshotIndex;
  const { index } = await raft.takeSnapshot();
  return index >= appliedIndex ? index : (await raft.takeSnapshot()).index;
}
