import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import {
  byteString,
  bytes,
  count,
  mappedCodec,
  messageCodec,
  wide,
} from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { currentRole } from '../../global/federation/table.js';
import { GLOBAL_PREFIX } from './global-keys.js';
import { pairGrowth } from './growth.js';
import {
  casKv,
  deleteKv,
  deleteKvCas,
  deleteKvTree,
  type KvWrite,
  reapTombstones,
  setKv,
} from './pairs.js';
import { refuseReadOnly } from './write-guard.js';

/**
 * The fields of the five KV commands in the log. All five are stored as one type of message, whose
 * first field says which command it is.
 */
export interface KvBody extends KvWrite {
  readonly expectedIndex: number;
}

/** The number of each command in that first field. */
export const kvOperation: {
  readonly set: number;
  readonly cas: number;
  readonly delete: number;
  readonly deleteCas: number;
  readonly deleteTree: number;
} = { set: 1, cas: 2, delete: 3, deleteCas: 4, deleteTree: 5 };

const bodyCodec = messageCodec<KvBody & { readonly operation: number }>({
  operation: count(1),
  key: byteString(2),
  value: bytes(3),
  flags: wide(4, 5),
  expectedIndex: count(6),
});
const noBytes = new Uint8Array(0);

/**
 * Makes the codec for one KV command. All KV commands share the fields of `KvBody`, and each uses
 * only some of them.
 */
export function kvBodyCodec<Input>(
  operation: number,
  inputs: { bodyOf(input: Input): Partial<KvBody>; inputOf(body: KvBody): Input },
): Codec<Input> {
  return mappedCodec(bodyCodec, {
    toInner(input: Input) {
      const { key = '', value = noBytes, flags = 0n, expectedIndex = 0 } = inputs.bodyOf(input);
      return { operation, key, value, flags, expectedIndex };
    },
    toOuter: inputs.inputOf,
  });
}

const NUMBER = 10;

function isMember(transaction: StateTransaction): boolean {
  return currentRole(transaction).record !== undefined;
}

/**
 * Refuses a change to a global key in the datacenter's own log if the datacenter is federated. Such
 * a change only gets here if the datacenter joined the federation after the command was sent.
 */
function refuseGlobal(transaction: StateTransaction, key: ByteString): CommandFailure | undefined {
  if (!key.startsWith(GLOBAL_PREFIX) || !isMember(transaction)) return undefined;
  return commandFailure('INVALID', 'global keys are written by the primary datacenter; try again');
}

function refuseWrite(
  transaction: StateTransaction,
  key: ByteString,
  isTree: boolean = false,
): CommandFailure | undefined {
  return refuseGlobal(transaction, key) ?? refuseReadOnly(transaction, key, isTree);
}

/** A key, and the index of the last change that the client knows. */
interface ExpectedKey {
  readonly key: ByteString;
  readonly expectedIndex: number;
}

/** Writes a pair. */
export const setKvCommand: Command<'kv-set', KvWrite> = defineCommand({
  type: 'kv-set',
  number: NUMBER,
  operation: kvOperation.set,
  growth: pairGrowth,
  format: () => 1,
  body: kvBodyCodec<KvWrite>(kvOperation.set, {
    bodyOf: (write) => write,
    inputOf: ({ key, value, flags }) => ({ key, value, flags }),
  }),
  reduce: (transaction, write) => refuseWrite(transaction, write.key) ?? setKv(transaction, write),
});

/**
 * Writes a pair only if the key was last changed at `expectedIndex`. An `expectedIndex` of 0 means
 * that the key must not exist.
 */
export const casKvCommand: Command<'kv-cas', KvWrite & ExpectedKey, boolean> = defineCommand({
  type: 'kv-cas',
  number: NUMBER,
  operation: kvOperation.cas,
  growth: pairGrowth,
  format: () => 1,
  body: kvBodyCodec<KvWrite & ExpectedKey>(kvOperation.cas, {
    bodyOf: (write) => write,
    inputOf: (body) => body,
  }),
  reduce: (transaction, write) =>
    refuseWrite(transaction, write.key) ?? casKv(transaction, write, write.expectedIndex),
});

/** Deletes a key. */
export const deleteKvCommand: Command<'kv-delete', { readonly key: ByteString }> = defineCommand({
  type: 'kv-delete',
  number: NUMBER,
  operation: kvOperation.delete,
  growth: 'none',
  format: () => 1,
  body: kvBodyCodec<{ readonly key: ByteString }>(kvOperation.delete, {
    bodyOf: ({ key }) => ({ key }),
    inputOf: ({ key }) => ({ key }),
  }),
  reduce: (transaction, { key }) => refuseWrite(transaction, key) ?? deleteKv(transaction, key),
});

/**
 * Deletes a key only if it was last changed at `expectedIndex`. Answers whether the key is gone:
 * true also if it did not exist.
 */
export const deleteKvCasCommand: Command<'kv-delete-cas', ExpectedKey, boolean> = defineCommand({
  type: 'kv-delete-cas',
  number: NUMBER,
  operation: kvOperation.deleteCas,
  growth: 'none',
  format: () => 1,
  body: kvBodyCodec<ExpectedKey>(kvOperation.deleteCas, {
    bodyOf: ({ key, expectedIndex }) => ({ key, expectedIndex }),
    inputOf: ({ key, expectedIndex }) => ({ key, expectedIndex }),
  }),
  reduce: (transaction, { key, expectedIndex }) =>
    refuseWrite(transaction, key) ?? deleteKvCas(transaction, key, expectedIndex),
});

/** Deletes every key with a prefix. In a federation, global keys are left untouched. */
export const deleteKvTreeCommand: Command<'kv-delete-tree', { readonly prefix: ByteString }> =
  defineCommand({
    type: 'kv-delete-tree',
    number: NUMBER,
    operation: kvOperation.deleteTree,
    growth: 'none',
    format: () => 1,
    body: kvBodyCodec<{ readonly prefix: ByteString }>(kvOperation.deleteTree, {
      bodyOf: ({ prefix }) => ({ key: prefix }),
      inputOf: ({ key }) => ({ prefix: key }),
    }),
    reduce(transaction, { prefix }) {
      const refusal = refuseWrite(transaction, prefix, true);
      if (refusal !== undefined) return refusal;
      // If the prefix is so short that it includes global keys, spare those: they belong to the
      // federation.
      const isAbove = GLOBAL_PREFIX.startsWith(prefix) && isMember(transaction);
      return deleteKvTree(transaction, prefix, isAbove ? GLOBAL_PREFIX : undefined);
    },
  });

/** Deletes tombstones that are old enough. */
export const reapTombstonesCommand: Command<'reap-tombstones', { readonly upToIndex: number }> =
  defineCommand({
    type: 'reap-tombstones',
    number: 15,
    growth: 'none',
    format: () => 1,
    body: messageCodec({ upToIndex: count(1) }),
    reduce: (transaction, { upToIndex }) => reapTombstones(transaction, upToIndex),
  });

/** A command of a client that changes the KV store. */
export type KvCommand = Tagged<
  | typeof setKvCommand
  | typeof casKvCommand
  | typeof deleteKvCommand
  | typeof deleteKvCasCommand
  | typeof deleteKvTreeCommand
>;

/** {@link reapTombstonesCommand} with its name, as the leader proposes it. */
export type ReapCommand = Tagged<typeof reapTombstonesCommand>;
