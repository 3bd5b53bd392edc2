import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { Cause } from '../causes.js';
import type { JoinFinding } from '../findings.js';

/**
 * The servers that have left the WAN pool or a network area. The router forgets them at once, but
 * the gossip pools remember them for a while.
 */
export function leftServers({ widePools }: ServerParts): readonly PoolMember[] {
  return widePools().flatMap((pool) => pool.members().filter(({ status }) => status === 'left'));
}

/**
 * Explains why the router knows no server of a datacenter. Returns no cause if the failed joins
 * explain that already.
 *
 * @param left the servers of that datacenter that have left.
 */
export function serverlessCauses(
  datacenter: string,
  left: readonly PoolMember[],
  joins: readonly JoinFinding[],
): readonly Cause[] {
  // Servers also leave an area when it is deleted on their side. They keep running in that case.
  if (left.length > 0 && !joins.some(({ cause }) => cause === 'area-missing')) {
    const evidence = left.map(({ name }) => `${name} has the status left`);
    return [{ cause: 'servers-left', subject: datacenter, evidence }];
  }
  if (joins.length > 0) return [];
  const evidence = ['a network area with it exists, and has no server of that datacenter'];
  return [{ cause: 'not-joined', subject: datacenter, evidence }];
}
