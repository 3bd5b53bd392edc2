import { TransferMeter } from '../../core/flow/transfer-meter.js';
import type { AnswerLimit, Pull } from '../../core/index.js';
import { DATACENTER_COUNT_MAX } from '../../wire/limits.js';
import { type RangeRequest, type Trailer, withTrailer } from '../../wire/trailer-codec.js';
import { NOTHING } from '../letters.js';
import { shortDigest } from './member-lists.js';

/** About a thousand small items, which are read in a short turn. */
const SMALL_ANSWER_BYTES = 262_144;
const ITEM_COUNT_MAX = 5_000;
/** The memory for kept answers. The members share it evenly, since one write wakes all their pulls. */
const KEPT_BYTES_MAX = 67_108_864;
const KEEP_MS = 3_600_000;
/** An answer that cannot be fetched in ranges should take this long, so that heartbeats pass. */
const WHOLE_ANSWER_MS = 1_500;
const WHOLE_BYTES_START = 32_768;
const WHOLE_BYTES_MIN = 16_384;

/** The last answer to a datacenter's pull. */
interface Upload {
  readonly totalBytes: number;
  readonly laterBytes: number;
  readonly kept: { readonly id: string; readonly bytes: Uint8Array } | undefined;
  usedAtMs: number;
}

interface SealedAnswer {
  readonly bytes: Uint8Array;
  readonly laterBytes: number;
  /** Undefined if the requester cannot fetch ranges. */
  readonly burstBytes: number | undefined;
}

/** Sizes the answers to pulls, and keeps a large one until its requester has fetched all of it. */
export class Uploads {
  readonly meter: TransferMeter = new TransferMeter();
  readonly #uploads: Map<string, Upload> = new Map();
  readonly #memberCount: () => number;

  constructor(memberCount: () => number) {
    this.#memberCount = memberCount;
  }

  /** Releases the former answer to a datacenter, and returns the limit for the next. */
  begin(from: string, pull: Pull, { burstBytes, isNear }: Trailer, nowMs: number): AnswerLimit {
    const last = this.#uploads.get(from);
    this.#uploads.delete(from);
    // Ranges are requested in any order, so only the next pull shows that a transfer has ended.
    if (last?.laterBytes === 0) this.meter.note(from, 0, 0, nowMs);
    if (burstBytes === undefined) {
      const bytes = wholeBytesAfter(pull.by === undefined ? undefined : last, nowMs);
      // A write should not be split, but a pull that does not wait may follow a failure.
      const writeBytes = pull.waitMs > 0 ? SMALL_ANSWER_BYTES : 0;
      return { bytes, itemCount: ITEM_COUNT_MAX, writeBytes };
    }
    const bytes = Math.max(
      SMALL_ANSWER_BYTES,
      isNear === true ? 0 : KEPT_BYTES_MAX / this.#memberCount(),
    );
    return { bytes, itemCount: ITEM_COUNT_MAX };
  }

  /** Returns the whole answer, or else its first range. */
  send(to: string, answer: SealedAnswer, nowMs: number): Uint8Array {
    const { bytes, laterBytes, burstBytes = bytes.length } = answer;
    const totalBytes = bytes.length;
    if (this.#uploads.size >= DATACENTER_COUNT_MAX) return bytes;
    const kept = totalBytes > burstBytes ? { id: shortDigest(bytes), bytes } : undefined;
    this.#uploads.set(to, { totalBytes, laterBytes, kept, usedAtMs: nowMs });
    if (kept) return this.range(to, { id: kept.id, offset: 0, length: burstBytes }, nowMs);
    this.meter.note(to, totalBytes, laterBytes, nowMs);
    return withTrailer(bytes, { laterBytes });
  }

  /** Returns no bytes if that answer is not kept. */
  range(to: string, { id, offset, length }: RangeRequest, nowMs: number): Uint8Array {
    const upload = this.#uploads.get(to);
    if (upload?.kept?.id !== id || offset + length > upload.totalBytes) return NOTHING;
    const { kept, totalBytes, laterBytes } = upload;
    upload.usedAtMs = nowMs;
    this.meter.note(to, length, totalBytes - offset - length + laterBytes, nowMs);
    const data = kept.bytes.subarray(offset, offset + length);
    return withTrailer(NOTHING, { range: { id, totalBytes, data }, laterBytes });
  }

  expire(nowMs: number): void {
    for (const [to, { usedAtMs }] of this.#uploads) {
      if (nowMs - usedAtMs > KEEP_MS) this.#uploads.delete(to);
    }
  }
}

/** The time from one answer to the next pull shows the rate of the link. */
function wholeBytesAfter(last: Upload | undefined, nowMs: number): number {
  if (last === undefined) return WHOLE_BYTES_START;
  const fitting = (last.totalBytes * WHOLE_ANSWER_MS) / Math.max(1, nowMs - last.usedAtMs);
  return Math.min(SMALL_ANSWER_BYTES, Math.max(WHOLE_BYTES_MIN, fitting));
}
