import type { Item } from '@konsul/replicator/core';
import { type State, treeOf } from '../../../store/state.js';
import { setAsideTable } from '../../global/federation/table.js';

/** Whether this datacenter has set aside the value that an item had at this version. */
export type IsSetAside = (item: Pick<Item, 'key' | 'version'>) => boolean;

/** Reads the list at the first question, since it is not sorted by key and is rarely needed. */
export function setAsideIn(state: State): IsSetAside {
  let listed: ReadonlySet<string> | undefined;
  return ({ key, version }) => {
    listed ??= new Set(
      Array.from(
        treeOf(state, setAsideTable).entries(),
        ({ value }) => `${value.run}@${value.index}/${value.key}`,
      ),
    );
    return listed.has(`${version.run}@${version.index}/${key}`);
  };
}
