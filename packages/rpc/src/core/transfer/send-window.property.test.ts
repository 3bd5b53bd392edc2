import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { PieceSender } from './piece-sender.js';
import { type Departure, SendWindow } from './send-window.js';

const BODY = new Uint8Array(100_000);

const step = fc.record({
  type: fc.constantFrom('answer', 'item', 'write', 'write', 'receipt', 'receipt', 'drop'),
  /** A peer chooses the ids of answers, and may repeat them. */
  id: fc.nat(3),
  bytes: fc.constantFrom(0, 10, 4_000, 4_000, 5_000, BODY.length),
  /** Receipts come too early, too often or not at all, and with any time. */
  count: fc.constantFrom(1, 1, 3, 40),
  arrivedAtMs: fc.oneof(fc.nat(2_000), fc.constantFrom(0, 2 ** 32, 2 ** 53, 2 ** 64)),
  waitMs: fc.constantFrom(0, 0.25, 20, 300, 6_000, 86_400_000),
  wallMs: fc.oneof(fc.nat(20_000), fc.constant(1.8e12)),
});

test.prop([fc.array(step, { minLength: 30, maxLength: 50 })], { numRuns: 60 })(
  'no receipt or wall clock breaks an invariant, or keeps later bodies from leaving',
  (steps) => {
    const sender = new PieceSender();
    let nowMs = 0;
    for (const { type, id, bytes, count, arrivedAtMs, waitMs, wallMs } of steps) {
      nowMs += waitMs;
      const body = BODY.subarray(0, bytes);
      const order = { isOrdered: false, trafficClass: 'get' };
      if (type === 'answer' || type === 'item')
        sender.add({ type: 'response', id, body, more: type === 'item' }, order, nowMs, wallMs);
      if (type === 'drop') sender.drop(id);
      for (let at = 0; at < count; at += 1) {
        if (type === 'write') sender.next(nowMs, wallMs);
        if (type === 'receipt') sender.onReceipt(arrivedAtMs, nowMs);
      }
    }
    while (!sender.isEmpty) {
      while (sender.onReceipt(nowMs, nowMs) !== undefined);
      nowMs += 500;
      expect(sender.next(nowMs, 0).length + sender.next(nowMs + 400, 0).length).toBeGreaterThan(0);
      nowMs += 400;
    }
    expect(sender.queuedBytes).toBe(0);
  },
);

test('a window refuses a piece beyond its size, and a second receipt for one piece', () => {
  const window = new SendWindow();
  const piece = window.onSent(64 * 1024, 0);
  expect(() => window.onSent(1, 0)).toThrow('the window is full');
  window.onReceipt(piece, 10, 20);
  expect(() => window.onReceipt(piece, 10, 20)).toThrow('more bytes were confirmed than sent');
});

/** Sends for a minute over a link on which others cause a queue. @returns the last half's figures. */
function sendBeside(othersQueueMs: (nowMs: number) => number, bytesPerMs: number) {
  const window = new SendWindow();
  const inFlight: { piece: Departure; atMs: number }[] = [];
  let [freeAtMs, sentBytes, ownQueueMsMax] = [0, 0, 0];
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    for (
      let [first] = inFlight;
      first !== undefined && first.atMs + 50 <= nowMs;
      [first] = inFlight
    ) {
      window.onReceipt(first.piece, first.atMs, nowMs);
      inFlight.shift();
    }
    for (
      let bytes = window.allowance(nowMs, nowMs);
      bytes > 0;
      bytes = window.allowance(nowMs, nowMs)
    ) {
      freeAtMs = Math.max(freeAtMs, nowMs) + bytes / bytesPerMs;
      inFlight.push({ piece: window.onSent(bytes, nowMs), atMs: freeAtMs + othersQueueMs(nowMs) });
      if (nowMs < 30_000) continue;
      sentBytes += bytes;
      ownQueueMsMax = Math.max(ownQueueMsMax, freeAtMs - nowMs);
    }
  }
  return { bytesPerMs: sentBytes / 30_000, ownQueueMsMax };
}

test("another program's queue does not starve a transfer", () => {
  const sawtoothMs = (nowMs: number) => (nowMs < 2_000 ? 0 : 700 + (nowMs % 15_000) / 50);
  expect(sendBeside(sawtoothMs, 250).bytesPerMs).toBeGreaterThan(15);
});

test('on a link below the floor, a sender does not take its own queue for that of others', () => {
  const endingMs = (nowMs: number) => (nowMs < 2_000 || nowMs > 15_000 ? 0 : 500 + nowMs / 20);
  expect(sendBeside(endingMs, 8).ownQueueMsMax).toBeLessThan(600);
});

test('a small answer passes at the first moment of a pause', () => {
  const sender = new PieceSender();
  const order = { isOrdered: false, trafficClass: 'get' };
  const answer = { type: 'response', id: 1, body: BODY.subarray(0, 3_000), more: false } as const;
  for (const [at, delayMs] of [100, 300, 300, 300].entries()) {
    const nowMs = 1_000 * at;
    sender.add(answer, order, nowMs, nowMs);
    while (sender.onReceipt(nowMs + delayMs, nowMs + delayMs + 10) !== undefined);
  }
  expect(sender.add(answer, order, 5_000, 5_000)).toContain(answer);
  expect(sender.resumeAtMs).toBe(5_300);
});
