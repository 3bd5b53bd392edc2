import {
  type ByteStream,
  labelMessage,
  type Metrics,
  type OccasionalLog,
  wantsLabels,
} from '@konsul/runtime/internal';
import { FrameDecoder } from '../core/index.js';
import type { CallProgress } from '../core/progress.js';
import type { WireFrame } from '../core/transfer/transfer-frame.js';
import { decodeRpcFrame, encodeRpcFrame, responseIdOf } from '../wire/frame-codec.js';
import { frameLabel } from './labels.js';

export interface FrameChannelOptions {
  readonly stream: ByteStream;
  /** The longest accepted frame, in bytes. */
  readonly frameBytesMax: number;
  /**
   * If true, stop reading while our writes are backed up, so that a peer that does not read its
   * answers cannot send more requests.
   */
  readonly isReadingPausedWhenBlocked: boolean;
  readonly metrics: Metrics;
  /**
   * The rate-limited log for warnings. All connections share it, because a refused peer may
   * reconnect at once and would flood a log per connection.
   */
  readonly occasionalLog: OccasionalLog;
  readonly onFrame: (frame: WireFrame) => void;
  /** Bytes arrived that do not complete a frame. */
  readonly onPartialFrame: () => void;
  readonly onProgress?: (id: number, progress: CallProgress) => void;
  /** `isBlocked` has changed. */
  readonly onBlocked: (isBlocked: boolean) => void;
  /** Called once, when nothing more will arrive. */
  readonly onClosed: (reason: string) => void;
}

/**
 * If a piece has filled the buffer, reading goes on until other frames have added this much. The
 * window limits the pieces, and the peer's receipts and heartbeats show that they arrive.
 */
const SPARE_BYTES = 64 * 1024;

/**
 * Frames of protocol `rpc` over a byte stream. A peer that sends anything else is disconnected and
 * counted under `rpc.session.rejected`.
 */
export class FrameChannel {
  readonly #options: FrameChannelOptions;
  readonly #decoder: FrameDecoder;
  #writtenBytes = 0;
  /** The bytes of the incomplete frame that were reported as progress. */
  #reportedBytes = 0;
  #isBlocked = false;
  #spareBytes = 0;
  #rejected: string | undefined;
  #isEnded = false;
  #isClosed = false;

  constructor(options: FrameChannelOptions) {
    this.#options = options;
    this.#decoder = new FrameDecoder({ frameBytesMax: options.frameBytesMax });
    options.stream.setHandlers({
      data: (bytes) => this.#onData(bytes),
      // Close the connection when the peer closes its half: calls need both directions.
      end: () => options.stream.destroy(),
      drain: () => this.#onDrain(),
      close: (error) => this.#onClose(error),
    });
  }

  /** True while written bytes wait because the peer reads too slowly. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  send(frame: WireFrame): void {
    if (this.#isEnded) return;
    const { stream, isReadingPausedWhenBlocked } = this.#options;
    const bytes = encodeRpcFrame(frame);
    if (wantsLabels()) labelMessage(bytes, frameLabel(frame));
    this.#writtenBytes += bytes.length;
    const wasBlocked = this.#isBlocked;
    if (stream.write(bytes) && !wasBlocked) return;
    this.#isBlocked = true;
    if (!wasBlocked) this.#spareBytes = frame.type === 'piece' ? SPARE_BYTES : 0;
    if (frame.type !== 'piece' && this.#spareBytes >= 0) {
      this.#spareBytes -= bytes.length;
      if (isReadingPausedWhenBlocked && this.#spareBytes < 0) stream.pause();
    }
    if (!wasBlocked) this.#options.onBlocked(true);
  }

  /** Sends the queued frames and closes. */
  end(): void {
    this.#isEnded = true;
    this.#options.stream.end();
    // An ended stream never drains, and the peer's end waits behind its receipts.
    if (this.#isBlocked) this.#options.stream.resume();
  }

  /** Closes at once. */
  destroy(): void {
    this.#options.stream.destroy();
  }

  #onData(bytes: Uint8Array): void {
    this.#decoder.push(bytes);
    let hasFrame = false;
    while (this.#rejected === undefined) {
      const payload = this.#decoder.next();
      if (payload === undefined) break;
      hasFrame = true;
      const frame = decodeRpcFrame(payload);
      if (frame === undefined) {
        this.reject('frame-malformed');
        return;
      }
      if (
        frame.type === 'response' &&
        (this.#reportedBytes > 0 || (frame.more && frame.body.length > 0))
      )
        this.#report(frame.id, payload.length, 0);
      this.#reportedBytes = 0;
      this.#options.onFrame(frame);
    }
    if (this.#decoder.rejected !== undefined) this.reject(this.#decoder.rejected);
    else if (!hasFrame) this.#options.onPartialFrame();
    if (!hasFrame) this.#reportPartial();
  }

  /** Reports the progress of an answer that is not sent in pieces. */
  #reportPartial(): void {
    const partial = this.#decoder.peek();
    if (partial === undefined) return;
    const id = responseIdOf(partial.payload);
    if (id !== undefined) this.#report(id, partial.payload.length, partial.leftBytes);
  }

  #report(id: number, arrivedBytes: number, leftBytes: number): void {
    this.#options.onProgress?.(id, { bytes: arrivedBytes - this.#reportedBytes, leftBytes });
    this.#reportedBytes = arrivedBytes;
  }

  /** Disconnects a peer that has broken the protocol. */
  reject(reason: string): void {
    if (this.#rejected !== undefined) return;
    this.#rejected = reason;
    const { metrics, occasionalLog, stream } = this.#options;
    const address = stream.remote.host;
    metrics.increment('rpc.session.rejected', 1, { reason });
    const message = 'a message on the server port was refused';
    occasionalLog.warn(`session ${reason} ${address}`, message, { reason, address });
    stream.destroy();
  }

  #onDrain(): void {
    if (!this.#isBlocked) return;
    this.#isBlocked = false;
    if (this.#options.isReadingPausedWhenBlocked) this.#options.stream.resume();
    this.#options.onBlocked(false);
  }

  #onClose(error: Error | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#options.onClosed(this.#rejected ?? error?.message ?? 'the connection was closed');
  }
}
