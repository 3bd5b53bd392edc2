import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import {
  byteString,
  bytes,
  count,
  flag,
  many,
  messageCodec,
  nested,
  text,
  wide,
} from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { deleteKv, deleteKvTree, setKv } from '../kv/pairs.js';
import { adoptedProgress } from './adoption.js';
import { awaitsAcceptance } from './definition.js';
import { copyBlocker } from './ownership.js';
import {
  ADOPTION_FORMAT,
  adoptingTable,
  type Content,
  type Copy,
  copyCodec,
  copyTable,
  definitionFields,
  MIRROR_FORMAT,
  type MirrorDefinition,
  mirrorTable,
} from './table.js';

export function mirrorMissing(id: string): CommandFailure {
  return commandFailure('MISSING', `there is no mirror ${JSON.stringify(id)}`);
}

function copyMissing({ id, datacenter }: CopyRequest): CommandFailure {
  return commandFailure('MISSING', `mirror ${id} has no copy of ${JSON.stringify(datacenter)}`);
}

export const definitionCodec: Codec<MirrorDefinition> = messageCodec(definitionFields);

export function refuseTwin(
  state: State,
  { from, to }: MirrorDefinition,
): CommandFailure | undefined {
  for (const { value: other } of treeOf(state, mirrorTable).entries()) {
    if (other.from !== from || other.to !== to) continue;
    return commandFailure(
      'CONFLICT',
      `a mirror with this source and destination exists: ${other.id}`,
    );
  }
  return undefined;
}

export const createMirror: Command<'mirror-create', MirrorDefinition> = defineCommand({
  type: 'mirror-create',
  number: 150,
  format: () => MIRROR_FORMAT,
  body: definitionCodec,
  reduce: addMirror,
});

/** Like {@link createMirror}, for a mirror whose copies may begin in folders that have keys. */
export const createAdoptingMirror: Command<'mirror-adopt', MirrorDefinition> = defineCommand({
  type: 'mirror-adopt',
  number: 156,
  format: () => ADOPTION_FORMAT,
  body: definitionCodec,
  reduce(transaction, definition) {
    const failure = addMirror(transaction, definition);
    if (failure === undefined) transaction.table(adoptingTable).put({ id: definition.id });
    return failure;
  },
});

function addMirror(
  transaction: StateTransaction,
  definition: MirrorDefinition,
): CommandFailure | undefined {
  const twin = refuseTwin(transaction.base, definition);
  if (twin !== undefined) return twin;
  const { index } = transaction;
  transaction.table(mirrorTable).put({ ...definition, createIndex: index, modifyIndex: index });
  return undefined;
}

/** Replaces the token and the quota of a mirror. Nothing else can change. */
export const updateMirror: Command<'mirror-update', MirrorDefinition> = defineCommand({
  type: 'mirror-update',
  number: 151,
  growth: 'reserve',
  format: () => MIRROR_FORMAT,
  body: definitionCodec,
  reduce(transaction, { id, token, bytesMax }) {
    const mirrors = transaction.table(mirrorTable);
    const mirror = mirrors.get(tableKey(id));
    if (mirror === undefined) return mirrorMissing(id);
    mirrors.put({ ...mirror, token, bytesMax, modifyIndex: transaction.index });
    return undefined;
  },
});

/** Names the copy that a mirror has of one source. */
export interface CopyRequest {
  readonly id: string;
  readonly datacenter: string;
}

export interface DeleteRequest extends CopyRequest {
  readonly isDeletingKeys: boolean;
}

export const copyRequestCodec: Codec<CopyRequest> = messageCodec({
  id: text(1),
  datacenter: text(2),
});

export const deleteRequestCodec: Codec<DeleteRequest> = messageCodec({
  id: text(1),
  datacenter: text(2),
  isDeletingKeys: flag(3),
});

/** Deletes one copy, or without a datacenter the mirror and all its copies. */
export const deleteMirror: Command<'mirror-delete', DeleteRequest> = defineCommand({
  type: 'mirror-delete',
  number: 152,
  growth: 'none',
  format: () => MIRROR_FORMAT,
  body: deleteRequestCodec,
  reduce(transaction, request) {
    const { id, datacenter, isDeletingKeys } = request;
    const copies = transaction.table(copyTable);
    const isWhole = datacenter === '';
    const ended = copies.entriesBy('mirror', isWhole ? tableKey(id) : tableKey(id, datacenter));
    if (isWhole && !transaction.table(mirrorTable).delete(tableKey(id))) return mirrorMissing(id);
    if (!isWhole && ended.length === 0) return copyMissing(request);
    if (isWhole) transaction.table(adoptingTable).delete(tableKey(id));
    for (const { key, folder } of ended.map(({ value }) => value)) {
      copies.delete(key);
      if (isDeletingKeys) deleteKvTree(transaction, key);
      else if (folder === undefined) deleteKv(transaction, key);
      else setKv(transaction, { key, ...folder });
    }
    return undefined;
  },
});

/** Lets a copy follow the cluster that it has stopped at, whatever that does to its keys. */
export const acceptSource: Command<'mirror-accept', CopyRequest> = defineCommand({
  type: 'mirror-accept',
  number: 153,
  growth: 'none',
  format: () => MIRROR_FORMAT,
  body: copyRequestCodec,
  reduce(transaction, request) {
    const copies = transaction.table(copyTable);
    const copy = copies.find('mirror', tableKey(request.id, request.datacenter));
    if (copy === undefined) return copyMissing(request);
    if (!awaitsAcceptance(copy.state)) {
      const problem = `the copy of "${copy.datacenter}" is ${copy.state}; only a replaced source can be accepted`;
      return commandFailure('CONFLICT', problem);
    }
    const source = copy.successor ?? copy.source;
    copies.put({ ...copy, source, successor: undefined, since: 0, revision: transaction.index });
    return undefined;
  },
});

/** A write or a deletion of a key, which is named without its folder. */
export interface KeyChange extends Content {
  readonly name: ByteString;
  readonly isDeleted: boolean;
}

export interface CopyCommit {
  /** Its `revision` is the one that the stored copy must have; 0 begins a copy. */
  readonly copy: Copy;
  /** Whether the stored `folder` stays, so that `copy` need not repeat it. */
  readonly keepsFolder: boolean;
  /** The value of the status key. */
  readonly status: Uint8Array;
  readonly changes: readonly KeyChange[];
}

const keyChangeCodec = messageCodec<KeyChange>({
  name: byteString(1),
  value: bytes(2),
  flags: wide(3, 4),
  isDeleted: flag(5),
});

/** Changes the keys of a copy together with its progress. Returns its new revision. */
export const commitCopy: Command<'mirror-commit', CopyCommit, number> = defineCommand({
  type: 'mirror-commit',
  number: 154,
  growth: ({ copy, changes }) =>
    copy.revision > 0 && changes.every(({ isDeleted }) => isDeleted) ? 'reserve' : 'data',
  format: () => MIRROR_FORMAT,
  body: messageCodec<CopyCommit>({
    copy: nested(1, copyCodec),
    status: bytes(2),
    changes: many(3, keyChangeCodec),
    keepsFolder: flag(4),
  }),
  reduce(transaction, { copy, keepsFolder, status, changes }) {
    const problem = commitProblem(transaction, copy);
    if (problem !== undefined) return commandFailure('CONFLICT', problem);
    const copies = transaction.table(copyTable);
    const folder = keepsFolder ? copies.get(copy.key)?.folder : copy.folder;
    const adopted = copy.revision === 0 ? adoptedProgress(transaction.base, copy.key) : undefined;
    copies.put({ ...copy, folder, ...adopted, revision: transaction.index });
    setKv(transaction, { key: copy.key, value: status, flags: 0n });
    transaction.later(changing(transaction, copy.key, changes));
    return transaction.index;
  },
});

function commitProblem(transaction: StateTransaction, copy: Copy): string | undefined {
  const { key, id, mirrorId, revision } = copy;
  if (transaction.table(mirrorTable).get(tableKey(mirrorId)) === undefined) {
    return mirrorMissing(mirrorId).message;
  }
  if (revision === 0) return copyBlocker(transaction.base, mirrorId, key);
  const stored = transaction.table(copyTable).get(key);
  return stored?.id === id && stored.revision === revision ? undefined : 'the copy has changed';
}

function* changing(
  transaction: StateTransaction,
  folder: ByteString,
  changes: readonly KeyChange[],
): Generator<undefined> {
  for (const { name, value, flags, isDeleted } of changes) {
    if (isDeleted) deleteKv(transaction, folder + name);
    else setKv(transaction, { key: folder + name, value, flags });
    yield;
  }
}

/** An answer of a source that has changed nothing. */
export type Confirmation = Pick<Copy, 'key' | 'revision' | 'since' | 'confirmedAtWallMs'>;

const confirmationCodec = messageCodec<Confirmation>({
  key: byteString(1),
  revision: count(2),
  since: count(3),
  confirmedAtWallMs: count(4),
});

/** Records the age of idle copies for the next leader. It changes no key, and no revision. */
export const confirmCopies: Command<
  'mirror-confirm',
  { readonly confirmations: readonly Confirmation[] }
> = defineCommand({
  type: 'mirror-confirm',
  number: 155,
  growth: 'none',
  format: () => MIRROR_FORMAT,
  body: messageCodec({ confirmations: many(1, confirmationCodec) }),
  reduce(transaction, { confirmations }) {
    const copies = transaction.table(copyTable);
    for (const { key, revision, since, confirmedAtWallMs } of confirmations) {
      const copy = copies.get(key);
      if (copy?.revision !== revision || copy.source === undefined) continue;
      copies.put({ ...copy, since, confirmedAtWallMs, source: { ...copy.source, index: since } });
    }
    return undefined;
  },
});
