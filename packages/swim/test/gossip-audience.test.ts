import { describe, expect, test } from 'vitest';
import { BroadcastQueue } from '../src/core/broadcast-queue.js';
import type { AliveMessage } from '../src/core/messages.js';
import type { SwimConfig } from '../src/index.js';
import { alive, CoreBench, dead, endpointOf, hostOf, record } from './support/core-bench.js';

const others = ['m1', 'm2', 'm3', 'm4', 'm5'];
const quiet = { probeIntervalMs: 0, pushPullIntervalMs: 0, catchUpDelayMs: 0 } as const;

/** Number of packets to each member that had news about the named member. */
function tellings(bench: CoreBench, name: string): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { to, messages } of bench.takeSent()) {
    const isSentHere = messages.some((one) => 'node' in one && one.node === name);
    if (isSentHere) counts[to] = (counts[to] ?? 0) + 1;
  }
  return counts;
}

describe('gossip in a small cluster', () => {
  test('reaches each other member once, but not the member that sent it', () => {
    const bench = new CoreBench(quiet);
    for (const name of others) bench.hear(name, alive(name));
    bench.run(10_000);
    bench.takeSent();
    bench.hear('m1', alive('m3', 2));
    bench.run(10_000);
    const counts = tellings(bench, 'm3');
    expect(Object.keys(counts).sort()).toEqual(others.slice(1).map(hostOf));
    // In a cluster of six, an update is sent five times. Four members lack it, so one of them gets
    // it twice.
    expect(Object.values(counts).reduce((sum, count) => sum + count)).toBe(5);
  });

  test('stops when all members have sent it', () => {
    const bench = new CoreBench(quiet);
    for (const name of others) bench.hear(name, alive(name));
    bench.run(10_000);
    bench.takeSent();
    for (const name of others) bench.hear(name, alive('m3', 2));
    bench.run(10_000);
    expect(tellings(bench, 'm3')).toEqual({});
    for (const name of others) bench.hear(name, dead('m3', 2, 'm3'));
    bench.run(10_000);
    expect(tellings(bench, 'm3')).toEqual({});
  });

  test('sends with an ack only the updates that the peer lacks', () => {
    const bench = new CoreBench({ ...quiet, gossipIntervalMs: 0 });
    for (const name of others) bench.hear(name, alive(name));
    const reported = new Set<string>();
    for (let seqNo = 1; seqNo <= 2; seqNo += 1) {
      bench.takeSent();
      bench.hear('m1', { type: 'ping', seqNo, node: 'm0' });
      const named = bench.takeMessages('alive').map(({ node }: AliveMessage) => node);
      expect(named.some((name) => reported.has(name))).toBe(false);
      for (const name of named) reported.add(name);
    }
    expect([...reported].sort()).toEqual(['m0', 'm2', 'm3', 'm4', 'm5']);
  });

  test('knows a member that has moved by its new address', () => {
    const bench = new CoreBench(quiet);
    for (const name of others) bench.hear(name, alive(name));
    bench.hear('m5', dead('m5', 1, 'm5'));
    bench.hear('m9', alive('m5', 2, { address: Uint8Array.of(10, 0, 0, 9) }));
    bench.run(10_000);
    bench.takeSent();
    bench.hear('m9', alive('m1', 2));
    bench.run(10_000);
    expect(Object.keys(tellings(bench, 'm1'))).not.toContain(hostOf('m9'));
  });
});

test('the address of a dead member gets news of others only after that member was heard there', () => {
  const bench = new CoreBench(quiet);
  const namesSentAfter = (news: AliveMessage): readonly unknown[] => {
    bench.takeSent();
    bench.hear('m2', news);
    bench.run(2_000);
    const packets = bench.takeSent().filter(({ to }) => to === hostOf('m1'));
    const messages = packets.flatMap((packet) => packet.messages);
    return [...new Set(messages.map((one) => 'node' in one && one.node))];
  };
  for (const name of ['m1', 'm2']) bench.hear(name, alive(name));
  // Neither a sign from before its death counts, nor one of another member at its address.
  bench.hear('m1', dead('m0', 1, 'm1'));
  bench.run(2_000);
  bench.hear('m2', dead('m1', 1, 'm2'));
  expect(namesSentAfter(alive('m3'))).toEqual(['m1']);
  bench.hear('m1', dead('m0', 2, 'stranger'), dead('unknown', 1, 'm1'));
  expect(namesSentAfter(alive('m4'))).toEqual(['m1']);
  bench.hear('m1', dead('m0', 3, 'm1'));
  expect(namesSentAfter(alive('m5'))).toContain('m5');
});

describe("gossip of the delegate's messages", () => {
  const payload = Uint8Array.of(7);
  const queueOf = (): BroadcastQueue => {
    return new BroadcastQueue({ multiplier: 1, memberCount: () => 6, completeCountMax: 6 });
  };

  /** The members that got the payload, in order of address. */
  function reported(bench: CoreBench): readonly string[] {
    const packets = bench.takeSent();
    const telling = packets.filter(({ messages }) => messages.some(({ type }) => type === 'user'));
    return telling.map(({ to }) => to).sort();
  }

  test('reaches each other member once, queue by queue, and then ends', () => {
    const queues = [queueOf(), queueOf()];
    const bench = new CoreBench(quiet, { broadcastQueues: queues });
    for (const name of others) bench.hear(name, alive(name));
    bench.run(10_000);
    for (const queue of queues) {
      bench.takeSent();
      queue.queue({ bytes: payload });
      bench.give({ type: 'broadcasts-queued' });
      bench.run(10_000);
      expect(reported(bench)).toEqual(others.map(hostOf));
      expect(queue.count).toBe(0);
    }
  });

  test('leaves out the sender of a message, which the delegate names', () => {
    const queue = queueOf();
    const bench = new CoreBench(quiet, {
      broadcastQueues: [queue],
      onUserMessage: (bytes, _, heardFrom) => queue.queue({ bytes, heardFrom }),
    });
    for (const name of others) bench.hear(name, alive(name));
    bench.run(10_000);
    bench.takeSent();
    bench.hear('m2', { type: 'user', payload });
    bench.give({ type: 'broadcasts-queued' });
    bench.run(10_000);
    // An update is sent five times. Four members lack it, so one of them gets it twice.
    expect(new Set(reported(bench))).toEqual(new Set(['m1', 'm3', 'm4', 'm5'].map(hostOf)));
    expect(queue.count).toBe(0);
  });

  test('sends each of many messages to every member at least once', () => {
    const queue = queueOf();
    const bench = new CoreBench(quiet, {
      broadcastQueues: [queue],
      onUserMessage: (bytes, _, heardFrom) => queue.queue({ bytes: bytes.slice(), heardFrom }),
    });
    for (const name of others) bench.hear(name, alive(name));
    bench.run(10_000);
    bench.takeSent();
    const ofLength = (length: number, index: number): Uint8Array =>
      new Uint8Array(length).fill(index);
    for (let index = 0; index < 60; index += 1) {
      queue.queue({ bytes: ofLength(30, index) });
      const sender = others[index % others.length] ?? '';
      bench.hear(sender, { type: 'user', payload: ofLength(31, index) });
    }
    bench.give({ type: 'broadcasts-queued' });
    bench.run(60_000);
    const pairs = new Set<string>();
    for (const { to, messages } of bench.takeSent()) {
      for (const one of messages) {
        if (one.type === 'user' && one.payload.length === 30) pairs.add(`${to} ${one.payload[0]}`);
      }
    }
    expect(pairs.size).toBe(60 * others.length);
    expect(queue.count).toBe(0);
  });

  test('waits for a member to join while there is none', () => {
    const queue = queueOf();
    const bench = new CoreBench(quiet, { broadcastQueues: [queue] });
    bench.hear('m1', alive('m1'));
    bench.hear('m1', dead('m1', 1, 'm1'));
    // A member that has left stays in the table for some time after we stop gossiping to it.
    bench.run(60_000);
    bench.takeSent();
    bench.give({ type: 'broadcast', payload });
    queue.queue({ bytes: payload });
    bench.give({ type: 'broadcasts-queued' });
    bench.run(10_000);
    expect(reported(bench)).toEqual([]);
    bench.hear('m2', alive('m2'));
    bench.run(10_000);
    expect(new Set(reported(bench))).toEqual(new Set([hostOf('m2')]));
    expect(queue.count).toBe(0);
  });
});

describe('gossip of many updates', () => {
  const nodes = Array.from({ length: 199 }, (_, index) => record(`m${index + 1}`, 'alive'));
  const state = { type: 'push-pull', isJoin: true, nodes, userState: new Uint8Array(0) } as const;

  /** Time and number of packets until all updates were sent often enough. */
  function telling(tuning: Partial<SwimConfig>): { durationMs: number; packetCount: number } {
    const bench = new CoreBench({ ...quiet, queueCheckIntervalMs: 0, ...tuning });
    bench.converse('m1', state);
    bench.runTo(60_000);
    const sends = bench.effects.filter(({ type }) => type === 'send');
    return { durationMs: bench.lastSendAtMs, packetCount: sends.length };
  }

  test('uses more rounds, but no more packets', () => {
    const fast = telling({});
    const slow = telling({ isEagerGossipEnabled: false });
    expect(fast.durationMs).toBeLessThan(slow.durationMs / 5);
    expect(fast.packetCount).toBeLessThanOrEqual(slow.packetCount * 1.1);
  });

  test.each([
    ['not passed on by a newcomer, whom it tells nothing that others do not know', [], 0],
    ['passed on a few times by whoever knows somebody that the other side does not', ['x'], 3],
  ])('that answered our own question is %s', (_, acquaintances, count) => {
    const bench = new CoreBench(quiet);
    for (const name of acquaintances) bench.hear(name, alive(name));
    const peers = [endpointOf('m1')];
    const opened = bench.give({ type: 'join', commandId: 1, peers });
    const streamId = opened.flatMap((one) => (one.type === 'open-stream' ? [one.streamId] : []))[0];
    if (streamId === undefined) throw new Error('no stream was opened');
    bench.give({ type: 'stream-opened', streamId });
    const bytes = bench.codec.encodeStream(state, { side: 'accepted' });
    bench.give({ type: 'stream-data', streamId, bytes });
    bench.run(60_000);
    const reported = bench.takeMessages('alive');
    const countOf = (name: string): number => reported.filter(({ node }) => node === name).length;
    expect([countOf('m0'), countOf('m7'), countOf('m150')]).toEqual([12, count, count]);
  });
});

describe('the extra exchange', () => {
  /** The instants at which streams are opened within this time. */
  function exchanges(bench: CoreBench, durationMs: number): readonly number[] {
    const startMs = bench.nowMs;
    const times: number[] = [];
    for (let ms = 0; ms < durationMs; ms += 10) {
      bench.effects.length = 0;
      bench.run(10);
      const isOpened = bench.effects.some(({ type }) => type === 'open-stream');
      if (isOpened) times.push(bench.nowMs - startMs);
    }
    return times;
  }

  const tuning = { probeIntervalMs: 0, catchUpDelayMs: 1_000 } as const;

  test('follows a join once, after one to two delays', () => {
    const bench = new CoreBench(tuning);
    const nodes = others.map((name) => record(name, 'alive'));
    bench.converse('m1', { type: 'push-pull', isJoin: true, nodes, userState: new Uint8Array(0) });
    const times = exchanges(bench, 20_000);
    expect(times).toHaveLength(1);
    expect(times[0]).toBeGreaterThanOrEqual(1_000);
    expect(times[0]).toBeLessThanOrEqual(2_010);
  });

  test('follows many changes, but not a few', () => {
    const bench = new CoreBench(tuning);
    const nodes = Array.from({ length: 40 }, (_, index) => record(`m${index + 1}`, 'alive'));
    bench.converse('m1', { type: 'push-pull', isJoin: true, nodes, userState: new Uint8Array(0) });
    expect(exchanges(bench, 10_000)).toHaveLength(1);
    const kill = (from: number, to: number): void => {
      for (let index = from; index < to; index += 1) {
        bench.hear('m1', dead(`m${index}`, 1, `m${index}`));
      }
    };
    kill(10, 14);
    expect(exchanges(bench, 5_000)).toHaveLength(0);
    kill(14, 22);
    expect(exchanges(bench, 5_000)).toHaveLength(1);
  });

  test('waits for changes to end up to a limit, and is not repeated without limit', () => {
    const bench = new CoreBench(tuning);
    for (const name of others) bench.hear(name, alive(name));
    let incarnation = 2;
    const churn = (durationMs: number): number => {
      let count = 0;
      for (let ms = 0; ms < durationMs; ms += 500) {
        bench.hear('m1', alive('m2', incarnation, { meta: Uint8Array.of(incarnation & 255) }));
        incarnation += 1;
        count += exchanges(bench, 500).length;
      }
      return count;
    };
    expect(churn(7_500)).toBe(0);
    expect(churn(4_000)).toBeGreaterThan(0);
    // The bound adds up a burst of four extra exchanges, one more extra exchange per regular
    // interval, and the regular exchanges.
    expect(churn(300_000)).toBeLessThanOrEqual(4 + 10 + 11);
  });

  test('is left out if it is turned off, or if full exchanges are', () => {
    for (const off of [{ catchUpDelayMs: 0 }, { pushPullIntervalMs: 0 }]) {
      const bench = new CoreBench({ ...tuning, ...off });
      bench.give({ type: 'join', commandId: 1, peers: [] });
      for (const name of others) bench.hear(name, alive(name));
      expect(exchanges(bench, 10_000)).toHaveLength(0);
    }
  });
});
