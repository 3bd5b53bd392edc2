import type { Clock } from '@konsul/runtime';
import type { RestorePiece } from './endpoints.js';

/** Well below the limit of a message. */
const PIECE_BYTES_MAX = 4 * 1024 * 1024;
const PIECE_BYTES_MIN = 32 * 1024;
/** The leader waits a minute for each part after the first, so the link may become six times slower. */
const PIECE_MS = 10_000;

/**
 * Cuts a state into the parts that go to the leader. Take each when the one before has its answer:
 * that time decides its size.
 */
export function* restorePieces(
  {
    state,
    ...image
  }: Pick<RestorePiece, 'id' | 'index' | 'clusterId'> & { readonly state: Uint8Array },
  clock: Pick<Clock, 'nowMs'>,
): Generator<RestorePiece> {
  let offset = 0;
  let pieceBytes = PIECE_BYTES_MAX;
  do {
    const bytes = state.subarray(offset, offset + pieceBytes);
    const sentAtMs = clock.nowMs();
    yield { offset, sizeBytes: state.length, bytes, ...image };
    offset += bytes.length;
    const fitting = Math.floor((bytes.length * PIECE_MS) / Math.max(1, clock.nowMs() - sentAtMs));
    pieceBytes = Math.min(Math.max(fitting, PIECE_BYTES_MIN), PIECE_BYTES_MAX);
  } while (offset < state.length);
}
