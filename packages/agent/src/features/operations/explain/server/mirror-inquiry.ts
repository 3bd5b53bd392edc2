import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { quoted } from '../../../data/mirrors/definition.js';
import { mirrorServer } from '../../../data/mirrors/server/mirror-server.js';

/**
 * Says how old the mirrors' copies are: all of them, or those of another datacenter. A copy that has
 * stopped is a condition.
 */
export function checkedCopies(
  { context, use }: ServerParts,
  datacenter: string,
  { neighbour }: RequestCaller,
): readonly string[] {
  // The folders can name datacenters that are hidden from a neighbour.
  if (neighbour !== undefined) return [];
  const copies = use(mirrorServer)
    .report()
    .flatMap((mirror) => mirror.copies)
    .filter((copy) => copy.confirmedAtWallMs > 0)
    .filter((copy) => [context.config.datacenter, copy.datacenter].includes(datacenter))
    .sort((one, other) => other.ageMs - one.ageMs);
  const [oldest] = copies;
  if (oldest === undefined) return [];
  const [folder, age] = [
    quoted(oldest.key),
    `was confirmed ${Math.round(oldest.ageMs / 1000)} s ago`,
  ];
  if (copies.length === 1)
    return [`the mirror's copy ${folder}, which is ${oldest.state}, and ${age}`];
  const currentCount = copies.filter(({ state }) => state === 'current').length;
  return [
    `${copies.length} copies of mirrors, of which ${currentCount} are current: the oldest, ${folder}, ${age}`,
  ];
}
