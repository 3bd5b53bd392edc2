import type { ByteStream, ByteStreamHandlers } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { DialledConnection } from './dialer.js';
import { RawConnection } from './pooled-stream.js';

const KIB = 1024;
const STALL_MS = 10_000;

/** Behaves like Node's socket: a write counts as buffered until its last byte has been sent. */
class SlowStream implements ByteStream {
  readonly remote = { host: '10.0.0.1', port: 8300 };
  readonly sent: Uint8Array[] = [];
  isEnded = false;
  isDestroyed = false;
  readonly #writes: Uint8Array[] = [];
  #creditBytes = 0;
  #needsDrain = false;
  #handlers: ByteStreamHandlers | undefined;

  get bufferedBytes(): number {
    return this.#writes.reduce((sum, bytes) => sum + bytes.length, 0);
  }

  setHandlers(handlers: ByteStreamHandlers): void {
    this.#handlers = handlers;
  }

  write(bytes: Uint8Array): boolean {
    if (this.isEnded) return false;
    this.#writes.push(bytes);
    this.#needsDrain ||= this.bufferedBytes >= 16 * KIB;
    return !this.#needsDrain;
  }

  /** Lets the link carry this many bytes. */
  carry(byteCount: number): void {
    this.#creditBytes += byteCount;
    for (let next = this.#writes[0]; next !== undefined; next = this.#writes[0]) {
      if (this.isDestroyed || next.length > this.#creditBytes) return;
      this.#creditBytes -= next.length;
      this.sent.push(next);
      this.#writes.shift();
      if (this.#writes.length > 0 || !this.#needsDrain) continue;
      this.#needsDrain = false;
      if (!this.isEnded) this.#handlers?.drain?.();
    }
    this.#creditBytes = 0;
  }

  pause(): void {}
  resume(): void {}

  end(): void {
    this.isEnded = true;
  }

  destroy(): void {
    this.isDestroyed = true;
    this.#handlers?.close?.();
  }
}

function connect() {
  const clock = new VirtualClock();
  const stream = new SlowStream();
  const dialled = { stream, identity: { capabilities: [] } } as unknown as DialledConnection;
  const connection = new RawConnection({ dialled, writeStallTimeoutMs: STALL_MS, clock });
  /** Runs the link at 16 KiB per second. */
  const run = (seconds: number, eachSecond?: () => void): void => {
    for (let second = 0; second < seconds; second += 1) {
      eachSecond?.();
      clock.advanceBy(1_000);
      stream.carry(16 * KIB);
    }
  };
  return { clock, stream, connection, run };
}

const numbered = (length: number): Uint8Array => new Uint8Array(length).map((_, at) => at % 251);

test('a slow connection stays open while its user writes faster than the link sends', () => {
  const { stream, connection, run } = connect();
  run(60, () => connection.write(new Uint8Array(20 * KIB)));
  expect(stream.isDestroyed).toBe(false);
  expect(connection.bufferedBytes).toBe(60 * 20 * KIB - Buffer.concat(stream.sent).length);
});

test('a message that takes longer than the stall timeout arrives whole, before later ones', () => {
  const { stream, connection, run } = connect();
  const messages = [numbered(500 * KIB), numbered(3), numbered(70 * KIB), numbered(5)];
  for (const message of messages) connection.write(message);
  run(60);
  expect(stream.isDestroyed).toBe(false);
  expect(Buffer.concat(stream.sent).equals(Buffer.concat(messages))).toBe(true);
  expect(connection.isBusy).toBe(false);
});

test('a released connection sends its remaining bytes, and is closed if the peer keeps it open', () => {
  const { clock, stream, connection, run } = connect();
  for (let count = 0; count < 30; count += 1) connection.write(new Uint8Array(16 * KIB));
  connection.release();
  run(30);
  expect(Buffer.concat(stream.sent).length).toBe(30 * 16 * KIB);
  expect(stream).toMatchObject({ isEnded: true, isDestroyed: false });
  clock.advanceBy(STALL_MS);
  expect(stream.isDestroyed).toBe(true);
});

test('a connection is closed one stall timeout after its last progress, in spite of new writes', () => {
  const { clock, stream, connection, run } = connect();
  connection.write(new Uint8Array(500 * KIB));
  run(4);
  clock.advanceBy(STALL_MS - 1);
  expect(connection.write(new Uint8Array(1))).toBe(false);
  expect(stream.isDestroyed).toBe(false);
  clock.advanceBy(1);
  expect(stream.isDestroyed).toBe(true);
  expect(connection.isOpen).toBe(false);
});
