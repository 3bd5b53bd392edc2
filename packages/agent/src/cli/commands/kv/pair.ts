import { Buffer } from 'node:buffer';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';
import type { ApiAnswer } from '../../http-client.js';
import type { JsonView } from '../../json-view.js';

/** One entry of the store. */
export interface ApiKvPair {
  readonly key: string;
  readonly value: Buffer;
  /** The flags, a 64-bit number as text, because JavaScript's numbers would round it. */
  readonly flags: string;
  readonly createIndex: string;
  readonly modifyIndex: string;
  readonly lockIndex: string;
  /** The session that holds the lock; empty: the key is not locked. */
  readonly session: string;
}

/** Reads an entry of an API answer. */
export function readPair(entry: JsonView): ApiKvPair {
  return {
    key: entry.field('Key').text(),
    value: Buffer.from(entry.field('Value').text(), 'base64'),
    flags: entry.field('Flags').text(),
    createIndex: entry.field('CreateIndex').text(),
    modifyIndex: entry.field('ModifyIndex').text(),
    lockIndex: entry.field('LockIndex').text(),
    session: entry.field('Session').text(),
  };
}

/** A key's path in the API. Slashes stay, and all other special characters are encoded. */
export function kvPath(key: string): string {
  return `kv/${key.split('/').map(encodeURIComponent).join('/')}`;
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
export function rolloutNote({ headers }: ApiAnswer): string | undefined {
  const id = headers['x-konsul-rollout'];
  if (id === undefined) return undefined;
  return `The change goes out in waves; see "konsul rollout show ${String(id)}".`;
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

/**
 * Returns a warning if a key begins with `global/` in another letter case, such as `Global/`, and
 * is therefore not global. Returns undefined if no key does.
 */
export function letterCaseWarning(keys: readonly string[]): string | undefined {
  const key = keys.find((one) => !isGlobalKey(one) && isGlobalKey(one.toLowerCase()));
  if (key === undefined) return undefined;
  return `Warning: ${key} stays in this datacenter; only keys below ${GLOBAL_PREFIX} in lower case are global`;
}
