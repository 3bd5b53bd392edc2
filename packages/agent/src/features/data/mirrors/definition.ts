import type { CopyState } from '@konsul/client/api';
import { DATACENTER_NAME, DATACENTER_NAME_WORDS } from '../../../config/datacenter-name.js';
import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import type { Copy, MirrorDefinition } from './table.js';

/** Stands for the name of the source in a destination. */
const PLACEHOLDER = '{datacenter}';
const FOLDER_BYTES_MAX = 512;

export const DEFAULT_BYTES_MAX = 1_048_576;

/** A folder as people type it, in its stored form: without a slash in front, and with one at the end. */
export function asFolder(given: string): string {
  const folder = given
    .trim()
    .replace(/^\/+/, '')
    .replace(/\{datacenter\}/gi, PLACEHOLDER);
  return folder === '' || folder.endsWith('/') ? folder : `${folder}/`;
}

export function isPattern(from: string): boolean {
  return from.includes('*');
}

/** Whether a name is the given one, or fits the given pattern. */
export function matches(from: string, datacenter: string): boolean {
  const [first = '', ...inner] = from.split('*');
  const last = inner.pop();
  if (last === undefined) return from === datacenter;
  let at = first.length;
  for (const part of inner) {
    const found = datacenter.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return datacenter.startsWith(first) && datacenter.slice(at).endsWith(last);
}

/** The folder of one source's copy. */
export function destinationOf({ to }: Pick<MirrorDefinition, 'to'>, source: string): ByteString {
  return to.replaceAll(PLACEHOLDER, source);
}

/** A copy before its first commit. */
export function emptyCopy(
  mirror: MirrorDefinition,
  datacenter: string,
  id: string,
  nowWallMs: number,
): Copy {
  return {
    key: destinationOf(mirror, datacenter),
    id,
    mirrorId: mirror.id,
    datacenter,
    prefix: mirror.prefix,
    createdAtWallMs: Math.floor(nowWallMs),
    confirmedAtWallMs: 0,
    revision: 0,
    state: 'copying',
    isPartial: false,
    isFromBackup: false,
    since: 0,
    source: undefined,
    successor: undefined,
    folder: undefined,
  };
}

/** Whether a copy has stopped to keep keys that its source would delete or change. */
export function awaitsAcceptance(state: CopyState | undefined): boolean {
  return state === 'replaced' || state === 'differs';
}

/** The prefix that the folders of all copies of a mirror have. */
export function rootOf({ to }: Pick<MirrorDefinition, 'to'>): ByteString {
  return to.split(PLACEHOLDER, 1)[0] ?? '';
}

export function quoted(key: ByteString): string {
  return JSON.stringify(fromByteString(key));
}

/** Says why a datacenter cannot have this mirror in any state. */
export function definitionProblem(
  { from, prefix, to }: MirrorDefinition,
  own: string,
): string | undefined {
  if (!DATACENTER_NAME.test(from.replaceAll('*', 'a'))) {
    return `From must be one datacenter or a pattern with *, of ${DATACENTER_NAME_WORDS}, got ${JSON.stringify(from)}`;
  }
  if (from === own) return `From must be another datacenter than this one, "${own}"`;
  if (/[{}]/.test(destinationOf({ to }, ''))) {
    return `To has no placeholder but ${PLACEHOLDER}, got ${quoted(to)}`;
  }
  if (isPattern(from) && !to.includes(PLACEHOLDER)) {
    return `To must contain ${PLACEHOLDER}, so that each source of "${from}" gets a folder of its own, got ${quoted(to)}`;
  }
  if (prefix.includes(PLACEHOLDER)) {
    return `Prefix is the same at all sources, and cannot contain ${PLACEHOLDER}`;
  }
  return folderProblem('Prefix', prefix) ?? folderProblem('To', to);
}

function folderProblem(field: string, folder: ByteString): string | undefined {
  if (!folder.endsWith('/')) return `${field} must be a folder, such as "app/"`;
  if (/[*\p{Cc}]|(^|\/)\.{0,2}\//u.test(fromByteString(folder))) {
    return `${field} must be a folder without *, control characters, and empty or dot segments, got ${quoted(folder)}`;
  }
  if (folder.length > FOLDER_BYTES_MAX) {
    return `${field} must have at most ${FOLDER_BYTES_MAX} bytes, got ${folder.length}`;
  }
  if (!folder.startsWith(GLOBAL_PREFIX)) return undefined;
  return `${field} cannot lie below "${GLOBAL_PREFIX}", whose keys belong to the federation`;
}
