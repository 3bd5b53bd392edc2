import { crc32 } from 'node:zlib';
import { type Clock, option } from '@konsul/runtime/internal';
import { releaseChunks, requireBytes, requireChunks } from '../bytes.js';
import type { RaftConfig } from '../config.js';
import type { SnapshotMetadata } from '../core/entry.js';
import { isRaftError, RaftError, refuseOption } from '../errors.js';
import type { SnapshotStore } from '../storage/raft-storage.js';
import { inTime } from './in-time.js';
import type { Proposals } from './proposals.js';
import { encodeRestorePiece } from './restore-piece.js';
import { backupBytesMax, type StagingOutcome } from './restore-staging.js';

/** Describes a backup. Keep it beside the bytes; `restore` checks them against it. */
export interface BackupMetadata {
  /**
   * The index of the last log entry that the backup includes, in the group that it was taken from.
   */
  readonly index: number;
  readonly term: number;
  readonly sizeBytes: number;
  /** CRC-32 of the bytes. */
  readonly checksum: number;
}

/** An image of the state machine, to be stored outside the group. */
export interface RaftBackup {
  readonly metadata: BackupMetadata;
  /** Keeps a file open until it is read to its end, or until `return` of its iterator is called. */
  readonly data: AsyncIterable<Uint8Array>;
}

const anySize = option.integer(0, backupBytesMax);
const anyChecksum = option.integer(0, 0xffff_ffff);

const PIECE_BYTES_MAX = 256 * 1024;
/**
 * The most pieces of a backup that may wait for commit at a time. Together they fill at most half
 * of `uncommittedBytesMax`.
 */
const PIECES_OPEN_MAX = 8;

/**
 * Opens a snapshot as a backup, and reads it once to compute its checksum. The reader for the
 * caller is opened first, since the snapshot may be pruned while the checksum is computed.
 */
export async function openBackup(
  store: SnapshotStore,
  { id, index, term, sizeBytes }: SnapshotMetadata,
): Promise<RaftBackup> {
  const { data } = await store.open(id);
  try {
    let checksum = 0;
    const checked = await store.open(id);
    for await (const chunk of checked.data) checksum = crc32(chunk, checksum);
    return { metadata: { index, term, sizeBytes, checksum }, data };
  } catch (error) {
    await releaseChunks(data);
    throw error;
  }
}

/**
 * The bytes of a backup, the limits of the log, and the check that the state machine can read them.
 */
export interface BackupSource {
  readonly data: AsyncIterable<Uint8Array>;
  /** Rejects when the state machine could not restore the bytes that have been sent. */
  readonly check: () => Promise<void>;
  readonly settings: Pick<RaftConfig, 'commandBytesMax' | 'uncommittedBytesMax'>;
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
}

/**
 * Replicates a backup through the log, piece by piece. It takes effect only when its `end` piece is
 * committed. That piece is proposed only after all bytes have been read and match the checksum.
 */
export async function sendBackup(
  proposals: Proposals<StagingOutcome>,
  metadata: BackupMetadata,
  options: BackupSource,
): Promise<void> {
  const problem =
    option.group(metadata, 'metadata') ??
    anySize(metadata.sizeBytes, 'metadata.sizeBytes') ??
    anyChecksum(metadata.checksum, 'metadata.checksum');
  if (problem !== undefined) refuseOption(problem);
  requireChunks(options.data, 'the data of a backup');
  const { sizeBytes, checksum } = metadata;
  const chunks = inTime(options.data, options);
  // Read the first chunk before writing to the log: a source may fail at once, as the stream of a
  // missing file does.
  const first = await chunks.next();
  try {
    await propose(proposals, { type: 'begin', sizeBytes, checksum });
    await sendData(proposals, metadata, { ...options, chunks: resumed(first, chunks) });
    await options.check();
  } catch (error) {
    chunks.return(undefined).catch(() => undefined);
    void propose(proposals, { type: 'abort' }).catch(() => undefined);
    throw withoutEffect(error);
  }
  const outcome = await propose(proposals, { type: 'end' });
  if (outcome?.type === 'complete') return;
  throw new RaftError('DROPPED', 'the restore was ended by another one or by a new leader');
}

async function sendData(
  proposals: Proposals<StagingOutcome>,
  { sizeBytes, checksum }: BackupMetadata,
  { chunks, settings }: BackupSource & { readonly chunks: AsyncIterable<Uint8Array> },
): Promise<void> {
  const { commandBytesMax, uncommittedBytesMax } = settings;
  const share = Math.floor(uncommittedBytesMax / (2 * PIECES_OPEN_MAX));
  const pieceBytes = Math.max(1, Math.min(PIECE_BYTES_MAX, commandBytesMax - 1, share));
  let sentBytes = 0;
  let sentChecksum = 0;
  let open: Promise<unknown>[] = [];
  for await (const chunk of chunks) {
    requireBytes(chunk, 'a chunk of a backup');
    sentBytes += chunk.length;
    if (sentBytes > sizeBytes) break;
    sentChecksum = crc32(chunk, sentChecksum);
    for (let at = 0; at < chunk.length; at += pieceBytes) {
      const bytes = chunk.slice(at, at + pieceBytes);
      const sending = propose(proposals, { type: 'data', bytes });
      // `sending` is awaited below, but only after the next chunk, which may take long or never
      // come. Prevent an unhandled rejection in the meantime.
      sending.catch(() => undefined);
      open.push(sending);
      if (open.length < PIECES_OPEN_MAX) continue;
      await Promise.all(open);
      open = [];
    }
  }
  await Promise.all(open);
  if (sentBytes === sizeBytes && sentChecksum === checksum) return;
  throw new RaftError('SNAPSHOT_CORRUPT', 'the bytes of the backup are not those of its metadata');
}

async function* resumed<T>(first: IteratorResult<T>, rest: AsyncGenerator<T>): AsyncGenerator<T> {
  if (first.done === true) return;
  yield first.value;
  yield* rest;
}

function propose(
  proposals: Proposals<StagingOutcome>,
  piece: Parameters<typeof encodeRestorePiece>[0],
): Promise<StagingOutcome | undefined> {
  return proposals.propose(encodeRestorePiece(piece), undefined);
}

/**
 * Turns OUTCOME_UNKNOWN into DROPPED, because the outcome is known: a restore that fails before its
 * `end` piece is proposed can never take effect.
 */
function withoutEffect(error: unknown): unknown {
  if (!isRaftError(error, 'OUTCOME_UNKNOWN')) return error;
  return new RaftError('DROPPED', 'leadership was lost before the restore had come to its end', {
    cause: error,
  });
}

/** The error of a call that must wait for the end of a restore. */
export function restoring(code: 'REFUSED' | 'DROPPED'): RaftError {
  const reason = 'restore-in-progress';
  return new RaftError(code, 'a backup is being restored', { reason });
}
