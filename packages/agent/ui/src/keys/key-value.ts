import type * as api from '@konsul/client/api';
import { client } from '../data/api';

/** Whether a key belongs to the data that all datacenters share. */
export function isGlobal(name: string): boolean {
  return name.startsWith('global/');
}

/** The bytes of a value. */
export function bytesOf({ Value }: Pick<api.KvPair, 'Value'>): Uint8Array {
  return Uint8Array.from(atob(Value ?? ''), (character) => character.charCodeAt(0));
}

/** A value as text; undefined if it is binary, which editing would damage. */
export function textOf(pair: Pick<api.KvPair, 'Value'>): string | undefined {
  const bytes = bytesOf(pair);
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * If all lines of the original end with `\r\n`, restores these endings in the edited text: a text
 * field turns them into `\n`.
 */
export function withLineEndsOf(original: string, text: string): string {
  const hasWindowsEnds = original.includes('\r\n') && !/(^|[^\r])\n/.test(original);
  return hasWindowsEnds ? text.replaceAll(/\r?\n/g, '\r\n') : text;
}

/** The next state of a key. */
export interface Wanted {
  /** The new value; undefined deletes the key. */
  readonly value: string | Uint8Array | undefined;
  /** The number that is stored with the value. Default: the present one. */
  readonly flags?: api.Uint64 | undefined;
}

/**
 * Writes or deletes a key, but only if it is unchanged since it was read (check-and-set).
 *
 * @param read - the key as it was read. If undefined, the write only succeeds if the key does not
 * exist.
 * @returns the id of the rollout that the write has started, or undefined if it started none.
 * @throws Error if somebody else changed the key first.
 */
export async function writeOver(
  name: string,
  read: api.KvPair | undefined,
  { value, flags = read?.Flags ?? 0 }: Wanted,
): Promise<string | undefined> {
  const params = { key: name };
  const cas = read?.ModifyIndex ?? 0;
  const answer = await (value === undefined
    ? client.request('DELETE /v1/kv/*key', { params, query: { cas } })
    : client.request('PUT /v1/kv/*key', { params, query: { cas, flags }, body: value }));
  if (answer.json()) return answer.header('X-Konsul-Rollout');
  throw new Error('Nothing was changed: somebody else has just written this key.');
}

/** A write that a page has sent: the entry before it, and the value. Undefined means no key. */
export interface Step extends Wanted {
  readonly before: api.KvPair | undefined;
}

/** Whether a key is in the state that a write asked for. This needs no answer to the write. */
export function hasArrived({ before, value }: Step, present: api.KvPair | undefined): boolean {
  if (before?.ModifyIndex === present?.ModifyIndex) return false;
  if (value === undefined || present === undefined) return value === present;
  if (typeof value === 'string') return value === textOf(present);
  const bytes = bytesOf(present);
  return bytes.length === value.length && bytes.every((byte, at) => byte === value[at]);
}

/** The change of a rollout that has the effect and the condition of {@link writeOver}. */
export function changeOf(
  name: string,
  read: api.KvPair | undefined,
  text: string,
): api.RolloutChangeDefinition & { readonly Key: string } {
  const bytes = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte));
  const Value = btoa(bytes.join(''));
  return { Key: name, Value, Flags: read?.Flags ?? 0, Index: read?.ModifyIndex ?? 0 };
}
