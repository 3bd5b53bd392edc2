import type { AutopilotReport } from '../autopilot/endpoints.js';
import type { RaftServer } from './messages.js';

/**
 * Adds each server's last log index to the list of Raft members. Only the leader knows these
 * indexes, so this asks the leader if the list came from another server. Without a leader, it
 * returns the list without indexes instead of failing, because operators need the list most during
 * an outage.
 */
export async function withProgress(
  servers: readonly RaftServer[],
  askLeader: () => Promise<AutopilotReport>,
): Promise<readonly RaftServer[]> {
  const leader = servers.find(({ isLeader }) => isLeader);
  if (leader === undefined || leader.lastIndex > 0) return servers;
  const report = await askLeader().catch(() => undefined);
  if (report === undefined) return servers;
  const indexById = new Map(report.servers.map(({ id, lastIndex }) => [id, lastIndex]));
  return servers.map((server) => ({
    ...server,
    lastIndex: indexById.get(server.id) ?? server.lastIndex,
  }));
}
