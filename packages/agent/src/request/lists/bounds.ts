const MIB = 1_048_576;
/** Each cache of lists grows to this share of the heap. */
const HEAP_SHARE = 1 / 16;
const BYTES_MAX = 1024 * MIB;

/** The memory for long lists. */
export interface ListBounds {
  /** For the lists that a server has chunked. */
  readonly sharedBytes: number;
  /** For the lists that an agent has read from others. */
  readonly heldBytes: number;
}

export function listBoundsOf(memory: {
  readonly cacheShare?: number | undefined;
  readonly heapLimitBytes?: number | undefined;
}): ListBounds {
  const { cacheShare = 1, heapLimitBytes = 0 } = memory;
  const grown = Math.min(BYTES_MAX, heapLimitBytes * HEAP_SHARE);
  return {
    sharedBytes: Math.max(128 * MIB * cacheShare, grown),
    heldBytes: Math.max(32 * MIB * cacheShare, grown),
  };
}
