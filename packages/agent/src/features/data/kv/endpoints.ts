import { demandAll, listOf } from '../../../kit/access-rules.js';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { AccessRule, AclDemand, AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { entryCodec } from '../../../store/command-set.js';
import type { Filtered } from '../../../store/filtered.js';
import { byteString, listCodec, maybeCodec, messageCodec } from '../../../store/message.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import {
  casKvCommand,
  deleteKvCasCommand,
  deleteKvCommand,
  deleteKvTreeCommand,
  type KvCommand,
  setKvCommand,
} from './commands.js';
import { GLOBAL_PREFIX } from './global-keys.js';
import { refuseUnreadLock, withGlobalHolder, withGlobalHolders } from './global-lock-table.js';
import { globalKvRule, lockedWriteOf } from './global-write.js';
import { keysSharing, pairsSharing } from './key-sharing.js';
import { acquireKvCommand, type LockCommand, releaseKvCommand } from './locks.js';
import { getKv, listKv, listKvKeys } from './pairs.js';
import { type KvPair, keyCodec, kvPairCodec } from './table.js';

/** The request for one pair. Keys in all messages of this file are byte strings. */
export interface KeyRequest {
  readonly key: string;
}

/** The request for the pairs or keys under a prefix. */
export interface KeysRequest {
  readonly prefix: string;
  /**
   * For lists of keys: each key is cut off after the first separator that follows the prefix. If
   * empty, keys are returned whole.
   */
  readonly separator: string;
}

/** Codec of {@link KeyRequest}. */
export const keyRequestCodec: Codec<KeyRequest> = messageCodec<KeyRequest>({ key: byteString(1) });

/** Codec of {@link KeysRequest}. */
export const keysRequestCodec: Codec<KeysRequest> = messageCodec<KeysRequest>({
  prefix: byteString(1),
  separator: byteString(2),
});

/** Codec of a pair that may be absent. */
export const foundKvPairCodec: Codec<KvPair | undefined> = maybeCodec(kvPairCodec);

/** Codec of pairs. */
export const kvPairsCodec: Codec<readonly KvPair[]> = listCodec(kvPairCodec);

/** Codec of keys. */
export const keysCodec: Codec<readonly string[]> = listCodec(keyCodec);

const kvCommandCodec: Codec<KvCommand | LockCommand> = entryCodec(
  acquireKvCommand,
  releaseKvCommand,
  setKvCommand,
  casKvCommand,
  deleteKvCommand,
  deleteKvCasCommand,
  deleteKvTreeCommand,
);

function keyRead(name: ByteString): AclDemand {
  return { resource: 'key', name, access: 'read' };
}

/** Reads one pair; undefined if there is none. */
export const kvGet: ReadEndpoint<KeyRequest, KvPair | undefined> = {
  name: 'KVS.Get',
  kind: 'read',
  globalRead: ({ key }) => (key.startsWith(GLOBAL_PREFIX) ? 'item' : undefined),
  readsGlobal: ({ key }) => key.startsWith(GLOBAL_PREFIX),
  isOfKeys: true,
  rule: demandAll(({ key }) => [keyRead(key)]),
  request: keyRequestCodec,
  response: foundKvPairCodec,
  showsAll: ({ key }, may) => may(keyRead(key)),
  read: (state, { key }, watch) => withGlobalHolder(state, getKv(state, key, watch), watch),
};

/**
 * The access rule for listings: it removes the keys that the caller may not read. If
 * `isListingGuarded` is set, the caller also needs the `list` right on the prefix.
 */
function listedKeys<Item>(
  keyOf: (item: Item) => ByteString,
): AccessRule<KeysRequest, readonly Item[]> {
  return {
    ...listOf<Item>((item, may) => may(keyRead(keyOf(item)))),
    authorise: demandAll<KeysRequest>(({ prefix }, _state, may) =>
      may.isListingGuarded === true ? [{ resource: 'key', name: prefix, access: 'list' }] : [],
    ).authorise,
  };
}

function readsAll(prefix: ByteString, may: AclPermissions): boolean {
  return may({ isPrefix: true, ...keyRead(prefix) });
}

/**
 * A mirror must not take hidden keys for deleted ones, so a prefix that may have some is reported. But
 * `acme` stands for the folder `acme/` if the token's rights begin there.
 */
function mayHideKeys({ prefix }: KeysRequest, may: AclPermissions): boolean {
  const isOwnFolder = prefix !== '' && readsAll(`${prefix}/`, may) && !may(keyRead(`${prefix}\0`));
  return !isOwnFolder && !readsAll(prefix, may);
}

type Listing<Item> = ReadEndpoint<KeysRequest, readonly Item[], Filtered<Item>>;

/** The index of a prefix, and the end of a wait for it, would tell whether hidden keys begin with it. */
function withIndexOfAllKeys<Item>(endpoint: Listing<Item>): Listing<Item> {
  return {
    ...endpoint,
    read: (state, request, watch) => ({
      index: endpoint.read(state, { prefix: '', separator: '' }, watch).index,
      value: endpoint.read(state, request, ignoredWatches).value,
    }),
  };
}

/** Lists no folder that holds only hidden keys. Such a list depends on the rights, so it is not shared. */
function withVisibleFolders(rights: () => AclPermissions): Listing<ByteString> {
  const { sharing: _, ...unshared } = kvKeys;
  return {
    ...unshared,
    read(state, request, watch) {
      const may = rights();
      const isListed = (key: ByteString): boolean => may(keyRead(key));
      return listKvKeys(state, { isListed, ...request }, watch);
    },
  };
}

/** The pairs under a prefix, in byte order. */
export const kvList: ReadEndpoint<KeysRequest, readonly KvPair[], Filtered<KvPair>> = {
  name: 'KVS.List',
  kind: 'read',
  readsGlobal: ({ prefix }) => prefix.startsWith(GLOBAL_PREFIX),
  isOfKeys: true,
  rule: listedKeys(({ key }) => key),
  request: keysRequestCodec,
  response: kvPairsCodec,
  confine: ({ prefix }, rights) =>
    readsAll(prefix, rights()) ? undefined : withIndexOfAllKeys(kvList),
  mayHide: mayHideKeys,
  showsAll: ({ prefix }, may) => readsAll(prefix, may),
  sharing: pairsSharing,
  read: (state, { prefix }, watch) =>
    withGlobalHolders(state, { prefix, ...listKv(state, prefix, watch) }, watch),
};

/**
 * The keys under a prefix. With a separator, each key is cut off after the first separator that
 * follows the prefix.
 */
export const kvKeys: ReadEndpoint<KeysRequest, readonly ByteString[], Filtered<ByteString>> = {
  name: 'KVS.ListKeys',
  kind: 'read',
  readsGlobal: ({ prefix }) => prefix.startsWith(GLOBAL_PREFIX),
  isOfKeys: true,
  rule: listedKeys((key) => key),
  request: keysRequestCodec,
  response: keysCodec,
  confine({ prefix, separator }, rights) {
    if (readsAll(prefix, rights())) return undefined;
    return withIndexOfAllKeys(separator === '' ? kvKeys : withVisibleFolders(rights));
  },
  mayHide: mayHideKeys,
  showsAll: ({ prefix }, may) => readsAll(prefix, may),
  sharing: keysSharing,
  read: (state, request, watch) => listKvKeys(state, request, watch),
};

/** Changes one key or a tree of keys. Answers false if the condition of the change was not met. */
export const kvApply: GlobalWriteEndpoint<KvCommand | LockCommand, boolean> = {
  name: 'KVS.Apply',
  kind: 'write',
  rule: demandAll((request) => [
    request.type === 'kv-delete-tree'
      ? { resource: 'key', name: request.prefix, access: 'write', isPrefix: true }
      : { resource: 'key', name: request.key, access: 'write' },
  ]),
  request: kvCommandCodec,
  response: outcomeCodec,
  global: globalKvRule,
  lockedGlobal: (command) => (command.type === 'kv-acquire' ? lockedWriteOf(command) : []),
  command(command, facts, state) {
    if (command.type !== 'kv-acquire' && command.type !== 'kv-release') {
      return kvCommandCodec.encode(command);
    }
    const refusal =
      command.type === 'kv-acquire' ? refuseUnreadLock(state, command.key) : undefined;
    return refusal ?? kvCommandCodec.encode({ ...command, datacenter: facts?.datacenter ?? '' });
  },
  answer: outcomeOf,
};
