import { PrefixSums, type Tree } from '@konsul/runtime/tree/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { demandAll } from '../../../../kit/access-rules.js';
import { type AclDemand, denial, REGION_REFUSAL } from '../../../../request/access-rule.js';
import type { CallRule } from '../../../../request/call-rule.js';
import type { ReadEndpoint } from '../../../../request/endpoint.js';
import type { ByteString } from '../../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../../store/filtered.js';
import { backupIndexOf } from '../../../../store/index-offset.js';
import { type State, treeOf } from '../../../../store/state.js';
import { outsideName, residencyOf } from '../../../residency.js';
import { bytesOfRow } from '../../kv/row-bytes.js';
import { type KvPair, kvTable, tombstoneTable } from '../../kv/table.js';
import {
  type ChangesItem,
  type ChangesRequest,
  changesCodec,
  changesRequestCodec,
} from '../changes.js';
import { quoted } from '../definition.js';
import { copyAround } from '../ownership.js';
import { Checksums, hashOfKey } from './checksum.js';

/** Hashing this many bytes takes about as long as skipping an item of a list. */
const HASHED_BYTES_PER_ITEM = 2048;
const WRITE = { isDeleted: false, isTree: false };
const DELETION = {
  isDeleted: true,
  isCopiedFolder: false,
  isFromBackup: false,
  value: new Uint8Array(0),
  flags: 0n,
};

// They remember by the pages of a tree, so all servers of a process can share them.
const checksums = new Checksums((pair) => hashOfKey(pair.key, pair));
const sizes = new PrefixSums<KvPair>();

type Skipped = typeof filteredOut;

function wholePrefix(name: ByteString): AclDemand {
  return { resource: 'key', name, access: 'read', isPrefix: true };
}

/**
 * The keys below a prefix that have changed since an index. The caller must be allowed to read all of
 * them, since it would take a hidden key for a deleted one. The source keeps nothing for a caller.
 */
export const kvChanges: ReadEndpoint<
  ChangesRequest,
  readonly ChangesItem[],
  Filtered<ChangesItem>
> = {
  name: 'KVS.Changes',
  kind: 'read',
  rule: demandAll(({ prefix }, _state, may) => [
    wholePrefix(prefix),
    ...(may.isListingGuarded ? [{ resource: 'key', name: prefix, access: 'list' } as const] : []),
  ]),
  request: changesRequestCodec,
  response: changesCodec,
  read(state, request, watch) {
    const { prefix, since, keyCount } = request;
    const pairs = treeOf(state, kvTable);
    watch.addPrefix(pairs.name, prefix);
    // Without a newer key, only the count shows a deletion, since its tombstone may have expired.
    const isSame = pairs.newestIndex(prefix) <= since && pairs.count(prefix) === keyCount;
    return { index: isSame && since > 0 ? since : since + 1, value: itemsOf(state, request) };
  },
};

function* itemsOf(state: State, request: ChangesRequest): Generator<ChangesItem | Skipped> {
  const { prefix, since, bytesMax } = request;
  const pairs = treeOf(state, kvTable);
  const bytes = yield* asSkippedItems(sizes.of(pairs, prefix, bytesOfRow));
  const checksum = bytes > bytesMax ? 0 : yield* asSkippedItems(checksums.of(pairs, prefix));
  const [keyCount, backupIndex] = [pairs.count(prefix), backupIndexOf(state)];
  yield { summary: { clusterId: '', index: 0, keyCount, bytes, checksum, backupIndex } };
  if (bytes > bytesMax) return;
  for (const pair of pairs.changedSince(prefix, since)) {
    const { key, value, flags } = pair;
    const isCopiedFolder = key.endsWith('/') && copyAround(state, key) !== undefined;
    const name = key.slice(prefix.length);
    const isFromBackup = mayBeFromBackup(state, pair, backupIndex);
    yield { change: { name, value, flags, isCopiedFolder, isFromBackup, ...WRITE } };
  }
  if (since === 0) return;
  for (const { key } of treeOf(state, tombstoneTable).changedSince(prefix, since)) {
    const isTree = yield* hasOnlyNewKeys(pairs, key, since);
    const name = key.slice(prefix.length);
    yield { change: { name, isTree, ...DELETION } };
  }
}

/**
 * The sessions of a backup end soon after its restore, which raises the indexes of their keys and keeps
 * the values. So the index of a released key proves no write, except in a copy, which has no locks.
 */
function mayBeFromBackup(state: State, pair: KvPair, backupIndex: number): boolean {
  const { key, createIndex, modifyIndex, lockIndex, session } = pair;
  if (modifyIndex <= backupIndex) return true;
  const isReleased = lockIndex > 0 && session === '';
  return isReleased && createIndex <= backupIndex && copyAround(state, key) === undefined;
}

/**
 * A tombstone does not say whether it stands for a key or a prefix. If an older key begins with it, it
 * is a key. Otherwise the answer has all keys that do, and either meaning gives the same result.
 */
function* hasOnlyNewKeys(
  pairs: Tree<KvPair>,
  prefix: ByteString,
  since: number,
): Generator<Skipped, boolean> {
  for (const { value } of pairs.entries(prefix)) {
    if (value.modifyIndex <= since) return false;
    yield filteredOut;
  }
  return true;
}

/** Does work inside a list, which is read a few items in each turn of the event loop. */
function* asSkippedItems<Result>(
  steps: Generator<number | undefined, Result>,
): Generator<Skipped, Result> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    for (let bytes = step.value ?? 0; bytes >= 0; bytes -= HASHED_BYTES_PER_ITEM) yield filteredOut;
  }
}

/** Adds the facts to {@link kvChanges} that the state lacks, and keeps the keys of regions out of it. */
export function sourceRule({ context, holder, clusterId }: ServerParts): CallRule {
  const { datacenter } = context.config;
  const withPosition = (endpoint: typeof kvChanges): typeof kvChanges => ({
    ...endpoint,
    read(state, request, watch) {
      const { index, value } = endpoint.read(state, request, watch);
      const position = { clusterId: clusterId() ?? '', index: holder.appliedIndex };
      // After a restore or a rebuild, the caller's index belongs to another history.
      const isOtherHistory = request.since < holder.restoredIndex || request.since > position.index;
      return {
        index: isOtherHistory ? request.since + 1 : index,
        value: filterMap(value, (item) =>
          item.summary ? { summary: { ...item.summary, ...position } } : item,
        ),
      };
    },
  });
  return {
    restrict({ endpoint, request }, may) {
      if (endpoint.name !== kvChanges.name) return may;
      // A region knows its keys by their names, so a copy under another name would leave it.
      const { prefix } = request as ChangesRequest;
      const outside = residencyOf(holder.state, datacenter)?.restrict(
        () => true,
        [outsideName('')],
      );
      if (outside?.(wholePrefix(prefix)) !== false) return may;
      throw denial(
        `${REGION_REFUSAL}: ${quoted(prefix)} has keys of a region, which no mirror copies`,
      );
    },
    wrapRead: (endpoint) =>
      endpoint.name === kvChanges.name
        ? (withPosition(endpoint as typeof kvChanges) as typeof endpoint)
        : endpoint,
  };
}
