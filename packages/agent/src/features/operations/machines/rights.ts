import { AGENT_SERVICES } from '../../../config/agent-services.js';
import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import { foldCase, tableKey, toByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { SERVER_SERVICE } from '../../data/catalog/reserved-names.js';
import { listingTable, machineWithToken } from './table.js';

const SIDECAR_SUFFIX = '-sidecar-proxy';

/** The two sources of the services that machines may register. */
export interface Listings {
  readonly state: State;
  /** `services` of the server's security file. */
  readonly inFile: readonly string[];
}

/**
 * Adds to the rights of a machine's token the registration of listed services on its own node. A
 * demand without `onNode` stays refused, so the token gets no certificate and writes no intention.
 */
export function withMachineRights(may: AclPermissions, listings: Listings): AclPermissions {
  const machine = may.bearer && machineWithToken(listings.state, may.bearer.accessorId);
  if (machine === undefined) return may;
  const isOwn = (node: string | undefined): boolean =>
    node !== undefined && tableKey(node) === tableKey(machine.name);
  const isGranted = ({ resource, name, onNode }: AclDemand): boolean => {
    // The catalogue may spell the node's name in another letter case than the token does.
    if (resource === 'node') return isOwn(name);
    return resource === 'service' && isOwn(onNode) && mayRegister(name, listings);
  };
  const reasonAgainst = (demand: AclDemand): string | undefined => {
    if (demand.resource !== 'service' || demand.access !== 'write')
      return may.reasonAgainst?.(demand);
    if (!isOwn(demand.onNode) || isReserved(demand.name)) {
      return "A machine's token only registers listed services and their sidecars, on its own node";
    }
    const name = withoutSidecar(demand.name);
    const shown = /^[\w.][\w.-]*$/.test(name) ? name : 'NAME';
    return `Machines register only listed services; list this one with: konsul machine services add ${shown}`;
  };
  const extended = (demand: AclDemand): boolean =>
    may(demand) || (demand.access === 'write' && isGranted(demand));
  return Object.assign(extended, may, { machine: machine.name, reasonAgainst });
}

/** The names of the listed services, sorted. */
export function listedServices(listings: Listings): readonly string[] {
  const decided = Array.from(
    treeOf(listings.state, listingTable).entries(),
    (row) => row.value.name,
  );
  const names = new Set([...listings.inFile, ...decided]);
  return [...names].filter((name) => isListed(name, listings)).sort();
}

/** Whether only servers register a service of this name. */
export function isReserved(name: string): boolean {
  return [SERVER_SERVICE, ...AGENT_SERVICES].includes(foldCase(name));
}

function mayRegister(name: string, listings: Listings): boolean {
  return isListed(name, listings) || isListed(withoutSidecar(name), listings);
}

function isListed(name: string, { state, inFile }: Listings): boolean {
  if (isReserved(name)) return false;
  return treeOf(state, listingTable).get(toByteString(name))?.isListed ?? inFile.includes(name);
}

function withoutSidecar(name: string): string {
  return name.endsWith(SIDECAR_SUFFIX) ? name.slice(0, -SIDECAR_SUFFIX.length) : name;
}
