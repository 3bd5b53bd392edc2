import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { OwnHeap, type OwnHeapOptions } from './own-heap.js';

test.each(['resolves', 'rejects'])(
  'the state of a plan that %s is not counted, neither while it lives nor as garbage',
  async (end) => {
    let [liveBytes, usedBytes] = [300, 300];
    let listener = (_: number): void => undefined;
    const collect = (): void => {
      usedBytes = liveBytes;
      listener(liveBytes);
    };
    const heap = {
      limitBytes: 1000,
      usedBytes: () => usedBytes,
      onCollected(given: typeof listener) {
        listener = given;
        return () => undefined;
      },
      startCollection: () => queueMicrotask(collect),
    };
    const ignore = (): void => undefined;
    const own = new OwnHeap({
      heap,
      context: {
        clock: new VirtualClock(),
        metrics: { gauge: ignore },
        conditions: { replace: ignore },
      },
      replicated: { appliedCost: 0, holder: { onChanged: () => ignore } },
    } as unknown as OwnHeapOptions);
    own.start();
    const seen: object[] = [];
    const planning = own.withSecondState(async () => {
      liveBytes = 700;
      collect();
      seen.push(own.figures);
      liveBytes = 310;
      if (end === 'rejects') throw new Error('no room');
    });
    await (end === 'rejects' ? expect(planning).rejects.toThrow('no room') : planning);
    expect([...seen, own.look()]).toMatchObject([
      { liveBytes: 300, isFull: false },
      { liveBytes: 310, isFull: false },
    ]);
    own.stop();
  },
);

test.each([
  ['stays just below the share', [390], false],
  ['stays above the share', [400], true],
  ['keeps crossing the share', [390, 390, 390, 400], true],
])('a full heap that %s is judged again after a minute', (_, sizes, isFull) => {
  const clock = new VirtualClock();
  let liveBytes = 400;
  let listener = (_: number): void => undefined;
  const ignore = (): void => undefined;
  const own = new OwnHeap({
    heap: {
      limitBytes: 1000,
      usedBytes: () => liveBytes,
      onCollected(given: typeof listener) {
        listener = given;
        return ignore;
      },
      startCollection: () => listener(liveBytes),
    },
    context: { clock, metrics: { gauge: ignore }, conditions: { replace: ignore } },
    replicated: { appliedCost: 0, holder: { onChanged: () => ignore } },
  } as unknown as OwnHeapOptions);
  own.start();
  const seen = Array.from({ length: 11 }, (_, at) => {
    liveBytes = sizes[at % sizes.length] ?? 0;
    clock.advanceBy(11_000);
    return own.figures.isFull;
  });
  expect(seen).toEqual([...Array(5).fill(true), ...Array(6).fill(isFull)]);
  own.stop();
});
