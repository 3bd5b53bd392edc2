import { Cancellation } from '@konsul/runtime/internal';
import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { RequestError } from '../../../../request/request-error.js';
import { VirtualTime } from '../../../../testing/virtual-time.js';
import { repeatAcrossElection } from './repeat-write.js';

type Code = RequestError['code'];

/** Runs a write whose attempts fail with these codes, and take `attemptMs` each. */
async function repeat(
  codes: readonly Code[],
  { attemptMs = 1000, hangUpMs = 60_000 } = {},
): Promise<{ outcome: string; startsMs: number[] }> {
  const world = new World({ seed: 1 });
  const [time, signal, { clock }] = [new VirtualTime(world), new Cancellation(), world];
  const startsMs: number[] = [];
  const firstMs = clock.nowMs();
  clock.schedule(firstMs + hangUpMs, () => signal.abort());
  const write = async (): Promise<string> => {
    const code = codes[startsMs.push(clock.nowMs() - firstMs) - 1];
    await time.sleep(attemptMs);
    if (code !== undefined) throw new RequestError(code, 'failed');
    return 'done';
  };
  const outcome = await time.run(() =>
    repeatAcrossElection(write, clock, signal).catch((error: RequestError) => error.code),
  );
  return { outcome, startsMs };
}

test.each<[readonly Code[], string, number]>([
  [['UNKNOWN_OUTCOME', 'NO_LEADER'], 'done', 3],
  [['INVALID'], 'INVALID', 1],
  [['NO_LEADER', 'DENIED'], 'DENIED', 2],
  [['UNKNOWN_OUTCOME', 'DENIED'], 'UNKNOWN_OUTCOME', 2],
])('after %j, the outcome is %s, with %i attempts', async (codes, outcome, count) => {
  const result = await repeat(codes);
  expect([result.outcome, result.startsMs.length]).toEqual([outcome, count]);
});

test('no repetition begins after 7 s, or after the caller has hung up', async () => {
  const codes = Array<Code>(10).fill('NO_LEADER');
  expect(await repeat(codes, { attemptMs: 3400 })).toEqual({
    outcome: 'NO_LEADER',
    startsMs: [0, 3500],
  });
  expect((await repeat(codes, { hangUpMs: 1500 })).startsMs).toEqual([0, 1100]);
});
