// Tells a copy or a recovery of a linked datacenter from an unrelated cluster with its name.
import type { Name } from './name-table.js';
import type { Cluster, ClusterServer } from './record.js';
import type { OwnFacts, Report } from './report.js';

/** Whether a cluster is of another federation, or is linked with another cluster of this name. */
export function isForeign(
  datacenter: string,
  { federationId, view }: Report,
  own: OwnFacts,
): boolean {
  const federation = own.federation();
  if (federationId === federation?.id) return false;
  if (federationId !== '' && federation?.members.includes(datacenter)) return true;
  const isOtherHeld = view !== undefined && view.holderId !== own.clusterId();
  return isOtherHeld && view.isHolderRunning !== false;
}

/** Whether a cluster is of this federation, or has recorded this cluster. */
export function isRelated({ federationId, view }: Report, own: OwnFacts): boolean {
  if (federationId === own.federation()?.id) return true;
  const id = own.clusterId();
  const isListed = view?.holderId === id || view?.record?.clusters.some((one) => one.id === id);
  return isListed === true;
}

/** Whether a cluster is the first of its name, or runs on a machine of the holder. */
export function mayHaveSucceeded({ servers }: Cluster, { holder }: Name): boolean {
  const isHeld = ({ address, gateways, isDialOnly }: ClusterServer): boolean =>
    gateways.length === 0 &&
    !isDialOnly &&
    !!holder?.servers.some((one) => one.address === address);
  return holder === undefined || servers.some(isHeld);
}
