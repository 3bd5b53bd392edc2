import type { Cancel, Clock } from '@konsul/runtime';
import type { Frame, RequestFrame, ResponseFrame } from '../core/index.js';
import type { CallProgress } from '../core/progress.js';
import { PieceAssembler } from '../core/transfer/piece-assembler.js';
import { PieceSender, type SendOrder } from '../core/transfer/piece-sender.js';
import type { PieceFrame, WireFrame } from '../core/transfer/transfer-frame.js';
import { FrameChannel, type FrameChannelOptions } from './frame-channel.js';
import { meterOf } from './sockets.js';

/** The latest signs of life on a connection, on the monotonic clock; `-Infinity` for never. */
export interface PeerContact {
  /** Any bytes arrived. */
  readonly heardAtMs: number;
  /** The peer confirmed a piece of a request, or a ping. */
  readonly confirmedAtMs: number;
}

export interface CallChannelOptions extends Omit<FrameChannelOptions, 'onFrame'> {
  /** Whether large bodies travel in pieces. */
  readonly isPaced: boolean;
  readonly clock: Clock;
  /** Gives a frame its form on the wire when it leaves, or drops it. */
  readonly toWire?: ((frame: WireFrame) => WireFrame | undefined) | undefined;
  /** Gives the call of an id that has arrived with progress. */
  readonly callIdOf?: ((wireId: number) => number) | undefined;
  readonly onFrame: (frame: Frame, isAssembled: boolean) => void;
  /** The request with this id follows in pieces. */
  readonly onAnnounced?: (id: number) => void;
  /** A queued frame of this call has left, or was dropped. */
  readonly onDequeued?: (id: number) => void;
}

const UNORDERED: SendOrder = { isOrdered: false };

/**
 * The frames of a session over a connection, with large bodies in pieces if the connection is paced.
 * It drives a {@link PieceSender} and a {@link PieceAssembler}.
 */
export class CallChannel {
  readonly #options: CallChannelOptions;
  readonly #frames: FrameChannel;
  readonly #sender: PieceSender | undefined;
  readonly #assembler: PieceAssembler | undefined;
  readonly #openedAtMs: number;
  #confirmedAtMs = Number.NEGATIVE_INFINITY;
  #cancelPause: Cancel | undefined;
  #isPumpDue = false;
  #isEndDue = false;
  #isClosed = false;

  constructor(options: CallChannelOptions) {
    this.#options = options;
    this.#openedAtMs = options.clock.nowMs();
    if (options.isPaced) {
      this.#sender = new PieceSender();
      this.#assembler = new PieceAssembler(options.frameBytesMax);
      meterOf(options.stream)?.addQueue(this);
    }
    this.#frames = new FrameChannel({
      ...options,
      onFrame: (frame) => this.#onFrame(frame),
      onProgress: (id, progress) => options.onProgress?.(this.#callIdOf(id), progress),
      onBlocked: (isBlocked) => {
        options.onBlocked(isBlocked);
        this.#pumpSoon();
      },
      onClosed: (reason) => {
        this.#isClosed = true;
        this.#cancelPause?.();
        options.onClosed(reason);
      },
    });
  }

  /** True while written bytes wait because the peer reads too slowly. */
  get isBlocked(): boolean {
    return this.#frames.isBlocked;
  }

  /** The bytes of the bodies that wait for the window. */
  get queuedBytes(): number {
    return this.#isClosed ? 0 : (this.#sender?.queuedBytes ?? 0);
  }

  /** Bytes that are written but still buffered. The stream's own count includes the queued ones. */
  get bufferedBytes(): number {
    return this.#options.stream.bufferedBytes - this.queuedBytes;
  }

  /** Bytes that have left the buffer since the connection was opened. */
  get sentBytes(): number {
    return this.#frames.writtenBytes - this.bufferedBytes;
  }

  get confirmedAtMs(): number {
    return this.#confirmedAtMs;
  }

  hasQueued(id: number): boolean {
    return this.#sender?.has(id) === true;
  }

  send(frame: WireFrame, order: SendOrder = UNORDERED): void {
    const sender = this.#sender;
    if (sender === undefined || (frame.type !== 'request' && frame.type !== 'response')) {
      this.#write(frame);
      return;
    }
    const { clock } = this.#options;
    for (const ready of sender.add(frame, order, clock.nowMs(), clock.wallMs())) this.#write(ready);
    if (sender.has(frame.id)) this.#pumpSoon();
  }

  /** Forgets the queued frames of a call. */
  drop(id: number): void {
    if (!this.hasQueued(id)) return;
    const discard = this.#sender?.drop(id);
    if (discard !== undefined) this.#write(discard);
    this.#onDequeued(id);
  }

  /** Writes the small frames that wait for the window. */
  flush(): void {
    const frames = this.#sender?.flush() ?? [];
    for (const frame of frames) this.#write(frame);
    for (const { id } of frames) this.#onDequeued(id);
  }

  /** Sends the queued frames and closes. */
  end(): void {
    this.#isEndDue = this.#sender?.isEmpty === false;
    if (!this.#isEndDue) this.#frames.end();
  }

  /** Closes at once. */
  destroy(): void {
    this.#frames.destroy();
  }

  #write(frame: WireFrame): void {
    const { toWire } = this.#options;
    const sent = toWire === undefined ? frame : toWire(frame);
    if (sent !== undefined) this.#frames.send(sent);
  }

  #callIdOf(wireId: number): number {
    return this.#options.callIdOf?.(wireId) ?? wireId;
  }

  #onFrame(frame: WireFrame): void {
    const { onFrame, onAnnounced, clock } = this.#options;
    switch (frame.type) {
      case 'request':
      case 'response':
        this.#onBodyFrame(frame);
        return;
      case 'announce':
        onAnnounced?.(frame.id);
        return;
      case 'piece':
        this.#onPiece(frame);
        return;
      case 'receipt':
        this.#onReceipt(frame.atMs);
        return;
      case 'discard':
        this.#assembler?.take(frame.id);
        return;
      case 'progress': {
        const { id, bytes, leftBytes } = frame;
        this.#report(this.#callIdOf(id), { bytes, leftBytes, isRelayed: true });
        return;
      }
      default:
        if (frame.type === 'pong') this.#confirmedAtMs = clock.nowMs();
        onFrame(frame, false);
    }
  }

  #onBodyFrame(frame: RequestFrame | ResponseFrame): void {
    const body = this.#assembler?.take(frame.id);
    if (body === undefined) this.#options.onFrame(frame, false);
    else if (body === 'incomplete') this.#frames.reject('frame-malformed');
    else this.#options.onFrame({ ...frame, body }, true);
  }

  #onPiece(piece: PieceFrame): void {
    const problem = this.#assembler === undefined ? 'frame-malformed' : this.#assembler.add(piece);
    if (problem !== undefined) {
      this.#frames.reject(problem);
      return;
    }
    const atMs = Math.round(this.#options.clock.nowMs() - this.#openedAtMs);
    this.#frames.send({ type: 'receipt', atMs });
    const progress = { bytes: piece.body.length, leftBytes: piece.leftBytes, isPaced: true };
    this.#report(this.#callIdOf(piece.id), progress);
  }

  #onReceipt(arrivedAtMs: number): void {
    const nowMs = this.#options.clock.nowMs();
    const piece = this.#sender?.onReceipt(arrivedAtMs, nowMs);
    if (piece === undefined) {
      this.#frames.reject('frame-malformed');
      return;
    }
    this.#confirmedAtMs = nowMs;
    meterOf(this.#options.stream)?.onConfirmed(nowMs);
    this.#report(piece.id, piece.progress);
    this.#pumpSoon();
  }

  #report(id: number, progress: CallProgress): void {
    this.#options.onPartialFrame();
    this.#options.onProgress?.(id, progress);
  }

  #pumpSoon(): void {
    if (this.#isPumpDue || this.#sender?.isEmpty !== false) return;
    this.#isPumpDue = true;
    this.#options.clock.defer(() => {
      this.#isPumpDue = false;
      this.#pump();
    });
  }

  /** Runs once in a turn, since a stream joins all writes of a turn. */
  #pump(): void {
    const { clock } = this.#options;
    const sender = this.#sender;
    if (sender === undefined || this.#isClosed || this.isBlocked) return;
    const nowMs = clock.nowMs();
    const frames = sender.next(nowMs, clock.wallMs());
    for (const frame of frames) this.#write(frame);
    for (const frame of frames) {
      if (frame.type === 'request' || frame.type === 'response') this.#onDequeued(frame.id);
    }
    if (frames.length > 0) this.#pumpSoon();
    if (frames.length > 0 || sender.isEmpty || sender.resumeAtMs <= nowMs) return;
    this.#cancelPause?.();
    this.#cancelPause = clock.schedule(sender.resumeAtMs, () => this.#pumpSoon());
  }

  #onDequeued(id: number): void {
    this.#options.onDequeued?.(id);
    if (this.#isEndDue) this.end();
  }
}
