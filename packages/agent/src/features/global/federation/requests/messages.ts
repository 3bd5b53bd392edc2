import type { Claim, Version, WriteOperation } from '@konsul/replicator/core';
import { commandCodec } from '@konsul/replicator/wire';
import { type Codec, codecOf } from '../../../../store/codec.js';
import {
  count,
  demand,
  flag,
  many,
  maybe,
  messageCodec,
  nested,
  passingBytes,
  text,
} from '../../../../store/message.js';

/** A request about global data, as the caller's datacenter sends it to the primary. */
export interface GlobalRequest {
  /** The same in each attempt, so that the primary recognises a repetition. */
  readonly id: string;
  /** The primary that the sender means. */
  readonly claim: Claim;
  readonly endpoint: string;
  readonly request: Uint8Array;
  /** For each index that the request compares with, the version that it stands for. */
  readonly versions: readonly Version[];
}

/** A request in the primary's log, with the facts that a reducer cannot look up. */
export interface LoggedRequest {
  readonly sent: GlobalRequest;
  /** The datacenter whose log contains the entry. */
  readonly datacenter: string;
  /** The accessor id of the caller's token; empty: unknown. */
  readonly accessorId: string;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
  /** The log format that the request's own command needs. */
  readonly format: number;
  /** The operations that gates add to every write, such as the stamp for the history. */
  readonly added: readonly WriteOperation[];
  /** Whether the request failed in the leader's dry run, so that the quota has judged no write. */
  readonly isFailing?: boolean | undefined;
}

/** The refusal of a request that failed in its dry run, but would write in the log. Send it again. */
export const OVERTAKEN = 'overtaken';

/** The primary's answer to a request: a refusal, a failure of its reducer, or else a response. */
export interface Outcome {
  readonly response: Uint8Array;
  /** The version of each row in the response. */
  readonly versions: readonly Version[];
  /** The code of the reducer's failure; empty: it did not fail. */
  readonly code: string;
  readonly message: string;
  /** Why the request was not run, or its result not written; empty: it was. */
  readonly refusal: string;
}

const versionCodec: Codec<Version> = messageCodec({ run: text(1), index: count(2) });

/** Codec of {@link GlobalRequest}. */
export const globalRequestCodec: Codec<GlobalRequest> = messageCodec<GlobalRequest>({
  id: text(1),
  claim: nested(2, messageCodec<Claim>({ cuts: count(1), epoch: count(2), primary: text(3) })),
  endpoint: text(3),
  request: passingBytes(4),
  versions: many(5, versionCodec),
});

const operationsCodec: Codec<readonly WriteOperation[]> = codecOf({
  encode(operations) {
    if (operations.length === 0) return new Uint8Array(0);
    const action = { type: 'write', claim: undefined, id: undefined, operations } as const;
    return commandCodec.encode({ action, random: '0000000000000000', pool: [] });
  },
  decode(bytes) {
    if (bytes.length === 0) return [];
    const { action } = demand(commandCodec.decode(bytes));
    return action.type === 'write' ? action.operations : [];
  },
});

/** Codec of {@link LoggedRequest}. */
export const loggedRequestCodec: Codec<LoggedRequest> = messageCodec<LoggedRequest>({
  sent: nested(1, globalRequestCodec),
  datacenter: text(2),
  accessorId: text(3),
  nowMs: count(4),
  format: count(5),
  added: nested(6, operationsCodec),
  isFailing: maybe(flag(7)),
});

/** Codec of {@link Outcome}. */
export const outcomeCodec: Codec<Outcome> = messageCodec<Outcome>({
  response: passingBytes(1),
  versions: many(2, versionCodec),
  code: text(3),
  message: text(4),
  refusal: text(5),
});
