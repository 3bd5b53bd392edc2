import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { PieceAssembler } from './piece-assembler.js';
import { PieceSender } from './piece-sender.js';
import type { WireFrame } from './transfer-frame.js';

const BODY_BYTES_MAX = 900_000;
const SOURCE = new Uint8Array(BODY_BYTES_MAX + 100).map((_, at) => at % 251);

const step = fc.record({
  bytes: fc.constantFrom(0, 10, 5_000, 70_000, BODY_BYTES_MAX),
  isOrdered: fc.boolean(),
  writeCount: fc.nat(1),
  droppedId: fc.nat(30),
});

test.prop([fc.array(step, { minLength: 15, maxLength: 25 })], { numRuns: 30 })(
  'each request that is not dropped arrives whole and once, and ordered ones in order',
  (steps) => {
    const sender = new PieceSender();
    const assembler = new PieceAssembler(BODY_BYTES_MAX);
    const open = new Map<number, Uint8Array>();
    const ordered: number[] = [];
    let nowMs = 0;
    const deliver = (frame: WireFrame | undefined): void => {
      if (frame?.type === 'piece') {
        expect(assembler.add(frame)).toBeUndefined();
        sender.onReceipt(nowMs, nowMs + 100);
      }
      if (frame?.type === 'discard') expect(assembler.take(frame.id)).toBe('incomplete');
      if (frame?.type !== 'request') return;
      const body = (assembler.take(frame.id) ?? frame.body) as Uint8Array;
      expect(Buffer.compare(body, open.get(frame.id) as Uint8Array)).toBe(0);
      open.delete(frame.id);
      if (steps[frame.id]?.isOrdered) ordered.push(frame.id);
    };
    const pump = (): void => sender.next(++nowMs, nowMs).forEach(deliver);
    for (const [id, { bytes, isOrdered, writeCount, droppedId }] of steps.entries()) {
      const body = SOURCE.subarray(id, id + bytes);
      open.set(id, body);
      const frame = {
        type: 'request',
        id,
        method: '',
        deadlineMs: 0,
        windowBytes: 0,
        body,
      } as const;
      sender.add(frame, { isOrdered }, nowMs, nowMs).forEach(deliver);
      for (let count = 0; count < writeCount; count += 1) pump();
      deliver(sender.drop(droppedId));
      open.delete(droppedId);
    }
    while (!sender.isEmpty) pump();
    expect([open.size, sender.queuedBytes]).toEqual([0, 0]);
    expect(ordered).toEqual([...ordered].sort((a, b) => a - b));
  },
);

test.each([
  { leftBytes: BODY_BYTES_MAX, count: 0 },
  { leftBytes: BODY_BYTES_MAX - 1, count: 3 },
  { leftBytes: 1, count: 64 },
])('a peer may begin $count bodies with $leftBytes more bytes', ({ leftBytes, count }) => {
  const assembler = new PieceAssembler(BODY_BYTES_MAX);
  const begin = (id: number): unknown =>
    assembler.add({ type: 'piece', id, leftBytes, body: Uint8Array.of(1) });
  for (let id = 0; id < count; id += 1) expect(begin(id)).toBeUndefined();
  expect(begin(count)).toBe('frame-too-large');
});

test('a body cannot grow beyond the size that its first piece gave', () => {
  const assembler = new PieceAssembler(BODY_BYTES_MAX);
  const piece = { type: 'piece', id: 1, leftBytes: 1, body: Uint8Array.of(1) } as const;
  expect([assembler.add(piece), assembler.add(piece)]).toEqual([undefined, 'frame-malformed']);
});
