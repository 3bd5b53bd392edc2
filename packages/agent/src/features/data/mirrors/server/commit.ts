import type { CopyStatus } from '@konsul/client/api';
import {
  byteStringOf,
  bytesOf,
  fromByteString,
  toByteString,
} from '../../../../store/byte-string.js';
import type { CopyCommit, KeyChange } from '../commands.js';
import type { Content, Copy } from '../table.js';

/** A longer value of the source's folder key is cut, so that the status stays small. */
const SOURCE_BYTES_MAX = 2048;

/** The commit that takes a copy from one state to the next. */
export function commitOf(
  before: Pick<Copy, 'folder'>,
  copy: Copy,
  changes: readonly KeyChange[],
): CopyCommit {
  const keepsFolder = copy.folder === before.folder;
  const sent = keepsFolder ? { ...copy, folder: undefined } : copy;
  return { copy: sent, keepsFolder, status: statusOf(copy), changes };
}

/** The value of a copy's status key. It stays the same while the copy is current. */
function statusOf(copy: Copy): Uint8Array {
  const { state, confirmedAtWallMs, folder } = copy;
  const isAgeShown = state !== 'current' && confirmedAtWallMs > 0;
  const status: CopyStatus = {
    ID: copy.id,
    From: copy.datacenter,
    Prefix: fromByteString(copy.prefix),
    State: state,
    ...(copy.isPartial && { Partial: true }),
    ...(isAgeShown && { ConfirmedAt: new Date(confirmedAtWallMs).toISOString() }),
    ...(folder && { Source: sourceOf(folder) }),
  };
  return bytesOf(toByteString(JSON.stringify(status)));
}

function sourceOf({ value }: Content): NonNullable<CopyStatus['Source']> {
  const text = fromByteString(byteStringOf(value.subarray(0, SOURCE_BYTES_MAX)));
  if (!text.startsWith('{"ID":')) return text;
  try {
    return JSON.parse(text) as CopyStatus;
  } catch {
    return text;
  }
}
