import { textCodec } from '../../../kit/plain-codecs.js';
import type { Codec } from '../../../store/codec.js';
import { count, listCodec, many, maybeNested, messageCodec, text } from '../../../store/message.js';
import type { CatalogNode, HealthCheck, NodeService } from '../catalog/model.js';
import { checkCodec, nodeCodec, serviceCodec } from '../catalog/records.js';
import { type KvPair, kvPairCodec } from '../kv/table.js';

/** A record of one type: one field is set, the others are undefined. */
export interface TxnRecord {
  readonly kv: KvPair | undefined;
  readonly node: CatalogNode | undefined;
  readonly service: NodeService | undefined;
  readonly check: HealthCheck | undefined;
}

/**
 * One operation of a transaction, on a record or a session. For `cas`, `delete-cas` and
 * `check-index`, the stored record must have the `modifyIndex` of the record in the operation.
 */
export interface TxnOperation extends TxnRecord {
  /** The verb that the client wrote. An unknown verb makes the transaction fail. */
  readonly verb: string;
  /** The id of the session, if the operation is about one. */
  readonly sessionId: string | undefined;
}

/** The request to execute several operations, or none of them if one fails. */
export interface TxnRequest {
  readonly operations: readonly TxnOperation[];
}

/** A transaction as a log entry contains it. */
export interface LoggedTxn extends TxnRequest {
  /**
   * The datacenter whose log contains the transaction. It is needed because only the primary may
   * lock global keys.
   */
  readonly datacenter: string;
}

/** Why an operation failed. */
export interface TxnError {
  readonly operationIndex: number;
  readonly what: string;
}

/** A part of the answer: a record that an operation found or wrote, or the reason for a failure. */
export interface TxnItem extends TxnRecord {
  readonly error: TxnError | undefined;
}

/** A record with all fields unset. Copy it and set one field. */
export const noRecord: TxnRecord = {
  kv: undefined,
  node: undefined,
  service: undefined,
  check: undefined,
};

const recordFields = {
  kv: maybeNested(1, kvPairCodec),
  node: maybeNested(2, nodeCodec),
  service: maybeNested(3, serviceCodec),
  check: maybeNested(4, checkCodec),
};

const operationCodec: Codec<TxnOperation> = messageCodec({
  ...recordFields,
  verb: text(5),
  sessionId: maybeNested(6, textCodec),
});

/** Codec of {@link TxnRequest}. */
export const txnRequestCodec: Codec<TxnRequest> = messageCodec({
  operations: many(1, operationCodec),
});

/** Codec of {@link LoggedTxn}. */
export const loggedTxnCodec: Codec<LoggedTxn> = messageCodec({
  operations: many(1, operationCodec),
  datacenter: text(2),
});

/** Codec of an answer to a transaction. */
export const txnItemsCodec: Codec<readonly TxnItem[]> = listCodec(
  messageCodec({
    ...recordFields,
    error: maybeNested(5, messageCodec({ operationIndex: count(1), what: text(2) })),
  }),
);
