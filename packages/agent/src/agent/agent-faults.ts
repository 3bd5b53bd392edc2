import type { Client } from '../cluster/client.js';
import { Server } from '../cluster/server.js';
import { upgradeCheck } from '../cluster/upgrade-check.js';
import type { DataDirectory } from '../config/data-directory.js';
import { OLDEST_PEER_RELEASE } from '../version.js';

/** Calls `onFault` for each event after which a started agent must exit. */
export function watchFaults(
  member: Server | Client,
  dataDirectory: DataDirectory | undefined,
  onFault: (event: string, error: unknown) => void,
): void {
  const onPartFault = (error: unknown): void =>
    onFault('a part of the agent has stopped permanently', error);
  for (const pool of member.pools) pool.on('fault', onPartFault);
  void dataDirectory?.writes?.lost.then((error) =>
    onFault('another process has used the data directory', error),
  );
  if (!(member instanceof Server)) return;
  member.group.raft.on('fault', onPartFault);
  void member
    .use(upgradeCheck)
    .skipped.then((reason) => onFault(`this upgrade skips release ${OLDEST_PEER_RELEASE}`, reason));
}

/** Takes a stopping server's last snapshot, unless its former release is to open the data again. */
export async function takeLastSnapshot(member: Server | Client | undefined): Promise<void> {
  if (member instanceof Server && !member.use(upgradeCheck).isSkipped)
    await member.group.lastSnapshot();
}
