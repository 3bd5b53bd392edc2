import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import { writeEndpoint } from '../../../kit/write-endpoint.js';
import type { AccessRule } from '../../../request/access-rule.js';
import type { ServerEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  flag,
  listCodec,
  maybe,
  messageCodec,
  nested,
  text,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { demandGlobally } from '../../global/federation/global-rights.js';
import { type ImportBatch, type ImportResult, importResultCodec } from './import/batch.js';
import { batchProblem } from './import/batch-problem.js';
import { importCommand } from './import/command.js';
import { type RestorePlan, restorePlanCodec } from './restore-plan.js';

/**
 * Maximum size of an image (a backup of the state) that can be restored. It is limited because
 * every server holds the image in memory until its last part has arrived.
 */
export const IMAGE_BYTES_MAX: number = 1024 * 1024 * 1024;

/** A part of an image. The first part also names the cluster that the image comes from. */
export interface ImagePiece {
  readonly datacenter: string;
  readonly clusterId: string;
  readonly index: number;
  readonly term: number;
  readonly bytes: Uint8Array;
}

/** Codec of {@link ImagePiece}s, which are sent in as many messages as necessary. */
export const imagePiecesCodec: Codec<readonly ImagePiece[]> = listCodec(
  messageCodec({
    datacenter: text(1),
    clusterId: text(2),
    index: count(3),
    term: count(4),
    bytes: nested(5, ownBytesCodec),
  }),
);

/** A part of an image that is sent to the leader, which joins the parts. */
export interface RestorePiece {
  /** A random id that all parts of one image share. */
  readonly id: string;
  /** The position of this part in the image, in bytes. */
  readonly offset: number;
  /** Size of the whole image. Once this many bytes have arrived, the image replaces the state. */
  readonly sizeBytes: number;
  /** The index at which the image was saved. */
  readonly index: number;
  /** The cluster that has saved the image, if the archive names it. */
  readonly clusterId?: string | undefined;
  readonly bytes: Uint8Array;
  /** Whether to restore even if that stops the global writes of the federation. */
  readonly isForced?: boolean | undefined;
  /**
   * Whether to restore another cluster's backup although the datacenter is linked, and to go on if
   * the present state cannot be saved.
   */
  readonly isRecovery?: boolean | undefined;
  /** Whether to isolate the cluster. See {@link snapshotRestoreIsolated}. */
  readonly isIsolated?: boolean | undefined;
}

/** Codec of {@link RestorePiece}. */
export const restorePieceCodec: Codec<RestorePiece> = messageCodec({
  id: text(1),
  offset: count(2),
  sizeBytes: count(3),
  bytes: nested(4, ownBytesCodec),
  index: count(5),
  isForced: maybe(flag(6)),
  isIsolated: maybe(flag(7)),
  clusterId: maybe(text(8)),
  isRecovery: maybe(flag(9)),
});

/** The answer to the last part of an image: the place of the state from before the restore. */
export interface RestoreResult {
  /** The node name of the leader. Empty if it has no data directory, and for earlier parts. */
  readonly server: string;
  /** The path on that server. Empty if the state was not saved. */
  readonly file: string;
}

/**
 * The state contains all tokens, including those that are valid in all datacenters. So saving or
 * restoring it needs the right to manage access control everywhere.
 */
const manager = demandGlobally(() => [{ resource: 'acl', name: '', access: 'write' }]);

/** An image cannot be filtered, so a region refuses it to callers outside. */
const everything: AccessRule<unknown, never> = {
  ...manager,
  authorise: (request, state, may) =>
    manager.authorise(request, state, may) ?? may.withheld?.refusalOfAll,
};

/**
 * Saves an image of the replicated state. With `?stale`, a server that is not the leader may
 * answer, too.
 */
export const snapshotSave: ServerEndpoint<NoRequest, readonly ImagePiece[]> = {
  name: 'Snapshot.Save',
  kind: 'server',
  rule: everything,
  request: noRequestCodec,
  response: imagePiecesCodec,
  isLeaderOnly: true,
  standsIn: 'stale',
  isRepeatable: true,
};

/** Checks whether the caller may restore an image, before the caller sends it. */
export const snapshotCheck: ServerEndpoint<NoRequest, NoRequest> = {
  name: 'Snapshot.Check',
  kind: 'server',
  rule: everything,
  request: noRequestCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** Receives a part of an image. The last part replaces the replicated state. */
export const snapshotRestore: ServerEndpoint<RestorePiece, RestoreResult> = {
  name: 'Snapshot.Restore',
  kind: 'server',
  rule: everything,
  request: restorePieceCodec,
  response: messageCodec({ server: text(1), file: text(2) }),
  isLeaderOnly: true,
  isRepeatable: false,
};

/** Like {@link snapshotRestore}, and isolates the cluster. */
export const snapshotRestoreIsolated: ServerEndpoint<RestorePiece, RestoreResult> = {
  ...snapshotRestore,
  name: 'Snapshot.RestoreIsolated',
};

/** Like {@link snapshotRestore}, but changes nothing. The answer to the last part has the plan. */
export const snapshotPlan: ServerEndpoint<RestorePiece, readonly RestorePlan[]> = {
  name: 'Snapshot.Plan',
  kind: 'server',
  rule: everything,
  request: restorePieceCodec,
  response: listCodec(restorePlanCodec),
  isLeaderOnly: true,
  isRepeatable: false,
};

const importBatch = writeEndpoint<ImportBatch, ImportResult>(importCommand, {
  name: 'Snapshot.Import',
  rule: everything,
  response: importResultCodec,
});

/** Merges rows from a snapshot of Consul into the state. */
export const snapshotImport: WriteEndpoint<ImportBatch, ImportResult> = {
  ...importBatch,
  mayWriteGlobal: true,
  command(sent, facts, state) {
    const batch = { ...sent, datacenter: facts?.datacenter ?? '' };
    return (state && batchProblem(batch, state)) ?? importBatch.command(batch);
  },
};
