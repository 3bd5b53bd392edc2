/** A position in an array of bytes. */
export interface BytesAt {
  readonly bytes: Uint8Array;
  readonly start: number;
}

/** Whether `length` bytes are equal at both positions. Both arrays must be long enough. */
export function sameBytes(one: BytesAt, other: BytesAt, length: number): boolean {
  const { bytes: left, start: leftStart } = one;
  const { bytes: right, start: rightStart } = other;
  let index = 0;
  // Comparing four bytes at a time takes a third of the time.
  for (; index + 3 < length; index += 4) {
    const leftAt = leftStart + index;
    const rightAt = rightStart + index;
    const difference =
      ((left[leftAt] as number) ^ (right[rightAt] as number)) |
      ((left[leftAt + 1] as number) ^ (right[rightAt + 1] as number)) |
      ((left[leftAt + 2] as number) ^ (right[rightAt + 2] as number)) |
      ((left[leftAt + 3] as number) ^ (right[rightAt + 3] as number));
    if (difference !== 0) return false;
  }
  for (; index < length; index += 1) {
    if (left[leftStart + index] !== right[rightStart + index]) return false;
  }
  return true;
}

/**
 * A hash for tables whose size is a power of two. It consumes two bytes per step to halve the
 * number of multiplications, each of which must wait for the previous one.
 */
export function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  let offset = start;
  for (; offset + 1 < end; offset += 2) {
    const pair = ((bytes[offset] as number) << 8) | (bytes[offset + 1] as number);
    hash = (Math.imul(hash, 0x01000193) + pair) | 0;
  }
  if (offset < end) hash = (Math.imul(hash, 0x01000193) + (bytes[offset] as number)) | 0;
  hash ^= hash >>> 15;
  return hash ^ (hash >>> 7);
}
