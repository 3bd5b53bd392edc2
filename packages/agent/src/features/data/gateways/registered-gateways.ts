import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { serviceTable } from '../catalog/table.js';

/** The kind, and the name, under which `konsul gateway` registers itself. */
export const MESH_GATEWAY = 'mesh-gateway';

/** The gateways in the catalogue, healthy or not, each as `NODE/ID`. */
export function registeredGateways(state: State, watch: WatchSet): ReadonlySet<string> {
  const entries = treeOf(state, serviceTable, 'kind').entriesWatched(tableKey(MESH_GATEWAY), watch);
  return new Set(Array.from(entries, ({ value }) => `${value.node}/${value.id}`));
}
