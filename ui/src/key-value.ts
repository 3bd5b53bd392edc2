import { ask } from './api';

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
 * Restores the original's line endings in an edited text, since a text field turns all of them into
 * `\n`.
 */
export function withLineEndsOf(original: string, text: string): string {
  const hasWindowsEnds = original.includes('\r\n') && !/(^|[^\r])\n/.test(original);
  return hasWindowsEnds ? text.replaceAll(/\r?\n/g, '\r\n') : text;
}

/**
 * Writes a value only if the entry is unchanged since it was read (check-and-set).
 *
 * @param read - undefined: write only if there is no such key.
 * @param flags - the number that is stored with the value. Default: the present one.
 * @returns whether it was written; false if somebody else changed the key first.
 */
export async function saveOver(
  name: string,
  read: Pair | undefined,
  { text, flags = read?.Flags ?? 0 }: { readonly text: string; readonly flags?: number },
): Promise<boolean> {
  if (!Number.isSafeInteger(flags)) {
    throw new Error('The flags of this key are too large for a browser. Use `konsul kv put`.');
  }
  const path = `${pathOfKey(name)}?cas=${read?.ModifyIndex ?? 0}&flags=${flags}`;
  return (await (await ask(path, { method: 'PUT', body: text })).json()) === true;
}

/** Deletes the entry that was read. @returns false if it was changed since. */
export async function removeRead(name: string, { ModifyIndex }: Pair): Promise<boolean> {
  const path = `${pathOfKey(name)}?cas=${ModifyIndex}`;
  return (await (await ask(path, { method: 'DELETE' })).json()) === true;
}

/** Restores a key's earlier state, if nobody has changed it since `present` was read. */
export async function bringBack(
  name: string,
  before: Pair | undefined,
  present: Pair | undefined,
): Promise<boolean> {
  if (before !== undefined) {
    return await saveOver(name, present, { text: textOf(before) ?? '', flags: before.Flags });
  }
  return present === undefined || (await removeRead(name, present));
}
