import type { AutopilotReport } from '../autopilot/endpoints.js';
import type { RaftServer } from './messages.js';

/**
 * Adds each server's log index to the list of Raft members. Only the leader knows these indexes, so
 * it is asked if the list came from another server. Without a leader, the list is returned without
 * indexes instead of failing, because operators need it most then.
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
