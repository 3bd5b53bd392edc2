import { createProtocolStreamTransport } from '@konsul/rpc';
import { FrameDecoder } from '@konsul/rpc/core';
import type { ByteStream, Cancel, Clock, StreamTransport } from '@konsul/runtime';
import type { Member } from '../core/member.js';
import type { TopicBatch } from '../core/topic-batch.js';
import type { Publisher } from '../core/topic-receiver.js';
import type { SenderInput } from '../core/topic-sender.js';
import { textOfBytes } from '../wire/json.js';
import {
  decodeStreamBatch,
  encodeStreamBatch,
  encodeStreamFrame,
  type TopicMessage,
} from '../wire/topic-codec.js';
import { DIAL_TIMEOUT_MS, type Port } from './port.js';

const PROTOCOL = 'cluster-topics';
const FRAME_BYTES_MAX = 4 * 1024 * 1024;
/** A receipt follows a message within this time, and at once after this much of the sender's window. */
const RECEIPT_MS = 500;
const RECEIPT_BYTES = 64 * 1024;
const RECEIPT_COUNT = 1_000;
/** A stream whose receipt is this late is given up, and calls take over. */
const SILENCE_MS = 2_000;
/** A stream costs a TLS handshake, so it is opened after this many calls, and closed when unused. */
const CALL_COUNT_MIN = 20;
const IDLE_MS = 10_000;
const CHECK_MS = 500;

export interface TopicStreamsParts {
  readonly port: Port;
  readonly clock: Clock;
  readonly own: Publisher;
  readonly toSender: (input: SenderInput) => void;
  /** Returns when the subscribers have been called. */
  readonly onBatch: (from: Publisher, batch: TopicBatch<TopicMessage>) => void;
}

interface Outgoing {
  /** The calls since the last pause, or since the last stream ended. */
  callCount: number;
  usedAtMs: number;
  stream: ByteStream | 'dialling' | undefined;
  writtenEnd: number;
  /** Undefined while all that was written is confirmed. */
  waitingSinceMs: number | undefined;
}

/** One-way streams of messages to the receivers of a busy publisher, and from such publishers. */
export class TopicStreams {
  readonly #parts: TopicStreamsParts;
  readonly #transport: StreamTransport;
  /** By the receiver's run. */
  readonly #outgoing = new Map<string, Outgoing>();

  constructor(parts: TopicStreamsParts) {
    const { listener, pool, endpoint: localEndpoint, admission } = parts.port;
    this.#parts = parts;
    this.#transport = createProtocolStreamTransport({
      protocol: PROTOCOL,
      listener,
      pool,
      localEndpoint,
      ...admission,
    });
    void this.#transport.listen((stream) => this.#accept(stream));
  }

  /** Counts a call that a receiver has answered directly, and that said it takes streams. */
  noteCall(to: Member): void {
    const nowMs = this.#parts.clock.nowMs();
    const out = this.#outgoing.get(to.run) ?? {
      callCount: 0,
      usedAtMs: nowMs,
      stream: undefined,
      writtenEnd: 0,
      waitingSinceMs: undefined,
    };
    this.#outgoing.set(to.run, out);
    out.callCount = nowMs - out.usedAtMs < IDLE_MS ? out.callCount + 1 : 1;
    out.usedAtMs = nowMs;
    if (out.stream === undefined && out.callCount >= CALL_COUNT_MIN) void this.#open(to, out);
  }

  write(run: string, first: number, messages: readonly string[]): void {
    const out = this.#outgoing.get(run);
    if (typeof out?.stream !== 'object') return;
    out.stream.write(encodeStreamBatch(first, messages));
    out.writtenEnd = first + messages.length;
    out.usedAtMs = this.#parts.clock.nowMs();
    out.waitingSinceMs ??= out.usedAtMs;
  }

  /** Forgets a receiver. Its stream gives the sender no further input. */
  drop(run: string): void {
    const stream = this.#outgoing.get(run)?.stream;
    this.#outgoing.delete(run);
    if (typeof stream === 'object') stream.destroy();
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  async #open({ run, host, port }: Member, out: Outgoing): Promise<void> {
    const { clock, own, toSender } = this.#parts;
    const isCurrent = (): boolean => this.#outgoing.get(run) === out;
    out.stream = 'dialling';
    const stream = await this.#transport
      .connect({ host, port }, { timeoutMs: DIAL_TIMEOUT_MS })
      .catch(() => undefined);
    const onEnd = (): void => {
      if (!isCurrent()) return;
      this.#outgoing.delete(run);
      toSender({ type: 'stream-down', run });
    };
    if (stream === undefined) return onEnd();
    const onReceipt = (end: unknown): void => {
      if (!Number.isSafeInteger(end) || (end as number) > out.writtenEnd)
        throw new Error('the receipt is for no message');
      out.waitingSinceMs = end === out.writtenEnd ? undefined : clock.nowMs();
      if (isCurrent()) toSender({ type: 'receipt', run, end: end as number });
    };
    const isOver = (nowMs: number): boolean =>
      nowMs - (out.waitingSinceMs ?? nowMs) >= SILENCE_MS || nowMs - out.usedAtMs >= IDLE_MS;
    readFrames(stream, { clock, isOver, onFrame: onReceipt, onEnd });
    if (!isCurrent()) return stream.destroy();
    stream.write(encodeStreamFrame(JSON.stringify([own, run])));
    out.stream = stream;
    toSender({ type: 'stream-up', run });
  }

  #accept(stream: ByteStream): void {
    const { clock, own, onBatch } = this.#parts;
    let from: Publisher | undefined;
    let heardAtMs = clock.nowMs();
    let open = { end: 0, bytes: 0, count: 0 };
    let cancelReceipt: Cancel | undefined;
    const sendReceipt = (): void => {
      cancelReceipt?.();
      cancelReceipt = undefined;
      stream.write(encodeStreamFrame(String(open.end)));
      open = { end: 0, bytes: 0, count: 0 };
    };
    const onFrame = (parsed: unknown, bytes: number): void => {
      heardAtMs = clock.nowMs();
      if (from === undefined) {
        const [sender, run] = parsed as [Publisher, string];
        if (run !== own.run || typeof sender.run !== 'string')
          throw new Error('the stream is for another process');
        from = sender;
        return;
      }
      const batch = decodeStreamBatch(parsed);
      onBatch(from, batch);
      open.end = batch.first + batch.messages.length;
      open.bytes += bytes;
      open.count += batch.messages.length;
      if (open.bytes >= RECEIPT_BYTES || open.count >= RECEIPT_COUNT) sendReceipt();
      else cancelReceipt ??= clock.schedule(heardAtMs + RECEIPT_MS, sendReceipt);
    };
    // A sender that loses power closes nothing.
    const isOver = (nowMs: number): boolean => nowMs - heardAtMs >= 2 * IDLE_MS;
    readFrames(stream, { clock, isOver, onFrame, onEnd: () => cancelReceipt?.() });
  }
}

interface FrameReader {
  readonly clock: Clock;
  /** Asked twice a second. The stream is destroyed if it says true, and if `onFrame` throws. */
  readonly isOver: (nowMs: number) => boolean;
  readonly onFrame: (parsed: unknown, bytes: number) => void;
  readonly onEnd: () => void;
}

function readFrames(stream: ByteStream, { clock, isOver, onFrame, onEnd }: FrameReader): void {
  const decoder = new FrameDecoder({ frameBytesMax: FRAME_BYTES_MAX });
  const check = (): void => {
    if (isOver(clock.nowMs())) stream.destroy();
    else cancelCheck = clock.schedule(clock.nowMs() + CHECK_MS, check);
  };
  let cancelCheck = clock.schedule(clock.nowMs() + CHECK_MS, check);
  stream.setHandlers({
    data(bytes) {
      decoder.push(bytes);
      try {
        for (let frame = decoder.next(); frame !== undefined; frame = decoder.next())
          onFrame(JSON.parse(textOfBytes(frame)), frame.length);
        if (decoder.rejected !== undefined) stream.destroy();
      } catch {
        stream.destroy();
      }
    },
    end: () => stream.destroy(),
    close() {
      cancelCheck();
      onEnd();
    },
  });
}
