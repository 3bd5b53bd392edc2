import { crc32 } from 'node:zlib';
import { isRaftError, type Raft } from '@konsul/raft';
import type { FederationRecord } from '@konsul/replicator/core';
import {
  type Cancel,
  type Clock,
  type Logger,
  paceOf,
  type TurnQueue,
} from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { backupIndexOf, indexOffset, setIndexOffset } from '../../../../store/index-offset.js';
import { noteFormat, writtenFormat } from '../../../../store/log-format.js';
import { encodeSnapshot } from '../../../../store/snapshot.js';
import { SnapshotReader } from '../../../../store/snapshot-reader.js';
import type { State } from '../../../../store/state.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import type { StateSchema } from '../../../../store/state-schema.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { markRestoredCopies } from '../../../data/mirrors/restored-copies.js';
import { globalKindsOf } from '../../../global/federation/kinds.js';
import { reduceFederation } from '../../../global/federation/reduce.js';
import { roleOf } from '../../../global/federation/table.js';
import { isIsolated, setIsolated } from '../../../links/isolation/table.js';
import { keepMachines } from '../../machines/keep-machines.js';
import {
  IMAGE_BYTES_MAX,
  type ImagePiece,
  type RestorePiece,
  type RestoreResult,
} from '../endpoints.js';
import {
  dropForeignRuns,
  formerMembers,
  isReturning,
  keepAreas,
  keepRegions,
  moveNodes,
  standAlone,
} from './adapt-backup.js';
import type { BeforeRestore } from './before-restore.js';

/** If no further part of an image arrives within this time, the restore is cancelled. */
const PIECE_TIMEOUT_MS = 60_000;
const CHUNK_BYTES = 65_536;
/** The highest index that a restore keeps. It leaves 2^52 exact integers for later changes. */
const INDEX_MAX = 2 ** 52;
const NOTHING_SAVED: RestoreResult = { server: '', file: '' };

export interface StateImagesOptions {
  readonly datacenter: string;
  readonly clusterId: () => string | undefined;
  /**
   * Returns why data in this log format must not be written yet, or undefined if it may be written.
   */
  readonly formatBlocker: (format: number) => string | undefined;
  readonly heaps?: ServerParts['heaps'];
  readonly schema: StateSchema;
  readonly raft: Raft<CommandResult>;
  readonly holder: StateHolder;
  readonly turns: TurnQueue;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns 64 random bits as 16 hexadecimal digits. */
  readonly drawId: () => string;
  /** The datacenters that may miss this one as a member, if it has never had another. */
  readonly possibleMembers: () => readonly string[];
  /** Gives these datacenters the time to become one of `possibleMembers`. */
  readonly awaitMember: (members: readonly string[]) => Promise<void>;
  /** Returns why this adapted backup must not replace the state, if there is a reason. */
  readonly refusal?: (restored: State, last: RestorePiece) => string | undefined;
  /** Undefined on a server without a data directory. */
  readonly beforeRestore?: Pick<BeforeRestore, 'save'> | undefined;
}

interface AdaptedImage {
  readonly chunks: readonly Uint8Array[];
  readonly sizeBytes: number;
  readonly checksum: number;
  /** The fields for the log, if the indexes of the backup were too high. */
  readonly lowered: Readonly<Record<string, unknown>> | undefined;
}

/** The result of a restore that was only rehearsed. */
export interface Rehearsal {
  /** The state that would replace the present one. */
  readonly state: State;
  /** The backup's federation, which the adapted state may have lost. */
  readonly savedFederation: FederationRecord | undefined;
}

interface Incoming {
  readonly id: string;
  readonly pieces: Uint8Array[];
  bytes: number;
}

/**
 * Makes images of a server's replicated state. On the leader, it also replaces the state by
 * restored images.
 */
export class StateImages {
  readonly #options: StateImagesOptions;
  /**
   * The image that is being received. Only one at a time: the first part of another image replaces
   * it.
   */
  #incoming: Incoming | undefined;
  /** The image whose first part came last. */
  #newestId: string | undefined;
  #cancelTimeout: Cancel = () => undefined;

  constructor(options: StateImagesOptions) {
    this.#options = options;
  }

  /** Returns the current state in parts. It is encoded while the caller reads it. */
  *save(): Generator<ImagePiece> {
    const { datacenter, clusterId, raft, holder } = this.#options;
    const origin = {
      datacenter,
      clusterId: clusterId() ?? '',
      index: holder.appliedIndex,
      term: raft.status().term,
    };
    for (const bytes of encodeSnapshot(this.#options.schema, holder.state))
      yield { ...origin, bytes };
  }

  /** Receives a part of an image. The last part replaces the state of every server. */
  async take(piece: RestorePiece): Promise<RestoreResult> {
    const pieces = this.#receive(piece);
    return pieces === undefined ? NOTHING_SAVED : await this.#restore(pieces, piece);
  }

  /** Like {@link take}, but the last part only returns the state that would replace the present one. */
  async rehearse(piece: RestorePiece): Promise<Rehearsal | undefined> {
    const pieces = this.#receive(piece);
    return pieces && (await this.#adapt(pieces, piece));
  }

  /** @returns all parts of the image, once the last one has arrived. */
  #receive({ id, offset, sizeBytes, bytes }: RestorePiece): Uint8Array[] | undefined {
    const { clock } = this.#options;
    if (sizeBytes > IMAGE_BYTES_MAX)
      throw new RequestError('TOO_LARGE', 'the snapshot is too large');
    if (offset === 0) this.#options.heaps?.checkRestore(sizeBytes);
    if (offset === 0) {
      this.#incoming = { id, pieces: [], bytes: 0 };
      this.#newestId = id;
    }
    const incoming = this.#incoming;
    if (incoming?.id !== id || incoming.bytes !== offset) {
      throw new RequestError(
        'INVALID',
        'another restore interrupted the upload, or a part of it is missing; try again',
      );
    }
    incoming.pieces.push(bytes);
    incoming.bytes += bytes.length;
    this.#cancelTimeout();
    if (incoming.bytes < sizeBytes) {
      this.#cancelTimeout = clock.schedule(clock.nowMs() + PIECE_TIMEOUT_MS, () => {
        this.#incoming = undefined;
      });
      return undefined;
    }
    this.#incoming = undefined;
    return incoming.pieces;
  }

  async #restore(pieces: Uint8Array[], last: RestorePiece): Promise<RestoreResult> {
    const image = await this.#encode(pieces, last);
    const pending = { isRecovery: last.isRecovery === true, sizeBytes: image.sizeBytes };
    const saved = await this.#options.beforeRestore?.save(this.save(), pending);
    try {
      await this.#install(image, last);
    } catch (error) {
      const mayBeApplied = error instanceof RequestError && error.code === 'UNKNOWN_OUTCOME';
      await (mayBeApplied ? saved?.keep() : saved?.discard());
      throw error;
    }
    await saved?.keep();
    return saved?.result ?? NOTHING_SAVED;
  }

  async #install({ chunks, lowered, ...sums }: AdaptedImage, last: RestorePiece): Promise<void> {
    const { raft, holder, logger } = this.#options;
    // A restore that has waited for a member would undo a later one, and the isolation of that.
    if (last.id !== this.#newestId)
      throw new RequestError('INVALID', 'the snapshot was not restored: another restore has begun');
    const metadata = { index: holder.appliedIndex, term: raft.status().term, ...sums };
    try {
      await raft.restore(metadata, inOrder(chunks));
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const wasOpen = isRaftError(error, 'STOPPED') && error.reason !== 'not-running';
      if (wasOpen || isRaftError(error, 'OUTCOME_UNKNOWN')) {
        const text = `the snapshot may have been applied: ${reason}; check the data, or run the restore again`;
        throw new RequestError('UNKNOWN_OUTCOME', text, { cause: error });
      }
      throw new RequestError('INTERNAL', `the snapshot was not restored: ${reason}`, {
        cause: error,
      });
    }
    if (lowered !== undefined) logger.warn('the restore has lowered indexes', lowered);
  }

  /** Apart from `#restore`, so that this copy of the state is freed before Raft reads the next. */
  async #encode(pieces: Uint8Array[], last: RestorePiece): Promise<AdaptedImage> {
    const { state, lowered } = await this.#adapt(pieces, last);
    const refusal = this.#options.refusal?.(state, last);
    if (refusal !== undefined)
      throw new RequestError('INVALID', `the snapshot was not restored: ${refusal}`);
    const chunks: Uint8Array[] = [];
    let sizeBytes = 0;
    let checksum = 0;
    for (const chunk of encodeSnapshot(this.#options.schema, state)) {
      chunks.push(chunk);
      sizeBytes += chunk.length;
      checksum = crc32(chunk, checksum);
      await this.#options.turns.next();
    }
    return { chunks, sizeBytes, checksum, lowered };
  }

  async #adapt(
    pieces: Uint8Array[],
    last: RestorePiece,
  ): Promise<Pick<AdaptedImage, 'lowered'> & Rehearsal> {
    const { datacenter, holder, formatBlocker, awaitMember, clusterId } = this.#options;
    const restored = await this.#read(pieces);
    pieces.length = 0;
    const highestIndex = Math.max(restored.highestIndex, last.index);
    const index = Math.min(highestIndex, INDEX_MAX);
    // Isolation belongs to the cluster: no later restore ends it, and no backup carries it elsewhere.
    const isolates = last.isIsolated === true || isIsolated(holder.state);
    const members = formerMembers({ backup: restored.state, running: holder.state }, datacenter);
    if (!isolates && members.length > 0) await awaitMember(members);
    // Servers with fixed node ids keep the id of their cluster, but not their log.
    const isOtherLog =
      index > holder.appliedIndex || (!!last.clusterId && last.clusterId !== clusterId());
    const backupIndex = isOtherLog ? index : backupIndexOf(restored.state);
    const moved = await this.#moved(restored.state, index);
    const state = this.#continued(moved, { highestIndex: index, backupIndex }, isolates);
    const blocker = formatBlocker(writtenFormat(state));
    if (blocker !== undefined)
      throw new RequestError('INVALID', blocker, { reason: 'UPGRADE_REQUIRED' });
    const lowered = highestIndex > INDEX_MAX ? { from: highestIndex, to: INDEX_MAX } : undefined;
    return { state, lowered, savedFederation: roleOf(restored.state).record };
  }

  async #read(
    pieces: readonly Uint8Array[],
  ): Promise<{ readonly state: State; readonly highestIndex: number }> {
    const { turns, heaps } = this.#options;
    const imageBytes = pieces.reduce((sum, { length }) => sum + length, 0);
    const checkRoom = await heaps?.measureRestore(imageBytes);
    const reader = new SnapshotReader(this.#options.schema, { indexMax: INDEX_MAX });
    for (const piece of pieces) {
      for (let at = 0; at < piece.length; at += CHUNK_BYTES) {
        const failure = reader.push(piece.subarray(at, at + CHUNK_BYTES));
        if (failure !== undefined) throw new RequestError('INVALID', failure.message);
        await checkRoom?.();
        await turns.next();
      }
    }
    const pace = paceOf(this.#options.clock);
    const steps = reader.finishInSteps();
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) {
      await checkRoom?.();
      await pace.spend();
    }
    await checkRoom?.();
    const state = step.value;
    if ('message' in state) throw new RequestError('INVALID', state.message);
    return { state, highestIndex: reader.highestIndex };
  }

  async #moved(backup: State, index: number): Promise<State> {
    const { datacenter, clock } = this.#options;
    const transaction = new StateTransaction(backup, index);
    const pace = paceOf(clock);
    for (const _ of moveNodes(transaction, backup, datacenter)) await pace.spend();
    return transaction.commit().state;
  }

  /**
   * Adapts a restored state to the running cluster. The state keeps the cluster's current log
   * format, because the log continues in that format. It also keeps the datacenter's current role
   * in its federation: a backup must not decide which datacenter is the primary, unless
   * {@link isReturning} holds. Later changes get indexes above both `highestIndex` and those of
   * the running cluster.
   */
  #continued(
    restored: State,
    { highestIndex, backupIndex }: { readonly highestIndex: number; readonly backupIndex: number },
    isolates: boolean,
  ): State {
    const { datacenter, holder, drawId, possibleMembers } = this.#options;
    const { record, revision } = roleOf(holder.state);
    const gap = Math.max(0, highestIndex - holder.appliedIndex);
    const transaction = new StateTransaction(restored, holder.appliedIndex + gap);
    setIndexOffset(transaction, indexOffset(holder.state) + gap, backupIndex);
    noteFormat(transaction, writtenFormat(holder.state));
    const states = { backup: restored, running: holder.state };
    keepAreas(transaction, states, datacenter);
    keepRegions(transaction, states);
    keepMachines(transaction, states, datacenter);
    markRestoredCopies(transaction);
    setIsolated(transaction, isolates);
    if (isolates) {
      standAlone(transaction, states, this.#options);
      return transaction.commit().state;
    }
    const returns = isReturning(states, datacenter, possibleMembers());
    if (!returns) dropForeignRuns(transaction, states, datacenter);
    if (record === undefined && roleOf(restored).record === undefined) {
      return transaction.commit().state;
    }
    const action = { type: 'restore', record: returns ? undefined : record, revision } as const;
    const command = { action, random: drawId(), pool: [] };
    reduceFederation(transaction, globalKindsOf(transaction), { datacenter, command });
    return transaction.commit().state;
  }
}

async function* inOrder(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
