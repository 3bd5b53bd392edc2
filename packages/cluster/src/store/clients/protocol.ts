import { textOfBytes } from '../../wire/json.js';
import type { Page } from '../api/pages.js';
import type { JobQuery } from '../core/jobs/queries.js';
import type { EncodedAnswer } from '../core/log-format.js';

// The calls of a client to a member. They have a protocol of their own on the member's port, so clients
// have limits of their own. All bodies are JSON. Later releases may add fields and methods.

export const CLIENT_PROTOCOL = 'store-client';
/** The request is empty, and the answer a {@link Hello}. */
export const HELLO_METHOD = 'hello';
/** A {@link ReadRequest} and a {@link ReadAnswer}. */
export const READ_METHOD = 'read';
/** A {@link WriteRequest} and a {@link WriteAnswer}. */
export const WRITE_METHOD = 'write';
/** A {@link PartsRequest} and a {@link PartsAnswer}. */
export const PARTS_METHOD = 'parts';

/** The code of the error for a request that names another store than the member's. */
export const OTHER_STORE = 'OTHER_STORE';
export const NEEDS_VERSION_2 =
  "the call needs version 2 of the store, which still has version 1. The members' logs give the reason";
/** A member gives up this long before the call's deadline, so that its reason reaches the client. */
export const ANSWER_MS = 500;

/** Every answer has these fields. */
export interface Progress {
  /** An entry of the log that is committed. */
  readonly index: number;
  /** The version of the store's commands. */
  readonly version: number;
}

/** Names a history of the store. A member refuses a request that names another than its own. */
export interface HistoryName {
  readonly groupId: string;
  /** A request that leaves it out is for the store, whatever recoveries it has had. */
  readonly recoveryCount?: number | undefined;
}

export interface Hello extends Progress, HistoryName {
  readonly member: string;
  readonly jobCountMax: number;
}

/** A key, or a page. A page with the limit 0 asks only for the facts of its prefix. */
export type Query = string | Page;
/** The result of a query of jobs is its answer as a text of JSON, and null at version 1. */
export type AnyQuery = Query | JobQuery;

/** Names a version of the store that a member holds for further reads. Only that member reads its fields. */
export interface HeldVersion {
  readonly run: string;
  readonly number: number;
  /** A row that ends before this time should have expired when the version was taken. */
  readonly dueMs: number;
}

export interface ReadRequest extends HistoryName {
  readonly queries: readonly AnyQuery[];
  /** The member holds the version that it has read. */
  readonly holds?: boolean | undefined;
  /** Reads this version, or the newest one if the member holds it no longer. */
  readonly at?: HeldVersion | undefined;
}

export type WireRow = readonly [value: string, index: number, endsAt?: number];

export interface PageResult {
  readonly rows: readonly (readonly [key: string, row: WireRow])[];
  readonly newest: number;
  readonly count: number;
  /** The answer was full, and the page goes on after this key. */
  readonly cutAfter?: string | undefined;
}

export interface ReadAnswer extends Progress {
  /** For the first queries, and for all if they fit. Null stands for an absent key. */
  readonly results: readonly (WireRow | null | PageResult | string)[];
  /** The store's time, as the member estimates it. */
  readonly nowMs: number;
  readonly held?: HeldVersion | undefined;
  /** The results are of the version `at`. */
  readonly isSame: boolean;
}

export interface WriteRequest extends HistoryName {
  /** The same in each attempt, at whichever member. */
  readonly id: string;
  /** An entry that was committed before the first attempt. */
  readonly sinceIndex: number;
  /** As in the log. The member fits them to the store's version, and adds its own bounds. */
  readonly operations: readonly unknown[];
}

export interface WriteAnswer extends Progress {
  /** Null if this attempt has not run: it has `refused`, or the log may have forgotten an earlier one. */
  readonly answer: EncodedAnswer | null;
  /** The places of the operations that the disks have no room for. */
  readonly refused?: readonly number[] | undefined;
  /** The message for the operations that the store's bound has refused. */
  readonly fullRefusal?: string | undefined;
}

export interface PartsRequest extends HistoryName {
  /** From the previous answer; empty at first. */
  readonly from: string;
}

/** A map or a queue that holds data. */
export interface Part {
  readonly kind: 'map' | 'queue';
  readonly name: string;
  readonly count: number;
  readonly bytes: number;
}

export interface PartsAnswer extends Progress {
  readonly parts: readonly Part[];
  /** Is set if more parts follow. */
  readonly next?: string | undefined;
}

export function isSameHistory(one: HistoryName, other: HistoryName): boolean {
  if (one.groupId !== other.groupId) return false;
  if (one.recoveryCount === undefined || other.recoveryCount === undefined) return true;
  return one.recoveryCount === other.recoveryCount;
}

export function isJobQuery(query: AnyQuery): query is JobQuery {
  return typeof query !== 'string' && 'queue' in query;
}

export function decodeBody<Body>(bytes: Uint8Array): Body {
  return JSON.parse(textOfBytes(bytes)) as Body;
}
