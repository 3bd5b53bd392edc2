import type * as api from '@konsul/client/api';
import { usuallyUnbatched } from '@konsul/replicator/core/internal';
import type { CommandClient } from '../../http-client.js';

/**
 * Warns about members that could not reach a new primary, for example because the datacenter that
 * relayed their calls is gone. Returns no lines if all members reach the primary, or if the primary
 * runs a release that does not report routes.
 */
export async function warnOfCutOff(
  client: CommandClient,
  { primary, others }: { readonly primary: string; readonly others: readonly string[] },
): Promise<readonly string[]> {
  const reached = await reachedFrom(client, primary);
  if (reached === undefined) return [];
  const isCutOff = async (member: string): Promise<boolean> => {
    if (!reached.has(member)) return true;
    // Check the reverse direction, too: a relay may forward calls in one direction only.
    return (await reachedFrom(client, member))?.has(primary) === false;
  };
  const answers = await Promise.all(others.map(isCutOff));
  const names = others.filter((_, index) => answers[index]);
  if (names.length === 0) return [];
  return [
    `There is no route from ${names.join(', ')} to ${primary}. Global data there will not be updated, and cannot be written.`,
    `Link them with "konsul operator area create", or choose a primary that all datacenters can reach.`,
  ];
}

/** Warns if a lost primary sent a datacenter batches, and no secondary that got each write is in reach. */
export async function warnOfBatches(
  client: CommandClient,
  { Datacenter: own, Primary: primary, Members: members }: api.FederationStatus,
): Promise<readonly string[]> {
  const ahead = usuallyUnbatched(members, primary);
  if (ahead.includes(own) || !members.includes(own)) return [];
  const reached = await reachedFrom(client, own);
  if (ahead.some((name) => reached?.has(name))) return [];
  return [
    `${own} may lack the last 500 ms of writes, since it got them in batches. ${ahead.join(' and ')} got each write at once if they were in sync: promote one of them, or link ${own} with one first.`,
  ];
}

/** Returns the datacenters that `dc` can reach, or undefined if it does not report them. */
async function reachedFrom(client: CommandClient, dc: string): Promise<Set<string> | undefined> {
  try {
    const list = await client.call('GET /v1/operator/reach', { query: { dc } });
    const reached = list.filter((one) => one.Route.length > 0);
    return new Set(reached.map((one) => one.Datacenter));
  } catch {
    return undefined;
  }
}
