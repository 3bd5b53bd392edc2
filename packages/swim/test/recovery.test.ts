import { describe, expect, test } from 'vitest';
import type {
  IndirectPingMessage,
  PacketMessage,
  PingMessage,
  ProbeSource,
} from '../src/core/messages.js';
import type { SwimConfig } from '../src/index.js';
import { addressOf, alive, CoreBench, dead, hostOf, suspect } from './support/core-bench.js';

const others = ['m1', 'm2', 'm3'];
const quiet = { probeIntervalMs: 0, gossipIntervalMs: 0, pushPullIntervalMs: 0 } as const;

function bench(tuning: Partial<SwimConfig> = {}): CoreBench {
  const made = new CoreBench({ ...quiet, ...tuning });
  for (const name of others) made.hear(name, alive(name));
  made.takeSent();
  return made;
}

function sourceOf(name: string, address: Uint8Array = addressOf(name)): ProbeSource {
  return { address, port: 7_946, node: name };
}

function ping(source?: ProbeSource): PingMessage {
  return { type: 'ping', seqNo: 7, node: 'm0', ...(source === undefined ? {} : { source }) };
}

/** The first two messages of the first packet: the answer, and the accusation if there is one. */
function firstWords(m0: CoreBench): readonly PacketMessage[] {
  return m0.takeSent()[0]?.messages.slice(0, 2) ?? [];
}

const ack = { type: 'ack', seqNo: 7 };

describe('an accused member that pings us', () => {
  test('learns from the ack that it is declared dead, and by which member', () => {
    const m0 = bench();
    m0.hear('m2', dead('m1', 1, 'm2'));
    m0.takeSent();
    m0.hear('m1', ping(sourceOf('m1')));
    const [packet, ...more] = m0.takeSent();
    expect(more).toEqual([]);
    expect(packet?.to).toBe(hostOf('m1'));
    expect(packet?.messages.slice(0, 2)).toMatchObject([ack, dead('m1', 1, 'm0')]);
    // Other waiting updates fill the rest of the packet.
    expect(packet?.messages.slice(2)).toContainEqual(alive('m3', 1, { meta: Buffer.alloc(0) }));
  });

  test('learns that it is suspected, with the incarnation of the accusation', () => {
    const m0 = bench();
    m0.hear('m2', suspect('m1', 3, 'm2'));
    m0.takeSent();
    m0.hear('m1', ping(sourceOf('m1')));
    expect(firstWords(m0)).toMatchObject([ack, suspect('m1', 3, 'm0')]);
  });

  test('gets the accusation at the address from which its ping came, if it names none', () => {
    const m0 = bench();
    m0.hear('m2', dead('m1', 1, 'm2'));
    m0.takeSent();
    m0.hear('m1', ping());
    expect(firstWords(m0)).toMatchObject([ack, dead('m1', 1, 'm0')]);
  });

  test('gets the accusation with the ack or nack of a probe that we relay for it', () => {
    const m0 = bench({ probeIntervalMs: 1_000, probeTimeoutMs: 500 });
    m0.hear('m2', dead('m1', 1, 'm2'));
    m0.takeSent();
    const request: IndirectPingMessage = {
      type: 'indirect-ping',
      seqNo: 7,
      target: addressOf('m3'),
      port: 7_946,
      node: 'm3',
      wantsNack: true,
      source: sourceOf('m1'),
    };
    m0.hear('m1', request);
    const relayed = m0.takeMessages('ping').at(-1);
    m0.hear('m3', { type: 'ack', seqNo: relayed?.seqNo ?? 0, payload: new Uint8Array(0) });
    expect(firstWords(m0)).toMatchObject([ack, dead('m1', 1, 'm0')]);
    m0.hear('m1', request);
    m0.run(500);
    const nacked = m0.takeSent().find(({ messages }) => messages[0]?.type === 'nack');
    expect(nacked?.messages.slice(1, 2)).toEqual([dead('m1', 1, 'm0')]);
  });

  test('refutes the accusation at once', () => {
    const m0 = bench();
    m0.hear('m1', { type: 'ack', seqNo: 7, payload: new Uint8Array(0) }, dead('m0', 1, 'm1'));
    expect(m0.core.localMember).toMatchObject({ state: 'alive', incarnation: 2 });
  });

  test('gets no accusation after it has refuted it, or while the extensions are off', () => {
    const m0 = bench();
    m0.hear('m2', dead('m1', 1, 'm2'));
    m0.hear('m1', alive('m1', 2));
    m0.hear('m1', ping(sourceOf('m1')));
    expect(m0.takeMessages('dead')).toEqual([]);
    const plain = bench({ isRecoveryEager: false });
    plain.hear('m2', dead('m1', 1, 'm2'));
    // The first answer still piggybacks the queued accusation, as gossip does once per member. So
    // check the second answer.
    plain.hear('m1', ping(sourceOf('m1')));
    plain.takeSent();
    plain.hear('m1', ping(sourceOf('m1')));
    expect(plain.takeMessages('dead')).toEqual([]);
  });
});

describe('an ack contains no accusation', () => {
  test.each([
    ['to a stranger', ping(sourceOf('m9')), 'm9'],
    ['to another address than the accused member has', ping(sourceOf('m1', addressOf('m9'))), 'm1'],
    ['to a stranger at the address of the accused', ping(sourceOf('m9', addressOf('m1'))), 'm1'],
    ['to a member that is well', ping(sourceOf('m3')), 'm3'],
  ] as const)('%s', (_, asked, from) => {
    const m0 = bench();
    m0.hear('m2', dead('m1', 1, 'm2'));
    m0.takeSent();
    m0.hear(from, asked);
    const sent = m0.takeSent();
    expect(sent[0]?.messages[0]).toMatchObject(ack);
    // The original accusation by m2 may be piggybacked as gossip, but m0 must not add its own.
    expect(sent.flatMap(({ messages }) => messages)).not.toContainEqual(dead('m1', 1, 'm0'));
  });

  test('for a member that has left', () => {
    const m0 = bench();
    m0.hear('m1', dead('m1', 1, 'm1'));
    m0.hear('m1', ping(sourceOf('m1')));
    m0.takeSent();
    m0.hear('m1', ping(sourceOf('m1')));
    expect(m0.takeSent()[0]?.messages.filter(({ type }) => type === 'dead')).toEqual([]);
  });
});

describe('a probe by a member with a poor health score', () => {
  /**
   * Runs a probe of m1 with our health score at 1. Returns the times of all pings and then the time
   * of the suspicion, counted from the first ping.
   */
  function probeTimes(tuning: Partial<SwimConfig>): readonly number[] {
    const m0 = new CoreBench({
      ...quiet,
      probeIntervalMs: 1_000,
      probeAttemptCount: 1,
      ...tuning,
    });
    m0.hear('m1', alive('m1'), suspect('m0', 1, 'm1'));
    expect(m0.core.healthScore).toBe(1);
    const times: number[] = [];
    while (m0.state('m1') === 'alive') {
      m0.runTo(m0.core.nextDeadlineMs() ?? m0.nowMs);
      for (const _ of m0.takeMessages('ping')) times.push(m0.nowMs);
    }
    times.push(m0.nowMs);
    return times.map((atMs) => Math.round(atMs - (times[0] ?? 0)));
  }

  test('is repeated when the direct ack is an interval late, and is judged at its usual time', () => {
    // The probe round that became due meanwhile starts right after the member is suspected.
    expect(probeTimes({})).toEqual([0, 1_500, 2_000, 2_000]);
    expect(probeTimes({ isRecoveryEager: false })).toEqual([0, 2_000, 2_000]);
  });
});
