import { type Edit, editAt, type ListSharing } from '../../../request/lists/sharing.js';
import type { ByteString } from '../../../store/byte-string.js';
import { treeOf } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { globalLockTable, LOCK_ITEM_PREFIX, withGlobalHolder } from './global-lock-table.js';
import { getKv } from './pairs.js';
import { type KvPair, kvTable } from './table.js';

interface Listing {
  readonly prefix: ByteString;
  readonly separator: ByteString;
}

export const pairsSharing: ListSharing<Listing, KvPair> = {
  nameOf: ({ key }) => key,
  editing: {
    positionOf: ({ key }) => key,
    editors(state, { prefix }) {
      const edit = (key: ByteString): Edit<KvPair> | undefined => {
        if (!key.startsWith(prefix)) return undefined;
        const found = getKv(state, key, ignoredWatches);
        return editAt(key, () => withGlobalHolder(state, found, ignoredWatches).value);
      };
      return {
        [kvTable.name]: edit,
        [globalLockTable.name]: (key) => edit(key.slice(LOCK_ITEM_PREFIX.length)),
      };
    },
  },
};

export const keysSharing: ListSharing<Listing, ByteString> = {
  nameOf: (key) => key,
  editing: {
    positionOf: (key) => key,
    editors(state, { prefix, separator }) {
      const pairs = treeOf(state, kvTable);
      const edit = (key: ByteString): Edit<ByteString> | undefined => {
        if (!key.startsWith(prefix)) return undefined;
        const at = separator === '' ? -1 : key.indexOf(separator, prefix.length);
        if (at < 0) return editAt(key, () => pairs.get(key)?.key);
        const folder = key.slice(0, at + separator.length);
        return editAt(folder, () => (pairs.count(folder) > 0 ? folder : undefined));
      };
      return { [kvTable.name]: edit };
    },
  },
};
