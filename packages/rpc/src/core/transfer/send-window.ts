import { invariant } from '@konsul/runtime/core/internal';

/** The delay that a transfer may add to the queue of its link. */
const TARGET_MS = 150;
/** It fits into TCP's first flight, and takes 0.4 s at 256 kbit/s. */
const FIRST_WINDOW_BYTES = 12 * 1024;
const WINDOW_BYTES_MIN = 2 * 1024;
const WINDOW_BYTES_MAX = 16 * 1024 * 1024;
/** Added to each estimate, so that connections on one link drift towards equal shares. */
const SHARE_BYTES = 512;
/** After this long without a piece in flight, the link is measured again. */
const IDLE_MS = 5_000;

/** A piece takes about this long on the link. */
const PIECE_MS = 30;
const PIECE_BYTES_MIN = 1400;
const PIECE_BYTES_MAX = 64 * 1024;
const WRITE_BYTES_MAX = 1024 * 1024;
/** A probe is a piece that is small enough to show the delay of the link itself. */
const PROBE_BYTES = 256;

/** Pieces that leave within this time form a burst. */
const BURST_MS = 40;
/** A shorter burst is too easily distorted by jitter. */
const BURST_BYTES_MIN = 10 * 1024;
/** The error of a measured delay. */
const NOISE_MS = 2;
const GROWTH_MAX = 32;
/** A smaller difference between two delays means nothing. */
const JITTER_MS = 50;
/** The share by which two clocks may run apart. */
const CLOCK_DRIFT_MAX = 0.0002;

/**
 * A window is spread over most of a round trip. A burst would hold up the receipts of the other
 * direction, which would then send bursts too.
 */
const PACING_GAIN = 1.25;
/** A longer gap between two pieces would come from a round trip that included an outage. */
const GAP_MS_MAX = 250;
/** A piece may leave this early, since timers are coarse. */
const EARLY_MS = 5;
/** A busy sender may catch up by this much. */
const LATE_MS = 30;

/** In each period of wall time, senders that see a queue pause together, so that it empties. */
const PERIOD_MS = 5_000;
const PAUSE_MS = 300;

/** Behind the queue of other programs, which would starve it, a transfer keeps 192 kbit/s. */
const FLOOR_BYTES_PER_MS = 24;
/** An eighth of a cheap router's queue. */
const FLOOR_BYTES_MAX = 32 * 1024;

/** The state of the window when a piece left. */
export interface Departure {
  readonly bytes: number;
  readonly atMs: number;
  /** This and `burstBytes` include the piece. */
  readonly flightBytes: number;
  readonly burstBytes: number;
  readonly burstAtMs: number;
  readonly windowBytes: number;
  readonly isProbe: boolean;
}

interface Probe {
  readonly delayMs: number;
  readonly roundTripMs: number;
  readonly atMs: number;
}

/**
 * Limits the bytes in flight to those that the link carries in a round trip plus {@link TARGET_MS}.
 *
 * As in LEDBAT (RFC 6817), the queue is the one-way delay of a piece above the least such delay, so
 * neither the offset of the peer's clock nor traffic in the other direction counts. As in BBR, the
 * least delay is measured anew after a pause. Otherwise a sender would take a longer route for a queue,
 * and the queue of an earlier sender for the route. A queue that outlasts the pause is that of other
 * programs, and the window yields to it only down to a floor.
 */
export class SendWindow {
  #windowBytes = FIRST_WINDOW_BYTES;
  #flightBytes = 0;
  #pieceBytes = PIECE_BYTES_MIN;
  #baseDelayMs = Number.POSITIVE_INFINITY;
  #probe: Probe | undefined;
  #floorBytes = WINDOW_BYTES_MIN;
  /** The bytes that must arrive before a pause ends. */
  #drainBytes = 0;
  #roundTripMsMin = Number.POSITIVE_INFINITY;
  #queueMs = 0;
  #burstBytes = 0;
  #burstAtMs = Number.NEGATIVE_INFINITY;
  #receiptAtMs = Number.NEGATIVE_INFINITY;
  #period = 0;
  #resumeAtMs = Number.NEGATIVE_INFINITY;
  #isProbeDue = true;
  /** For how long receipts have shown a queue in this period. */
  #queuedMs = 0;
  /** The smoothed round trip, once the link has been full; before that, pieces leave in bursts. */
  #pacedRoundTripMs = 0;

  get isEmpty(): boolean {
    return this.#flightBytes === 0;
  }

  get pieceBytes(): number {
    return this.#pieceBytes;
  }

  get isProbeDue(): boolean {
    return this.#isProbeDue;
  }

  /** The time for the next piece. */
  get resumeAtMs(): number {
    return this.#resumeAtMs;
  }

  /**
   * The most bytes for one write. The peer reads a TLS record only as a whole, so the receipts for one
   * write do not show how the link has spread its pieces.
   */
  get writeBytesMax(): number {
    return this.#isProbeDue ? 1 : Math.min(this.#windowBytes / 2, WRITE_BYTES_MAX);
  }

  /** The bytes that may be in flight. */
  sizeAt(nowMs: number, wallMs: number): number {
    if (this.#flightBytes === 0 && nowMs - this.#receiptAtMs > IDLE_MS) this.#restart();
    this.#pauseIfDue(nowMs, wallMs);
    return this.#windowBytes;
  }

  /** The most bytes of the next piece; 0 until a receipt arrives or `resumeAtMs` comes. */
  allowance(nowMs: number, wallMs: number): number {
    const windowBytes = this.sizeAt(nowMs, wallMs);
    if (nowMs + EARLY_MS < this.#resumeAtMs || this.#drainBytes > 0) return 0;
    // A probe must not wait for a receipt, unless the window has just shrunk.
    const spareBytes = this.#isProbeDue ? this.#pieceBytes : 0;
    if (this.#flightBytes >= windowBytes + spareBytes) return 0;
    return this.#isProbeDue ? PROBE_BYTES : this.#pieceBytes;
  }

  /** Call it only after `allowance` has allowed a piece. */
  onSent(bytes: number, nowMs: number): Departure {
    const hasRoom = this.#flightBytes < this.#windowBytes + this.#pieceBytes;
    invariant(hasRoom, 'a piece leaves although the window is full');
    const gapMs = (bytes * this.#pacedRoundTripMs) / (this.#windowBytes * PACING_GAIN);
    this.#resumeAtMs = Math.max(this.#resumeAtMs, nowMs - LATE_MS) + Math.min(gapMs, GAP_MS_MAX);
    invariant(this.#resumeAtMs <= nowMs + PAUSE_MS, 'pacing holds the next piece for too long');
    const isProbe = this.#isProbeDue;
    this.#isProbeDue = false;
    return this.#depart(bytes, nowMs, isProbe);
  }

  /** Counts bytes that have left without waiting for `allowance`. */
  onPassed(bytes: number, nowMs: number): Departure {
    return this.#depart(bytes, nowMs, false);
  }

  #depart(bytes: number, nowMs: number, isProbe: boolean): Departure {
    if (nowMs - this.#burstAtMs > BURST_MS) {
      this.#burstAtMs = nowMs;
      this.#burstBytes = 0;
    }
    this.#burstBytes += bytes;
    this.#flightBytes += bytes;
    return {
      bytes,
      atMs: nowMs,
      flightBytes: this.#flightBytes,
      burstBytes: this.#burstBytes,
      burstAtMs: this.#burstAtMs,
      windowBytes: this.#windowBytes,
      isProbe,
    };
  }

  /** @param arrivedAtMs - on the peer's clock. */
  onReceipt(piece: Departure, arrivedAtMs: number, nowMs: number): void {
    const delayMs = arrivedAtMs - piece.atMs;
    const roundTripMs = Math.max(1, nowMs - piece.atMs);
    this.#flightBytes -= piece.bytes;
    this.#drainBytes = Math.max(0, this.#drainBytes - piece.bytes);
    invariant(this.#flightBytes >= 0, 'more bytes were confirmed than sent');
    this.#roundTripMsMin = Math.min(this.#roundTripMsMin, roundTripMs);
    if (piece.isProbe) this.#onProbe({ delayMs, roundTripMs, atMs: nowMs });
    this.#baseDelayMs = Math.min(this.#baseDelayMs, delayMs);
    this.#queueMs = Math.min(delayMs - this.#baseDelayMs, roundTripMs);
    const isQueued = this.#queueMs > JITTER_MS;
    if (isQueued) this.#queuedMs += Math.min(nowMs - this.#receiptAtMs, PAUSE_MS / 2);
    this.#receiptAtMs = nowMs;
    if (this.#pacedRoundTripMs > 0)
      this.#pacedRoundTripMs += (roundTripMs - this.#pacedRoundTripMs) / 8;
    else if (isQueued) this.#pacedRoundTripMs = roundTripMs;
    // The average alone would remember an outage for dozens of pieces.
    this.#pacedRoundTripMs = Math.min(this.#pacedRoundTripMs, 2 * (roundTripMs + TARGET_MS));
    this.#resize(piece, roundTripMs);
    // NaN passes through `clamp`, and would turn every limit off.
    const isSized = this.#windowBytes >= WINDOW_BYTES_MIN && this.#pieceBytes >= PIECE_BYTES_MIN;
    invariant(isSized, 'the window or its pieces are below their least size');
  }

  #pauseIfDue(nowMs: number, wallMs: number): void {
    const period = Math.floor(wallMs / PERIOD_MS);
    if (period === this.#period) return;
    if (this.#queuedMs >= PAUSE_MS) {
      this.#resumeAtMs = nowMs + period * PERIOD_MS + PAUSE_MS - wallMs;
      this.#isProbeDue = true;
      // A longer queue might be our own, and the probe must show only that of others.
      if (this.#queueMs > PAUSE_MS) this.#drainBytes = this.#flightBytes;
    }
    this.#period = period;
    this.#queuedMs = 0;
  }

  /** A longer delay is the route's if two probes in a row agree on it. A queue is not that steady. */
  #onProbe(probe: Probe): void {
    const last = this.#probe;
    this.#probe = probe;
    if (last === undefined) return;
    const isSteady = Math.abs(probe.delayMs - last.delayMs) < JITTER_MS;
    if (isSteady) this.#baseDelayMs = last.delayMs;
    this.#baseDelayMs += (probe.atMs - last.atMs) * CLOCK_DRIFT_MAX;
    // A single slow probe may have met an outage.
    const roundTripMs = Math.min(probe.roundTripMs, last.roundTripMs);
    const isShared = roundTripMs > this.#roundTripMsMin + TARGET_MS;
    const floorBytes = isShared ? roundTripMs * FLOOR_BYTES_PER_MS : 0;
    this.#floorBytes = clamp(floorBytes, WINDOW_BYTES_MIN, FLOOR_BYTES_MAX);
  }

  #resize(piece: Departure, roundTripMs: number): void {
    const spanMs = roundTripMs - this.#queueMs + TARGET_MS;
    const carriedBytes = (piece.flightBytes / roundTripMs) * spanMs + SHARE_BYTES;
    // A shaper lets the first bytes pass at once. So growth is slow where round trips are cheap.
    const growthMax = clamp(this.#roundTripMsMin * 0.6, 1, GROWTH_MAX);
    const wantedBytes = Math.max(carriedBytes, this.#burstEstimate(piece, roundTripMs));
    const estimate = Math.min(
      wantedBytes,
      piece.flightBytes * GROWTH_MAX,
      piece.windowBytes + piece.flightBytes * growthMax,
    );
    // An estimate is a lower bound unless there is a queue: the sender may have had little to send.
    const isFull = this.#queueMs > TARGET_MS;
    const windowBytes = isFull ? estimate : Math.max(estimate, this.#windowBytes);
    this.#windowBytes = clamp(windowBytes, this.#floorBytes, WINDOW_BYTES_MAX);
    const pieceBytes = Math.floor((this.#windowBytes * PIECE_MS) / spanMs);
    this.#pieceBytes = clamp(pieceBytes, PIECE_BYTES_MIN, PIECE_BYTES_MAX);
  }

  /**
   * The time over which the link has spread a burst gives its rate within one round trip. The window
   * covers only part of a long round trip, since it will leave as a burst itself.
   */
  #burstEstimate({ burstBytes, burstAtMs, atMs }: Departure, roundTripMs: number): number {
    if (burstBytes < BURST_BYTES_MIN) return 0;
    // A receiver that was busy reads a burst at once, and only the round trip shows that.
    const lateMs = Math.max(this.#queueMs, roundTripMs - this.#roundTripMsMin);
    const bytesPerMs = burstBytes / (atMs - burstAtMs + lateMs + NOISE_MS);
    return bytesPerMs * (TARGET_MS + Math.min(this.#roundTripMsMin, 2 * TARGET_MS));
  }

  #restart(): void {
    this.#windowBytes = FIRST_WINDOW_BYTES;
    this.#pieceBytes = PIECE_BYTES_MIN;
    this.#queuedMs = 0;
    this.#pacedRoundTripMs = 0;
    this.#isProbeDue = true;
  }
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
