import type { Raft } from '@konsul/raft';
import { LAST_FREE_BYTES } from '../../core/disk-plan.js';
import type { GroupView, ShortDisk } from '../../core/group-view.js';
import type { OwnServer } from '../../core/member.js';
import { type HeardDisk, shortDisksOf } from '../../core/short-disks.js';
import type { Measurement } from './disk-room.js';
import type { LocalServerParts } from './local-server.js';

/** These count ticks of 250 ms. A disk is measured at each one while it is short and the log grows. */
const MEASURE_TICKS = 4;
/** A follower's measurement reaches the other followers within this time. */
const REPORT_TICKS = 8;
/** A snapshot mostly makes room sooner. */
const FULL_MS = 1_500;
const FAILED_SNAPSHOT_PAUSE_MS = 5_000;
/** Raft's default. */
const LAGGING_BYTES_MAX = 1024 * 1024 * 1024;

/**
 * Fits the log and the snapshots to the voters' disks, and knows which of these are short. It refuses
 * nothing: only the store can tell new data from a delete.
 */
export class DiskLimits {
  /** This server's disk, unless that is ample. */
  own: ShortDisk | undefined;
  /** The voters' disks that are not ample. */
  short: readonly ShortDisk[] = [];
  readonly #parts: LocalServerParts;
  #heard: readonly HeardDisk[] = [];
  /** The directory's `appendedBytes` at the last ticks, oldest first. */
  #appended: number[] = [0];
  /** The log had grown by `appendedBytes` when the disk had room for `writableBytes` more. */
  #measured = { appendedBytes: 0, writableBytes: 0 };
  #idleTicks = MEASURE_TICKS;
  #fullSinceMs: number | undefined;
  #configured: { readonly raft: Raft<string>; readonly text: string } | undefined;
  #snapshot = { index: -1, appendedBytes: Number.NEGATIVE_INFINITY };
  #snapshotDueAtMs = 0;

  constructor(parts: LocalServerParts) {
    this.#parts = parts;
  }

  /** The growth of the log that the reports of `short` may not show yet. */
  get #unreportedBytes(): number {
    return this.#parts.directory.appendedBytes - (this.#appended[0] ?? 0);
  }

  /**
   * Whether the voters' logs can take a command before they are compacted.
   *
   * @param underWayBytes - the commands of all members that may not be in this server's log yet.
   */
  hasRoomFor(bytes: number, underWayBytes: number): boolean {
    const wantedBytes = this.#unreportedBytes + underWayBytes + bytes;
    return this.short.every(({ writableBytes = Infinity }) => wantedBytes <= writableBytes);
  }

  /** The reports of `view` may have changed. */
  follow(view: GroupView): void {
    this.#heard = shortDisksOf(view, this.#heard, this.#parts.host.clock.nowMs());
    this.short = this.#heard.map(({ disk }) => disk);
  }

  tick(raft: Raft<string>, { id, group }: OwnServer, count: number): void {
    const { directory, state } = this.#parts;
    const { appendedBytes } = directory;
    this.#appended = [...this.#appended, appendedBytes].slice(-REPORT_TICKS);
    // In a busy process a measurement takes far longer than the ticks that `hasRoomFor` allows for.
    const grownBytes = appendedBytes - this.#measured.appendedBytes;
    const measuredBytes = this.#measured.writableBytes;
    this.own &&= { ...this.own, measuredBytes, writableBytes: measuredBytes - grownBytes };
    this.#configure(raft);
    this.#idleTicks += count;
    const isUrgent = this.own !== undefined && this.#unreportedBytes > 0;
    if (!isUrgent && this.#idleTicks < MEASURE_TICKS) return;
    this.#idleTicks = 0;
    const { size } = state.storage;
    const nextSnapshotBytes = size && Math.ceil(size.bytes * size.snapshotRatio);
    const { snapshotIndex } = raft.status();
    void directory.measure(group, { snapshotIndex, nextSnapshotBytes }).then(() => {
      const measurement = directory.measurement;
      if (measurement === undefined || !raft.status().isRunning) return;
      this.note(id);
      this.#configure(raft);
      this.#snapshotIfUseful(raft, measurement);
    });
  }

  /** Takes the directory's last measurement into `own`. */
  note(id: string): void {
    const { directory, state, host } = this.#parts;
    if (directory.measurement === undefined) return;
    const { use, plan } = directory.measurement;
    const { logBytesMax } = plan;
    const writableBytes = directory.isLogWaiting ? 0 : plan.writableBytes;
    this.#measured = { appendedBytes: directory.appendedBytes, writableBytes };
    const nowMs = host.clock.nowMs();
    this.#fullSinceMs = writableBytes > 0 ? undefined : (this.#fullSinceMs ?? nowMs);
    const isFull = nowMs - (this.#fullSinceMs ?? nowMs) >= FULL_MS;
    const { freeBytes } = use;
    const { path } = directory;
    if (isFull && this.own?.isFull !== true)
      host.logger.warn('the disk is too full for new data and its snapshots; make room', {
        path,
        freeBytes,
      });
    if (!isFull && this.own?.isFull === true) host.logger.info('the disk has room again', { path });
    const bytesMax = Math.floor(plan.snapshotBytesMax / (state.storage.size?.snapshotRatio ?? 1));
    this.own =
      plan.isAmple && writableBytes > 0
        ? undefined
        : { id, path, freeBytes, logBytesMax, bytesMax, writableBytes, isFull };
  }

  /** A follower must have room for the leader's log, so all keep to the smallest bound. */
  #configure(raft: Raft<string>): void {
    const { directory } = this.#parts;
    const { logBytesMax: ownBytes, snapshotsKept = 2 } = directory.measurement?.plan ?? {};
    const bounds = this.short.map((disk) => disk.logBytesMax);
    const logBytesMax = Math.min(ownBytes ?? directory.logBytesMax, ...bounds);
    const isTight = snapshotsKept === 1 || logBytesMax < directory.logBytesMax;
    const laggingBytesMax = Math.min(LAGGING_BYTES_MAX, isTight ? logBytesMax : Infinity);
    const config = { logBytesMax, laggingBytesMax, snapshotsKept };
    const text = JSON.stringify(config);
    if (this.#configured?.raft === raft && this.#configured.text === text) return;
    this.#configured = { raft, text };
    raft.reload(config);
  }

  /** Raft counts only the log's bytes: it neither repeats a failed snapshot, nor sees that a state has shrunk. */
  #snapshotIfUseful(raft: Raft<string>, { use, plan }: Measurement): void {
    const { directory, host } = this.#parts;
    const { appendedBytes } = directory;
    const { snapshotIndex: index, appliedIndex } = raft.status();
    // The log's size since a snapshot of an earlier process is not known.
    if (this.#snapshot.index < 0) this.#snapshot = { ...this.#snapshot, index };
    if (this.#snapshot.index !== index) this.#snapshot = { index, appendedBytes };
    const isPressed = plan.writableBytes < plan.logBytesMax / 2;
    const freesLog = appendedBytes - this.#snapshot.appendedBytes >= plan.logBytesMax / 4;
    const hasShrunk = use.lastSnapshotBytes > 2 * use.nextSnapshotBytes + LAST_FREE_BYTES;
    const fits = use.nextSnapshotBytes + plan.segmentBytes < use.freeBytes;
    if (!isPressed || !(freesLog || hasShrunk) || !fits || appliedIndex <= index) return;
    if (host.clock.nowMs() < this.#snapshotDueAtMs) return;
    raft.takeSnapshot().catch(() => {
      this.#snapshotDueAtMs = host.clock.nowMs() + FAILED_SNAPSHOT_PAUSE_MS;
    });
  }
}
