import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import type { Answer } from '@konsul/client/fetch';
import type { FlagValues } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';

/** A key with its decoded value. */
export interface ApiKvPair {
  readonly key: string;
  readonly value: Buffer;
  readonly flags: api.Uint64;
  readonly createIndex: number;
  readonly modifyIndex: number;
  readonly lockIndex: number;
  /** The session that holds the lock; empty: the key is not locked. */
  readonly session: string;
}

/** The keys in the answer to a read that accepts the status 404. */
export function pairsOf(answer: Answer<readonly api.KvPair[]>): readonly ApiKvPair[] {
  const pairs = answer.status === 404 ? [] : answer.json();
  // The source of a mirror may be any program, which is recognised later by its missing index.
  return Array.isArray(pairs) ? pairs.map(decoded) : [];
}

function decoded(pair: api.KvPair): ApiKvPair {
  return {
    key: pair.Key,
    value: Buffer.from(pair.Value ?? '', 'base64'),
    flags: pair.Flags,
    createIndex: pair.CreateIndex,
    modifyIndex: pair.ModifyIndex,
    lockIndex: pair.LockIndex,
    session: pair.Session ?? '',
  };
}

/** A key in the form of the HTTP API, with its value in base64. */
export function encoded(pair: ApiKvPair): api.KvPair {
  return {
    Key: pair.key,
    Value: pair.value.length === 0 ? null : pair.value.toString('base64'),
    Flags: pair.flags,
    CreateIndex: pair.createIndex,
    ModifyIndex: pair.modifyIndex,
    LockIndex: pair.lockIndex,
    ...(pair.session === '' ? {} : { Session: pair.session }),
  };
}

/**
 * The single key in the arguments of a command. Removes a leading slash, which people write by
 * habit.
 */
export function readKey(positionals: readonly string[], countMax = 1): string {
  refuseMore(positionals, countMax);
  return (positionals[0] ?? '').replace(/^\//, '');
}

/** Refuses a missing key. */
export function requireKey(key: string): void {
  if (key === '') throw new AgentError('INVALID_USAGE', 'Error! Missing KEY argument');
}

/**
 * Returns a note for the user if a write was turned into a rollout, or undefined if the write took
 * effect at once.
 */
export function rolloutNote(answer: Answer<boolean>): string | undefined {
  const id = answer.header('X-Konsul-Rollout');
  if (id === undefined) return undefined;
  return `The change goes out in waves; see "konsul rollout show ${id}".`;
}

const GLOBAL_PREFIX = 'global/';

/** Whether a key is global: every datacenter of a federation has it. */
export function isGlobalKey(key: string): boolean {
  return key.startsWith(GLOBAL_PREFIX);
}

/** The global key with the same name as a local one. */
export function globalKey(key: string): string {
  return isGlobalKey(key) ? key : GLOBAL_PREFIX + key;
}

/** The key or prefix that a command means: with `-global`, the one below `global/`. */
export function scopedKey(flags: FlagValues, key: string): string {
  return flags.isOn('global') ? globalKey(key) : key;
}

/**
 * Returns a warning if a key begins with `global/` in another letter case, such as `Global/`, and
 * is therefore not global. Returns undefined if no key does.
 */
export function letterCaseWarning(keys: readonly string[]): string | undefined {
  const key = keys.find((one) => !isGlobalKey(one) && isGlobalKey(one.toLowerCase()));
  if (key === undefined) return undefined;
  return `Warning: ${key} stays in this datacenter; only keys below ${GLOBAL_PREFIX} in lower case are global`;
}
