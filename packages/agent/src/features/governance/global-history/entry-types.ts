import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import { commandFailure } from '../../../store/command-failure.js';
import { demand } from '../../../store/message.js';
import { GLOBAL_PREFIX, globalKeys } from '../../data/kv/global-keys.js';
import { deleteQuery, setQuery } from '../../data/queries/commands.js';
import { GLOBAL_QUERIES, globalQueryKey, queryDefinitionCodec } from '../../data/queries/table.js';
import { HIDDEN_TOKEN } from '../../data/queries/validation.js';
import { ROOT_PREFIX, rootKey } from '../../mesh/authority/table.js';
import { applyChange, applyRemoval } from '../../mesh/config-entries/commands.js';
import { kindNamed } from '../../mesh/config-entries/kinds.js';
import { ENTRY_PREFIX, entryDefinitionCodec, entryKey } from '../../mesh/config-entries/table.js';
import { policyType, roleType, tokenType } from './acl-types.js';
import type { EntryType } from './entry-type.js';

const keyType: EntryType = {
  prefix: GLOBAL_PREFIX,
  keyOf: (name) => GLOBAL_PREFIX + name,
  // Old values include secrets that were overwritten or deleted to hide them from the key's readers.
  readDemands: (name) => [{ resource: 'key', name: GLOBAL_PREFIX + name, access: 'write' }],
  restore: (transaction, { key, wanted }) =>
    wanted === undefined
      ? globalKeys.delete(transaction, key)
      : globalKeys.put(transaction, key, wanted),
};

/** Splits `KIND/NAME`. */
function kindAndName(text: ByteString): { readonly kind: string; readonly name: string } {
  const [kind = '', ...name] = fromByteString(text).split('/');
  return { kind: kind.toLowerCase(), name: name.join('/') };
}

const configType: EntryType = {
  prefix: ENTRY_PREFIX,
  keyOf(text) {
    const { kind, name } = kindAndName(text);
    return entryKey(kind, name);
  },
  // Demand the read right for the requested name and for the name in every revision. They may
  // differ in letter case: the lookup ignores case, but access rules do not.
  readDemands: (text, values) =>
    [
      kindAndName(text),
      ...values.map((value) => demand(entryDefinitionCodec.decode(value))),
    ].flatMap(
      ({ kind, name }) =>
        kindNamed(kind)?.read(name) ?? [{ resource: 'operator', name: '', access: 'read' }],
    ),
  restore(transaction, { present, wanted }) {
    const entry = demand(entryDefinitionCodec.decode(wanted ?? present ?? new Uint8Array(0)));
    const always = { isConditional: false, expectedIndex: 0 };
    return wanted === undefined
      ? applyRemoval(transaction, { ...entry, ...always })
      : applyChange(transaction, { entry, ...always });
  },
};

const queryType: EntryType = {
  prefix: GLOBAL_QUERIES,
  keyOf: (name) => globalQueryKey(fromByteString(name)),
  readDemands: (name, values) =>
    [
      fromByteString(name),
      ...values.map((value) => demand(queryDefinitionCodec.decode(value)).name),
    ].map((one) => ({ resource: 'query', name: one, access: 'read' })),
  redact(value) {
    const query = demand(queryDefinitionCodec.decode(value));
    return query.token === ''
      ? value
      : queryDefinitionCodec.encode({ ...query, token: HIDDEN_TOKEN });
  },
  restore(transaction, { present, wanted }) {
    const [old, query] = [present, wanted].map(
      (one) => one && demand(queryDefinitionCodec.decode(one)),
    );
    // A different query may have taken the name since. Delete that query first.
    if (old !== undefined && old.id !== query?.id) deleteQuery(transaction, old);
    return query && setQuery(transaction, { query, isNew: true, isCalledLocal: false });
  },
};

const rootType: EntryType = {
  prefix: ROOT_PREFIX,
  keyOf: (name) => rootKey(fromByteString(name)),
  // Root certificates are public.
  readDemands: () => [],
  restore: () =>
    commandFailure(
      'INVALID',
      // glossary-ignore: the primary stores refusals of global writes in replicated state.
      'a root certificate cannot be restored, because its private key is no global data; rotate the authority instead',
    ),
};

const entryTypes: readonly EntryType[] = [
  configType,
  policyType,
  roleType,
  tokenType,
  queryType,
  rootType,
  keyType,
];

/**
 * Splits a user's text, such as `acl-policy/web`, into entry type and name. A text without a known
 * prefix names a KV key.
 */
export function typeAndName(text: ByteString): {
  readonly type: EntryType;
  readonly name: ByteString;
} {
  const type = entryTypes.find(({ prefix }) => text.startsWith(prefix));
  return type === undefined
    ? { type: keyType, name: text }
    : { type, name: text.slice(type.prefix.length) };
}
