const KIB = 1024;
const MIB = 1024 * KIB;
/** Sizes are rounded to this, so that a file system's own records change no bound. */
const STEP_BYTES = 64 * KIB;
/** With this much free besides some snapshots, no writer fills a disk between two reports. */
const AMPLE_BYTES = 1024 * MIB;
const LOG_SHARE = 1 / 8;
const LOG_BYTES_MIN = 256 * KIB;
/** The room for the entries that are written during a snapshot. */
const BURST_SHARE = 1 / 8;
const BURST_BYTES_MAX = 256 * MIB;
/** The last snapshot, the next one, and the quarter of a snapshot that the log may reach between them. */
const SNAPSHOT_FACTOR = 2.25;
const SEGMENT_BYTES_MIN = 32 * KIB;
const SEGMENT_BYTES_MAX = 16 * MIB;
const RESERVE_SHARE = 1 / 16;
const RESERVE_BYTES_MAX = 4 * MIB;
/** Below this, the log's next segment or `server.json` may need the reserve. */
export const LAST_FREE_BYTES: number = 256 * KIB;

/** One measurement of a server's directory. */
export interface DiskUse {
  readonly freeBytes: number;
  /** The free space and all files that the server may remove: its log, snapshots and reserve. */
  readonly roomBytes: number;
  readonly logBytes: number;
  readonly lastSnapshotBytes: number;
  /** An estimate. */
  readonly nextSnapshotBytes: number;
}

/** The sizes with which a server always has room for its next snapshot. */
export interface DiskPlan {
  /** The disk sets no bound. */
  readonly isAmple: boolean;
  readonly logBytesMax: number;
  readonly segmentBytes: number;
  readonly snapshotsKept: number;
  readonly reserveBytes: number;
  /** The largest snapshot that can be replaced again and again. */
  readonly snapshotBytesMax: number;
  /** The new data that the log may take before it is compacted. Not above 0 if there is no room. */
  readonly writableBytes: number;
}

/** The log frees only whole segments, so they must be small beside its bound. */
export function segmentBytesOf(logBytesMax: number): number {
  return Math.min(SEGMENT_BYTES_MAX, Math.floor(logBytesMax / 8));
}

/**
 * @param givenLogBytesMax - the option, which a small disk lowers.
 * @param steadyRoomBytes - the room without the dips of single measurements, for the lasting bounds.
 */
export function planOf(
  use: DiskUse,
  givenLogBytesMax: number,
  steadyRoomBytes: number = use.roomBytes,
): DiskPlan {
  const { freeBytes, lastSnapshotBytes, nextSnapshotBytes } = use;
  const shareOf = (share: number): number => rounded(steadyRoomBytes * share);
  const logBytesMax = Math.min(givenLogBytesMax, Math.max(LOG_BYTES_MIN, shareOf(LOG_SHARE)));
  const reserveBytes = Math.min(RESERVE_BYTES_MAX, shareOf(RESERVE_SHARE));
  const segmentBytes = Math.min(
    segmentBytesOf(logBytesMax),
    Math.max(SEGMENT_BYTES_MIN, rounded(freeBytes / 4)),
  );
  const otherBytes = logBytesMax + reserveBytes + Math.min(BURST_BYTES_MAX, shareOf(BURST_SHARE));
  const snapshotBytesMax = rounded(Math.max(0, steadyRoomBytes - otherBytes) / SNAPSHOT_FACTOR);

  const largerBytes = Math.max(lastSnapshotBytes, nextSnapshotBytes);
  const takenBytes = use.logBytes + segmentBytes + reserveBytes + LAST_FREE_BYTES;
  const spareBytes = use.roomBytes - takenBytes - largerBytes - nextSnapshotBytes;
  // New data takes room in the log and in two snapshots, until the state has reached its bound.
  const growthBytes = 2 * Math.max(0, snapshotBytesMax - nextSnapshotBytes);
  const isLogCut = logBytesMax < givenLogBytesMax;
  return {
    isAmple: !isLogCut && freeBytes >= AMPLE_BYTES + 4 * largerBytes,
    logBytesMax,
    segmentBytes,
    snapshotsKept: isLogCut || steadyRoomBytes < 4 * largerBytes + otherBytes ? 1 : 2,
    reserveBytes,
    snapshotBytesMax,
    writableBytes: Math.floor(Math.max(spareBytes / 3, spareBytes - growthBytes)),
  };
}

function rounded(bytes: number): number {
  return Math.floor(bytes / STEP_BYTES) * STEP_BYTES;
}
