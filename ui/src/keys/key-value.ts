import { ask } from '../data/api';

/** An entry of the key-value store as the API returns it. */
export interface Pair {
  readonly Key: string;
  /** In base64; null: empty. */
  readonly Value: string | null;
  readonly Flags: number;
  readonly ModifyIndex: number;
  readonly Session?: string;
}

/** A value as text; undefined if it is binary, which editing would damage. */
export function textOf({ Value }: Pick<Pair, 'Value'>): string | undefined {
  const bytes = Uint8Array.from(atob(Value ?? ''), (character) => character.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

export function pathOfKey(name: string): string {
  return `kv/${encodeURIComponent(name)}`;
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
  readonly text: string | undefined;
  /** The number that is stored with the value. Default: the present one. */
  readonly flags?: number | undefined;
}

/**
 * Writes or deletes a key, but only if it is unchanged since it was read (check-and-set).
 *
 * @param read - the key as it was read. If undefined, the write only succeeds if the key does not
 * exist.
 * @returns the id of the rollout that the write has started, or null if it started none.
 * @throws Error if somebody else changed the key first.
 */
export async function writeOver(
  name: string,
  read: Pair | undefined,
  { text, flags = read?.Flags ?? 0 }: Wanted,
): Promise<string | null> {
  // JavaScript cannot represent such large flags exactly. Refuse a delete as well as a write,
  // because undoing the delete could not restore the flags.
  if (!Number.isSafeInteger(flags)) {
    const command = `konsul kv ${text === undefined ? 'delete' : 'put'}`;
    throw new Error(`The flags of this key are too large for a browser. Use \`${command}\`.`);
  }
  const path = `${pathOfKey(name)}?cas=${read?.ModifyIndex ?? 0}`;
  const answer = await (text === undefined
    ? ask(path, { method: 'DELETE' })
    : ask(`${path}&flags=${flags}`, { method: 'PUT', body: text }));
  if ((await answer.json()) === true) return answer.headers.get('X-Konsul-Rollout');
  throw new Error('Nothing was changed: somebody else has just written this key.');
}
