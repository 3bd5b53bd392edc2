import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { planOf } from './disk-plan.js';

const KIB = 1024;
const MIB = 1024 * KIB;
const LOG = 128 * MIB;

function useOf(roomBytes, { logBytes = 0, last = 0, next = last } = {}) {
  const freeBytes = roomBytes - logBytes - last;
  return { roomBytes, freeBytes, logBytes, lastSnapshotBytes: last, nextSnapshotBytes: next };
}

test('a large disk changes nothing, until the snapshots come near its size', () => {
  const usual = { logBytesMax: LOG, segmentBytes: 16 * MIB, reserveBytes: 4 * MIB };
  const planAt = (last) => planOf(useOf(10_000 * MIB, { last: last * MIB }), LOG);
  expect(planAt(1_790)).toMatchObject({ isAmple: true, snapshotsKept: 2, ...usual });
  expect(planAt(1_800)).toMatchObject({ isAmple: false, snapshotsKept: 2, ...usual });
  expect(planAt(2_403).snapshotsKept).toBe(2);
  expect(planAt(2_404).snapshotsKept).toBe(1);
  expect(planOf(useOf(10_000 * MIB), 2_000 * MIB)).toMatchObject({
    isAmple: false,
    logBytesMax: 1_250 * MIB,
  });
});

test('a small disk gets a small log, one snapshot, and a bound on that', () => {
  expect(planOf(useOf(24 * MIB), LOG)).toEqual({
    isAmple: false,
    logBytesMax: 3 * MIB,
    segmentBytes: 384 * KIB,
    snapshotsKept: 1,
    reserveBytes: 1.5 * MIB,
    snapshotBytesMax: 7_488 * KIB,
    writableBytes: 7_424 * KIB + Math.floor((128 * KIB) / 3),
  });
});

test('at its bound, a state leaves the log all the room besides two snapshots', () => {
  const full = { logBytes: 2 * MIB, last: 7_488 * KIB };
  expect(planOf(useOf(24 * MIB, full), LOG).writableBytes).toBe(5_376 * KIB);
  expect(planOf(useOf(24 * MIB, { ...full, next: 0 }), LOG).writableBytes).toBe(4_288 * KIB);
  expect(planOf(useOf(24 * MIB, { ...full, next: 8 * MIB }), LOG).writableBytes).toBe(3_968 * KIB);
});

test('a dip of one measurement lowers the writable bytes, but no lasting bound', () => {
  const { writableBytes, ...bounds } = planOf(useOf(24 * MIB), LOG);
  const dipped = planOf(useOf(12 * MIB), LOG, 24 * MIB);
  expect(dipped).toMatchObject(bounds);
  expect(dipped.writableBytes).toBeLessThan(writableBytes / 2);
});

test('a full disk takes no data, and its next segment is small', () => {
  const plan = planOf(useOf(16 * MIB, { logBytes: 16 * MIB }), LOG);
  expect(plan.writableBytes).toBeLessThan(0);
  expect(plan.segmentBytes).toBe(32 * KIB);
  expect(planOf(useOf(0), LOG)).toMatchObject({ logBytesMax: 256 * KIB, snapshotBytesMax: 0 });
});

test('after the writable bytes, the grown state still has room for two snapshots', async () => {
  const share = fc.double({ min: 0, max: 0.4, noNaN: true });
  const room = fc.integer({ min: MIB, max: 2_000 * MIB });
  await fc.assert(
    fc.property(room, fc.tuple(share, share, share), (roomBytes, shares) => {
      const [logBytes, last, next] = shares.map((one) => Math.floor(one * roomBytes));
      const plan = planOf(useOf(roomBytes, { logBytes, last, next }), LOG);
      if (plan.writableBytes <= 0) return;
      const grown = Math.max(next, Math.min(plan.snapshotBytesMax, next + plan.writableBytes));
      const taken = logBytes + plan.writableBytes + plan.segmentBytes + plan.reserveBytes;
      expect(taken + grown + Math.max(last, grown)).toBeLessThan(roomBytes);
    }),
  );
});
