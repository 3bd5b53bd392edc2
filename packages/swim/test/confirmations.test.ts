import { expect, test } from 'vitest';
import { alive, CoreBench, dead, record, suspect } from './support/core-bench.js';

const accusers = ['m2', 'm3', 'm4', 'm5'];

interface Sending {
  /** Time between two accusations. */
  readonly apartMs: number;
  /** Time between the first and the second accusation. Default `apartMs`. */
  readonly firstApartMs?: number;
  readonly retransmitMultiplier?: number;
}

/** The number of transmissions of each accusation of the same member. */
function sendCounts(
  memberCount: number,
  { apartMs, firstApartMs = apartMs, retransmitMultiplier = 4 }: Sending,
): number[] {
  // The probe interval is so long that no probe starts and no suspicion times out during the test.
  const bench = new CoreBench({
    probeIntervalMs: 100_000,
    pushPullIntervalMs: 0,
    queueCheckIntervalMs: 0,
    retransmitMultiplier,
  });
  const nodes = Array.from({ length: memberCount - 1 }, (_, index) =>
    record(`m${index + 1}`, 'alive'),
  );
  const userState = new Uint8Array(0);
  bench.converse('m1', { type: 'push-pull', isJoin: true, nodes, userState });
  bench.runTo(30_000);
  bench.takeSent();
  for (const accuser of accusers) {
    bench.hear(accuser, suspect('m1', 1, accuser));
    bench.run(accuser === accusers[0] ? firstApartMs : apartMs);
  }
  bench.run(10_000);
  const sent = bench.takeMessages('suspect');
  return accusers.map((accuser) => sent.filter(({ from }) => from === accuser).length);
}

test.each([
  { retransmitMultiplier: 1, counts: [3, 2, 2, 0] },
  { retransmitMultiplier: 3, counts: [9, 5, 5, 0] },
  { retransmitMultiplier: 4, counts: [12, 6, 6, 0] },
])(
  'an accusation is sent like any news, its first two confirmations half as often, no more at all',
  (row) => {
    const { retransmitMultiplier, counts } = row;
    expect(sendCounts(200, { apartMs: 10_000, retransmitMultiplier })).toEqual(counts);
  },
);

test('a confirmation that replaces the accusation is sent as often as the accusation', () => {
  expect(sendCounts(200, { apartMs: 0 })).toEqual([0, 0, 12, 0]);
});

test('a confirmation that replaces another one is sent as often as that one', () => {
  expect(sendCounts(200, { firstApartMs: 10_000, apartMs: 0 })).toEqual([12, 0, 6, 0]);
});

test('in a small cluster each member gets every confirmation once', () => {
  expect(sendCounts(9, { apartMs: 10_000 })).toEqual([8, 8, 8, 0]);
});

test('confirmations of members that left are not waited for', () => {
  const bench = new CoreBench({
    probeIntervalMs: 1_000,
    probeTimeoutMs: 500,
    pushPullIntervalMs: 0,
  });
  const others = ['m1', 'm2', 'm3', 'm4', 'm5'];
  for (const name of others) bench.hear(name, alive(name));
  for (const name of ['m3', 'm4', 'm5']) bench.hear(name, dead(name, 1, name));
  bench.hear('m2', suspect('m1', 1, 'm2'));
  bench.runTo(3_999);
  expect(bench.state('m1')).toBe('suspect');
  bench.runTo(4_000);
  expect(bench.state('m1')).toBe('dead');
});
