import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import { GLOBAL_PREFIX } from '../../../../features/data/kv/global-keys.js';
import { kvTable } from '../../../../features/data/kv/table.js';
import { queryOfId } from '../../../../features/data/queries/find.js';
import {
  GLOBAL_QUERIES,
  type PreparedQuery,
  queryTable,
} from '../../../../features/data/queries/table.js';
import { definitionView } from '../../../../features/data/queries/views.js';
import { prefixTable } from '../../../../features/governance/rollouts/table.js';
import { prefixView } from '../../../../features/governance/rollouts/views.js';
import { canonicalContent } from '../../../../features/mesh/config-entries/read-entry.js';
import { type ConfigEntry, configTable } from '../../../../features/mesh/config-entries/table.js';
import { flagsView } from '../../../../kit/plain-views.js';
import { fromByteString } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { isSame, isSameBytes } from '../../../../store/structural-equality.js';
import { unchecked } from '../../../attempt.js';
import type { CommandClient } from '../../../http-client.js';
import { SHARED_FLAGS, SINGLE_FLAGS } from '../../lock/lock-use.js';
import { type EntryKind, statusOf } from './saved-entry.js';

/** Without the keys of locks and semaphores, which only their holders write. */
export const keys: EntryKind = {
  word: 'global',
  *entries(compared) {
    for (const { key, value: saved } of treeOf(compared.saved, kvTable).entries(GLOBAL_PREFIX)) {
      if (saved.flags === SINGLE_FLAGS || saved.flags === SHARED_FLAGS) continue;
      const present = treeOf(compared.present, kvTable).get(key);
      const name = fromByteString(key);
      const { value, flags } = saved;
      yield {
        name,
        status: statusOf(present, (one) => one.flags === flags && isSameBytes(one.value, value)),
        write: {
          key: name,
          value: Buffer.from(value.buffer, value.byteOffset, value.length),
          flags: flagsView(flags),
          expectedIndex: present?.modifyIndex ?? 0,
        },
      };
    }
  },
};

/** Config entries, which include intentions and regions. */
export const configEntries: EntryKind = {
  word: 'config-entry',
  *entries(compared) {
    const contentOf = ({ kind, content }: ConfigEntry): object => canonicalContent(kind, content);
    for (const { key, value: saved } of treeOf(compared.saved, configTable).entries()) {
      const present = treeOf(compared.present, configTable).get(key);
      yield {
        name: `config-entry/${saved.kind}/${saved.name}`,
        status: statusOf(present, (one) => isSame(contentOf(one), contentOf(saved))),
        write(client) {
          const body = { Kind: saved.kind, Name: saved.name, ...contentOf(saved) };
          const query = { cas: present?.modifyIndex ?? 0 };
          return client.call('PUT /v1/config', {
            body: unchecked<api.ConfigEntryDefinition>(body),
            query,
          });
        },
      };
    }
  },
};

/** A deleted query gets its id back. One that was created again keeps its new id. */
export const queries: EntryKind = {
  word: 'query',
  *entries(compared) {
    const table = treeOf(compared.present, queryTable);
    for (const { key, value } of treeOf(compared.saved, queryTable).entries(GLOBAL_QUERIES)) {
      const present = queryOfId(compared.present, value.id) ?? table.get(key);
      const wanted = { ...value, id: present?.id ?? value.id };
      yield {
        name: `query/${value.name}`,
        status: statusOf(present, (one) => isSame(definitionView(one), definitionView(wanted))),
        note: wanted.id === value.id ? undefined : 'with another ID than in the backup',
        write: (client) => writeQuery(client, wanted, present),
      };
    }
  },
};

async function writeQuery(
  client: CommandClient,
  wanted: PreparedQuery,
  previewed: PreparedQuery | undefined,
): Promise<boolean> {
  const params = { id: wanted.id };
  const { ID, ...body } = definitionView(wanted);
  const read = await client.find('GET /v1/query/:id', { params });
  if (read?.[0]?.ModifyIndex !== previewed?.modifyIndex) return false;
  if (previewed !== undefined) {
    await client.call('PUT /v1/query/:id', { params, body });
    return true;
  }
  await client.call('PUT /v1/query/:id/import', { params, body });
  return true;
}

export const rolloutPrefixes: EntryKind = {
  word: 'rollout-prefix',
  *entries(compared) {
    for (const { key, value: saved } of treeOf(compared.saved, prefixTable).entries()) {
      const present = treeOf(compared.present, prefixTable).get(key);
      const { Prefix: prefix, Waves, Hold } = prefixView(saved);
      yield {
        name: `rollout-prefix/${prefix}`,
        status: statusOf(present, (one) => one.holdMs === saved.holdMs && isSame(one.waves, Waves)),
        async write(client) {
          const all = await client.call('GET /v1/rollout-prefixes');
          const read = all.find((one) => one.Prefix === prefix);
          if (read?.ModifyIndex !== present?.modifyIndex) return false;
          const options = { params: { prefix }, body: { Waves, Hold } };
          return await client.call('PUT /v1/rollout-prefix/*prefix', options);
        },
      };
    }
  },
};
