import type { Operation } from '../core/commands.js';
import { ownerOf } from '../core/keys.js';
import type { Write } from '../core/map-operations.js';
import { boundedBytes } from '../core/room.js';
import { rowBytes, type StoreState } from '../core/rows.js';

type CacheWrite = Pick<Write, 'key' | 'mapBytesMax'>;

const LONGEST_SUM = String(-Number.MAX_SAFE_INTEGER);

/**
 * Lowers the bounds of the maps that an operation writes, so that they evict instead of making the store
 * pass `bytesMax`. The bounds are part of the command, so every replica evicts the same rows.
 */
export function evictingWithin(
  operation: Operation,
  state: StoreState,
  bytesMax: number,
): Operation {
  const roomBytes = Math.max(0, bytesMax - boundedBytes(state));
  const lowered = <One extends CacheWrite>(write: One, neededBytes: number): One => {
    const mapBytes = state.usage.get(ownerOf(write.key))?.bytes ?? 0;
    // The log leaves expiries out when it adds up the evicted rows, so the map gives up some more.
    const mapBytesMax = mapBytes + roomBytes - neededBytes;
    // A write that no eviction makes room for is refused for the store's size, not for the map's.
    const helps = mapBytesMax >= neededBytes && mapBytesMax < (write.mapBytesMax ?? 0);
    return helps ? { ...write, mapBytesMax } : write;
  };
  if (operation.type === 'set') return lowered(operation, sizeOf(operation));
  if (operation.type === 'increment')
    return lowered(operation, sizeOf({ key: operation.key, value: LONGEST_SUM }));
  if (operation.type !== 'commit') return operation;
  const neededBytes = operation.commit.writes.reduce((sum, one) => sum + sizeOf(one), 0);
  const writes = operation.commit.writes.map((one) => lowered(one, neededBytes));
  return { ...operation, commit: { ...operation.commit, writes } };
}

/** The most that a write adds to its map. */
function sizeOf({ key, value }: Pick<Write, 'key' | 'value'>): number {
  return value === null ? 0 : rowBytes({ key, value, endsAt: 0 });
}
