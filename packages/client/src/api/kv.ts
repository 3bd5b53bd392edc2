import type { Base64, RaftIndexes, ReadQuery, Uint64 } from './shared.js';

/** A key with its value. */
export interface KvPair extends RaftIndexes {
  /** How often a session has acquired the key since it was created. */
  readonly LockIndex: number;
  readonly Key: string;
  /** A number that the writer stored with the key. */
  readonly Flags: Uint64;
  /** Null for an empty value. */
  readonly Value: Base64 | null;
  /** The session that holds the lock on the key. */
  readonly Session?: string;
}

/** The routes of the key-value store. */
export interface KvRoutes {
  /** Answers 404 if there is no such key. */
  'GET /v1/kv/*key': {
    query: ReadQuery & { readonly recurse?: boolean };
    response: readonly KvPair[];
  };
  'GET /v1/kv/*key?keys': {
    query: ReadQuery & { readonly separator?: string };
    response: readonly string[];
  };
  'GET /v1/kv/*key?raw': { query: ReadQuery; response: Uint8Array };
  /** Answers false if the condition of `cas`, `acquire` or `release` does not hold. */
  'PUT /v1/kv/*key': {
    query: {
      readonly flags?: Uint64;
      readonly cas?: Uint64;
      readonly acquire?: string;
      readonly release?: string;
    };
    body?: Uint8Array;
    response: boolean;
  };
  'DELETE /v1/kv/*key': {
    query: { readonly recurse?: boolean; readonly cas?: Uint64 };
    response: boolean;
  };
}
