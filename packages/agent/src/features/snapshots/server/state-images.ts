import type { Raft } from '@konsul/raft';
import { type Cancel, type Clock, crc32 } from '@konsul/runtime';
import { RequestError } from '../../../request/request-error.js';
import type { Turns } from '../../../request/turns.js';
import type { CommandResult } from '../../../store/command-result.js';
import { noteFormat, writtenFormat } from '../../../store/log-format.js';
import { encodeSnapshot } from '../../../store/snapshot.js';
import { SnapshotReader } from '../../../store/snapshot-reader.js';
import type { State } from '../../../store/state.js';
import type { StateHolder } from '../../../store/state-holder.js';
import type { StateSchema } from '../../../store/state-schema.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { globalKinds } from '../../federation/kinds.js';
import { reduceFederation } from '../../federation/reduce.js';
import { roleOf } from '../../federation/table.js';
import { IMAGE_BYTES_MAX, type ImagePiece, type RestorePiece } from '../endpoints.js';

/** If no further part of an image arrives within this time, the restore is cancelled. */
const PIECE_TIMEOUT_MS = 60_000;
const CHUNK_BYTES = 65_536;

export interface StateImagesOptions {
  readonly datacenter: string;
  readonly clusterId: () => string | undefined;
  /**
   * Returns why data in this log format must not be written yet, or undefined if it may be written.
   */
  readonly objectionToFormat: (format: number) => string | undefined;
  readonly schema: StateSchema;
  readonly raft: Raft<CommandResult>;
  readonly holder: StateHolder;
  readonly turns: Turns;
  readonly clock: Clock;
  /** Returns 64 random bits as 16 hexadecimal digits. */
  readonly drawId: () => string;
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
  async take({ id, offset, sizeBytes, bytes }: RestorePiece): Promise<Record<string, never>> {
    const { clock } = this.#options;
    if (sizeBytes > IMAGE_BYTES_MAX) throw new RequestError('TOO_LARGE', 'the image is too large');
    if (offset === 0) this.#incoming = { id, pieces: [], bytes: 0 };
    const incoming = this.#incoming;
    if (incoming?.id !== id || incoming.bytes !== offset) {
      throw new RequestError('INVALID', 'another image came in between, or a piece is missing');
    }
    incoming.pieces.push(bytes);
    incoming.bytes += bytes.length;
    this.#cancelTimeout();
    if (incoming.bytes < sizeBytes) {
      this.#cancelTimeout = clock.schedule(clock.nowMs() + PIECE_TIMEOUT_MS, () => {
        this.#incoming = undefined;
      });
      return {};
    }
    this.#incoming = undefined;
    await this.#restore(incoming.pieces);
    return {};
  }

  async #restore(pieces: readonly Uint8Array[]): Promise<void> {
    const { raft, holder, objectionToFormat, turns } = this.#options;
    const state = this.#continued(await this.#read(pieces));
    const objection = objectionToFormat(writtenFormat(state));
    if (objection !== undefined) throw new RequestError('INVALID', objection);
    const chunks: Uint8Array[] = [];
    let sizeBytes = 0;
    let checksum = 0;
    for (const chunk of encodeSnapshot(this.#options.schema, state)) {
      chunks.push(chunk);
      sizeBytes += chunk.length;
      checksum = crc32(chunk, checksum);
      await turns.next();
    }
    const metadata = { index: holder.appliedIndex, term: raft.status().term, sizeBytes, checksum };
    try {
      await raft.restore(metadata, inOrder(chunks));
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new RequestError('INTERNAL', `the snapshot was not restored: ${reason}`, {
        cause: error,
      });
    }
  }

  async #read(pieces: readonly Uint8Array[]): Promise<State> {
    const { holder, turns } = this.#options;
    const reader = new SnapshotReader(this.#options.schema, { indexMax: holder.appliedIndex });
    for (const piece of pieces) {
      for (let at = 0; at < piece.length; at += CHUNK_BYTES) {
        const failure = reader.push(piece.subarray(at, at + CHUNK_BYTES));
        if (failure !== undefined) throw new RequestError('INVALID', failure.message);
        await turns.next();
      }
    }
    const state = reader.finish();
    if ('message' in state) throw new RequestError('INVALID', state.message);
    return state;
  }

  /**
   * Adapts a restored state to the running cluster. The state keeps the cluster's current log
   * format, because the log continues in that format. It also keeps the datacenter's current role
   * in its federation: a backup must not decide which datacenter is the primary.
   */
  #continued(restored: State): State {
    const { datacenter, holder, drawId } = this.#options;
    const { record, revision } = roleOf(holder.state);
    const transaction = new StateTransaction(restored, holder.appliedIndex);
    noteFormat(transaction, writtenFormat(holder.state));
    if (record === undefined && roleOf(restored).record === undefined) {
      return transaction.commit().state;
    }
    const action = { type: 'restore', record, revision } as const;
    const command = { action, random: drawId(), pool: [] };
    reduceFederation(transaction, globalKinds, { datacenter, command });
    return transaction.commit().state;
  }
}

async function* inOrder(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
