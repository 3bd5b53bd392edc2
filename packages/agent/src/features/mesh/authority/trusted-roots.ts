import { type State, treeOf } from '../../../store/state.js';
import { type Root, rootTable, type SignerDefinition, signerTable } from './table.js';

/** All trusted roots. */
export function trustedRoots(state: State): readonly Root[] {
  return [...treeOf(state, rootTable).entries('')].map(({ value }) => value);
}

/** The certificates of all trusted roots. */
export function rootPemsOf(state: State): readonly string[] {
  return trustedRoots(state).map(({ certificatePem }) => certificatePem);
}

/** The root that signs; undefined before the authority is created. */
export function activeRoot(state: State): Root | undefined {
  return trustedRoots(state).find(({ isActive }) => isActive);
}

/** The certificate and key that this datacenter signs with. */
export function signerOf(state: State): SignerDefinition | undefined {
  return treeOf(state, signerTable).get('');
}
