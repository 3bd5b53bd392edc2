import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import type { KeyWrite } from '../kv/key-writer.js';
import type { ApiKvPair } from '../kv/pair.js';

/** A status has at most this much of the source's folder key. */
const FOLDER_BYTES_MAX = 2048;
/** The API shows bytes that are no UTF-8 as this character. */
const REPLACEMENT = '\ufffd';

type Pair = Pick<ApiKvPair, 'key' | 'value' | 'flags' | 'modifyIndex'>;

export interface Folder {
  readonly prefix: string;
  readonly pairs: readonly Pair[];
}

/** The differences between a copy and its source. All keys have their names at the source. */
export interface WriteBackPlan {
  readonly missing: readonly KeyWrite[];
  /**
   * The newest at the source comes first. So the keys of a backup come last, and keep the copy
   * stopped while it has a value that a failure has left unwritten.
   */
  readonly different: readonly KeyWrite[];
  /** Keys that are missing or different, but belong to a copy at the source, which is read-only. */
  readonly copied: readonly string[];
  /** Keys that are missing or different, but whose name or value the API does not show exactly. */
  readonly inexact: readonly string[];
  /** Keys that only the source has. */
  readonly added: readonly string[];
}

export function planWriteBack(copy: Folder, source: Folder): WriteBackPlan {
  const present = new Map(source.pairs.map((pair) => [pair.key, pair]));
  const renamed = copy.pairs.map((pair) => ({
    ...pair,
    key: source.prefix + pair.key.slice(copy.prefix.length),
  }));
  const keys = renamed.filter(({ key }) => key !== source.prefix);
  const copies = new Set(keys.filter(statusIn).map(({ key }) => key));
  const shown = statusIn(renamed.find(({ key }) => key === source.prefix))?.Source;
  const isFolderExact = typeof shown === 'string' && isExact(shown);
  // A status lacks the flags of the folder key.
  const { flags = 0 } = present.get(source.prefix) ?? {};
  const folder = isFolderExact ? [{ key: source.prefix, value: Buffer.from(shown), flags }] : [];
  const isFolderLost = shown !== undefined && !isFolderExact && !present.has(source.prefix);
  const [copied, inexact]: [string[], string[]] = [[], isFolderLost ? [source.prefix] : []];
  const writes: (KeyWrite & { readonly expectedIndex: number })[] = [];
  for (const { key, value, flags } of [...folder, ...keys]) {
    const other = present.get(key);
    if (other?.value.equals(value) && `${other.flags}` === `${flags}`) continue;
    if (foldersOf(key).some((above) => copies.has(above))) copied.push(key);
    else if (key.includes(REPLACEMENT)) inexact.push(key);
    else writes.push({ key, value, flags, expectedIndex: other?.modifyIndex ?? 0 });
  }
  const held = new Set([source.prefix, ...keys.map(({ key }) => key)]);
  return {
    missing: writes.filter(({ expectedIndex }) => expectedIndex === 0),
    different: writes
      .filter(({ expectedIndex }) => expectedIndex > 0)
      .sort((one, other) => other.expectedIndex - one.expectedIndex),
    copied,
    inexact,
    added: [...present.keys()].filter((key) => !held.has(key)),
  };
}

function isExact(shown: string): boolean {
  return Buffer.byteLength(shown) < FOLDER_BYTES_MAX && !shown.includes(REPLACEMENT);
}

function foldersOf(key: string): readonly string[] {
  return Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index + 1));
}

function statusIn(pair: Pair | undefined): api.CopyStatus | undefined {
  if (!pair?.key.endsWith('/')) return undefined;
  try {
    const status = JSON.parse(pair.value.toString());
    return status.ID && status.From && status.State ? status : undefined;
  } catch {
    return undefined;
  }
}
