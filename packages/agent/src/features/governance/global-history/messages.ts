import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  byteString,
  bytes,
  count,
  type Field,
  fieldCodec,
  flag,
  listCodec,
  maybeNested,
  messageCodec,
  text,
} from '../../../store/message.js';
import type { Revision } from './revisions.js';
import { type Stamp, stampFields } from './table.js';

/** The request for the history of an entry. */
export interface HistoryRequest {
  /** The entry as a user names it, such as `global/motd` or `acl-policy/web`. */
  readonly entry: ByteString;
}

/** A revision without its secrets. */
export interface ShownRevision extends Revision {
  /** The key of the entry as a global item. */
  readonly key: ByteString;
  readonly isCurrent: boolean;
  /** Whether the federation records changes. */
  readonly isRecording: boolean;
}

/** The request to restore an earlier revision. */
export interface UndoRequest extends HistoryRequest {
  /** The revision to restore. If undefined, the revision before the current one is restored. */
  readonly to: number | undefined;
  /**
   * The undo happens only if this is the entry's current revision. If undefined, an undo without
   * `to` expects the revision that this datacenter shows.
   */
  readonly expected: number | undefined;
}

/** The result of an undo. */
export interface UndoOutcome {
  /** False if somebody else wrote the entry meanwhile, so that the undo changed nothing. */
  readonly isDone: boolean;
  readonly restored: number;
  /** False if the entry already had the restored value. */
  readonly isChanged: boolean;
  /** Whether the write has not been replicated to the caller's datacenter yet. */
  readonly isPending: boolean;
  /** The rollout that the write was turned into; empty: none. */
  readonly rolloutId: string;
}

/** Codec of a {@link HistoryRequest}. */
export const historyRequestCodec: Codec<HistoryRequest> = messageCodec({ entry: byteString(1) });

/** Codec of a history. */
export const revisionsCodec: Codec<readonly ShownRevision[]> = listCodec(
  messageCodec<ShownRevision>({
    key: byteString(1),
    number: count(2),
    state: text(3) as Field<Revision['state']>,
    value: bytes(4),
    stamp: maybeNested(5, messageCodec<Stamp>(stampFields)),
    isCurrent: flag(6),
    isRecording: flag(7),
  }),
);

/**
 * A revision number is encoded as a nested message, so that the valid number 0 can be told from a
 * missing one.
 */
const revisionCodec: Codec<number> = fieldCodec(count(1));

/** Codec of an {@link UndoRequest}. */
export const undoRequestCodec: Codec<UndoRequest> = messageCodec<UndoRequest>({
  entry: byteString(1),
  to: maybeNested(2, revisionCodec),
  expected: maybeNested(3, revisionCodec),
});

/** Codec of an {@link UndoOutcome}. */
export const undoOutcomeCodec: Codec<UndoOutcome> = messageCodec<UndoOutcome>({
  isDone: flag(1),
  restored: count(2),
  isChanged: flag(3),
  isPending: flag(4),
  rolloutId: text(5),
});
