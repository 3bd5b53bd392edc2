import type { ByteString } from '../../../store/byte-string.js';

/** The memory of a row besides its key and value, so that empty values are not free. */
const ROW_BYTES = 256;

/** A pair, or the tombstone of a deleted key. */
export interface StoredRow {
  readonly key: ByteString;
  readonly value?: Uint8Array;
}

/** The size of a row, as quotas count it. */
export function bytesOfRow({ key, value }: StoredRow): number {
  return ROW_BYTES + key.length + (value?.length ?? 0);
}
