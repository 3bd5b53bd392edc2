import { describe, expect, test } from 'vitest';
import { lanConfig } from '../src/core/config.js';
import type { SwimOutcome } from '../src/core/effect.js';
import { SwimCore } from '../src/core/swim-core.js';
import { createMemberlistCodec } from '../src/index.js';
import {
  addressOf,
  alive,
  CoreBench,
  dead,
  endpointOf,
  hostOf,
  record,
} from './support/core-bench.js';

const quiet = { probeIntervalMs: 0, pushPullIntervalMs: 0 } as const;

function outcomeOf(bench: CoreBench, commandId: number): SwimOutcome | undefined {
  const outcomes = bench.effects.flatMap((effect) =>
    effect.type === 'complete' && effect.commandId === commandId ? [effect.outcome] : [],
  );
  expect(outcomes.length).toBeLessThanOrEqual(1);
  return outcomes[0];
}

describe('leaving the cluster', () => {
  test('ends at once for a single member', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 1_000 });
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
    expect(bench.state('m0')).toBe('left');
  });

  test('ends when the news was sent often enough', () => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.run(2_000);
    bench.takeSent();
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 5_000 });
    expect(outcomeOf(bench, 1)).toBeUndefined();
    bench.run(1_000);
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
    expect(bench.takeMessages('dead')).toHaveLength(4);
  });

  test('ends when all other members have left too', () => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.hear('m2', alive('m2'));
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 5_000 });
    bench.hear('m1', dead('m1', 1, 'm1'));
    expect(outcomeOf(bench, 1)).toBeUndefined();
    bench.hear('m2', dead('m2', 1, 'm2'));
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
    bench.run(5_000);
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
  });

  test.each([0, 10_000, 60_000])('ends when all other members failed %i ms ago', (sinceMs) => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.run(2_000);
    bench.hear('m2', dead('m1', 1, 'm2'));
    bench.run(sinceMs);
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 5_000 });
    bench.run(5_000);
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
  });

  test('ends when the only other member fails meanwhile, and is not sent any more', () => {
    const bench = new CoreBench({ ...quiet, gossipToTheDeadMs: 0 });
    bench.hear('m1', alive('m1'));
    bench.run(2_000);
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 5_000 });
    bench.hear('m2', dead('m1', 1, 'm2'));
    bench.run(5_000);
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
  });

  test('is reported as incomplete if the news cannot be spread in time, but is still valid', () => {
    const bench = new CoreBench({ ...quiet, gossipIntervalMs: 0 });
    bench.hear('m1', alive('m1'));
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 1_000 });
    bench.run(1_000);
    expect(outcomeOf(bench, 1)).toMatchObject({ type: 'failed', reason: 'timeout' });
    bench.give({ type: 'join', commandId: 2, peers: [] });
    expect(outcomeOf(bench, 2)).toMatchObject({ type: 'failed', reason: 'left' });
  });

  test('does not prevent answers to pings', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'leave', commandId: 1, timeoutMs: 1_000 });
    bench.takeSent();
    bench.hear('m1', { type: 'ping', seqNo: 1, node: 'm0' });
    expect(bench.takeMessages('ack')).toHaveLength(1);
  });
});

describe('an update of the metadata', () => {
  test('raises the incarnation, is visible to the member itself, and ends when it has spread', () => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.run(2_000);
    const meta = Uint8Array.of(1, 2, 3);
    bench.give({ type: 'update-meta', commandId: 1, meta, timeoutMs: 1_000 });
    expect(bench.core.localMember).toMatchObject({ incarnation: 2, meta });
    expect(bench.eventTypes().at(-1)).toBe('member-updated');
    bench.run(900);
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
  });

  test('ends too if a later update replaces it', () => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.give({ type: 'update-meta', commandId: 1, meta: Uint8Array.of(1), timeoutMs: 1_000 });
    bench.give({ type: 'update-meta', commandId: 2, meta: Uint8Array.of(2), timeoutMs: 1_000 });
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
    expect(outcomeOf(bench, 2)).toBeUndefined();
  });
});

describe('a join', () => {
  test('exchanges the state with a few peers at a time, and returns the result for each', () => {
    const bench = new CoreBench(quiet);
    const peers = Array.from({ length: 10 }, (_, index) => endpointOf(`m${index + 1}`));
    const opened = bench
      .give({ type: 'join', commandId: 1, peers })
      .flatMap((effect) => (effect.type === 'open-stream' ? [effect.streamId] : []));
    expect(opened).toHaveLength(8);
    for (const streamId of opened.slice(1)) {
      bench.give({ type: 'stream-failed', streamId, reason: 'refused', detail: 'nobody there' });
    }
    const [first = 0] = opened;
    const written = bench.give({ type: 'stream-opened', streamId: first });
    expect(written.map(({ type }) => type)).toContain('write-stream');
    const answer = bench.codec.encodeStream(
      {
        type: 'push-pull',
        isJoin: true,
        nodes: [record('m1', 'alive')],
        userState: new Uint8Array(0),
      },
      { side: 'accepted' },
    );
    const half = answer.length >> 1;
    bench.give({ type: 'stream-data', streamId: first, bytes: answer.subarray(0, half) });
    expect(bench.core.memberCount).toBe(1);
    bench.give({ type: 'stream-data', streamId: first, bytes: answer.subarray(half) });
    expect(bench.state('m1')).toBe('alive');
    for (const streamId of [9, 10]) bench.give({ type: 'stream-closed', streamId, error: 'reset' });
    const outcome = outcomeOf(bench, 1);
    expect(outcome).toMatchObject({ type: 'joined', contactedCount: 1 });
    const failures = outcome?.type === 'joined' ? outcome.failures : [];
    expect(failures.map(({ reason }) => reason).sort()).toEqual([
      ...new Array<string>(7).fill('refused'),
      'unreachable',
      'unreachable',
    ]);
  });

  test('reports how many living members did not fit into the table', () => {
    const bench = new CoreBench({ ...quiet, memberCountMax: 3 });
    bench.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
    bench.give({ type: 'stream-opened', streamId: 1 });
    const nodes = ['m1', 'm2', 'm3', 'm4'].map((name) => record(name, 'alive'));
    nodes.push(record('m5', 'dead'));
    const answer = {
      type: 'push-pull',
      isJoin: true,
      nodes,
      userState: new Uint8Array(0),
    } as const;
    const bytes = bench.codec.encodeStream(answer, { side: 'accepted' });
    bench.give({ type: 'stream-data', streamId: 1, bytes });
    expect(outcomeOf(bench, 1)).toMatchObject({ type: 'joined', turnedAwayCount: 2 });
  });

  test('from or to members outside the allowed networks is refused, and both sides learn the reason', () => {
    const reason = '10.0.0.1 lies outside of the networks that members may be in';
    const nodes = [record('m1', 'alive')];
    const state = { type: 'push-pull', isJoin: true, nodes, userState: new Uint8Array(0) } as const;
    const asked = new CoreBench({ ...quiet, allowedCidrs: ['10.0.0.0/32'] });
    expect(asked.converse('m1', state)).toEqual([{ type: 'error', text: reason }]);
    expect(asked.rejects()).toEqual(['not-allowed']);
    const asking = new CoreBench({ ...quiet, allowedCidrs: ['10.0.0.0/32'] });
    asking.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
    asking.give({ type: 'stream-opened', streamId: 1 });
    const bytes = asking.codec.encodeStream(state, { side: 'accepted' });
    asking.give({ type: 'stream-data', streamId: 1, bytes });
    expect(outcomeOf(asking, 1)).toMatchObject({
      type: 'join-failed',
      failures: [{ reason: 'rejected', detail: reason }],
    });
  });

  test.each(['stream-ended', 'stream-closed'] as const)('has a code for an early %s', (type) => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
    bench.give({ type: 'stream-opened', streamId: 1 });
    bench.give({ type, streamId: 1 });
    expect(outcomeOf(bench, 1)).toMatchObject({ failures: [{ codes: ['unanswered'] }] });
  });

  test.each([
    [
      'an error',
      { type: 'error', text: 'no installed keys' } as const,
      'remote error: no installed keys',
    ],
    [
      'something else',
      { type: 'ack', seqNo: 1, payload: new Uint8Array(0) } as const,
      'unexpected answer ack',
    ],
  ])('answered with %s fails and says so', (_, message, detail) => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
    bench.give({ type: 'stream-opened', streamId: 1 });
    const bytes = bench.codec.encodeStream(message, { side: 'accepted' });
    bench.give({ type: 'stream-data', streamId: 1, bytes });
    expect(outcomeOf(bench, 1)).toMatchObject({
      type: 'join-failed',
      failures: [{ reason: 'rejected', detail }],
    });
  });

  test('without an answer ends at the deadline of the stream', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
    bench.give({ type: 'stream-opened', streamId: 1 });
    bench.runTo(10_000);
    expect(outcomeOf(bench, 1)).toMatchObject({
      type: 'join-failed',
      failures: [{ reason: 'timeout' }],
    });
    expect(bench.effects).toContainEqual({ type: 'close-stream', streamId: 1 });
  });

  test('without addresses fails', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'join', commandId: 1, peers: [] });
    expect(outcomeOf(bench, 1)).toEqual({ type: 'join-failed', failures: [] });
  });

  test('fails if our own announcement is refused, and nothing else begins', () => {
    const core = new SwimCore({
      config: { ...lanConfig('m0'), allowedCidrs: ['192.168.0.0/16'] },
      codec: createMemberlistCodec(),
      rng: { uint32: () => 0 },
    });
    const address = Uint8Array.of(10, 0, 0, 1);
    const effects = core.step({ type: 'start', address, port: 1, meta: new Uint8Array(0) }, 0);
    expect(effects).toContainEqual(
      expect.objectContaining({ type: 'reject', reason: 'not-allowed' }),
    );
    expect(core.nextDeadlineMs()).toBeUndefined();
  });

  test('fails before the start', () => {
    const core = new SwimCore({
      config: lanConfig('m0'),
      codec: createMemberlistCodec(),
      rng: { uint32: () => 0 },
    });
    const effects = core.step({ type: 'join', commandId: 1, peers: [endpointOf('m1')] }, 0);
    expect(effects).toMatchObject([
      { type: 'complete', outcome: { type: 'failed', reason: 'not-started' } },
    ]);
    expect(core.nextDeadlineMs()).toBeUndefined();
    expect(
      core.step({ type: 'datagram', from: endpointOf('m1'), bytes: Uint8Array.of(1) }, 0),
    ).toEqual([]);
  });
});

describe('a user message', () => {
  test('is sent as one datagram to its destination', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'send-user', to: endpointOf('m7'), payload: Uint8Array.of(5) });
    expect(bench.takeSent()).toMatchObject([{ to: hostOf('m7'), messages: [{ type: 'user' }] }]);
  });

  test.each([
    ['a member that reads checksums', 'm1', 12],
    ['a member of an older protocol', 'm2', 8],
    ['a stranger', 'm3', 8],
  ])('to %s begins as it can read it', (_, name, firstByte) => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.hear('m2', alive('m2', 1, { versions: Uint8Array.of(1, 4, 2, 0, 0, 0) }));
    const to = { ...endpointOf(name), name };
    const effects = bench.give({ type: 'send-user', to, payload: Uint8Array.of(5) });
    const sent = effects.flatMap((effect) => (effect.type === 'send' ? [effect.bytes[0]] : []));
    expect(sent).toEqual([firstByte]);
  });

  test('over a stream is complete when the peer has closed the stream in order', () => {
    const bench = new CoreBench(quiet);
    bench.give({
      type: 'send-user-stream',
      commandId: 1,
      to: endpointOf('m7'),
      payload: Uint8Array.of(5),
    });
    const effects = bench.give({ type: 'stream-opened', streamId: 1 });
    expect(effects.map(({ type }) => type)).toEqual(['write-stream', 'end-stream']);
    bench.give({ type: 'stream-ended', streamId: 1 });
    expect(outcomeOf(bench, 1)).toBeUndefined();
    bench.give({ type: 'stream-closed', streamId: 1 });
    expect(outcomeOf(bench, 1)).toEqual({ type: 'done' });
  });

  test('over a stream has a maximum size', () => {
    const bench = new CoreBench(quiet);
    const payload = new Uint8Array(20 * 1024 * 1024 + 1);
    const to = endpointOf('m7');
    const effects = bench.give({ type: 'send-user-stream', commandId: 1, to, payload });
    expect(outcomeOf(bench, 1)).toMatchObject({ type: 'failed', reason: 'too-large' });
    expect(effects).toHaveLength(1);
  });

  test('over a stream that breaks fails', () => {
    const bench = new CoreBench(quiet);
    bench.give({
      type: 'send-user-stream',
      commandId: 1,
      to: endpointOf('m7'),
      payload: Uint8Array.of(5),
    });
    bench.give({ type: 'stream-opened', streamId: 1 });
    bench.give({ type: 'stream-closed', streamId: 1, error: 'reset by peer' });
    expect(outcomeOf(bench, 1)).toMatchObject({
      type: 'failed',
      reason: 'unreachable',
      detail: 'reset by peer',
    });
  });

  test('reaches delegate and host, from a packet or a stream, unless it is empty', () => {
    const heard: string[] = [];
    const bench = new CoreBench(quiet, {
      onUserMessage: (payload, from) => heard.push(`${payload[0]} ${from.host}`),
    });
    bench.hear('m1', { type: 'user', payload: Uint8Array.of(1) });
    bench.converse('m2', { type: 'user', payload: Uint8Array.of(2) });
    bench.converse('m2', { type: 'user', payload: new Uint8Array(0) }, -2);
    expect(heard).toEqual(['1 10.0.0.1', '2 10.0.0.2']);
    expect(bench.eventTypes().filter((type) => type === 'user-message')).toHaveLength(2);
  });

  test('that is broadcast is sent a limited number of times, and a newer one replaces it', () => {
    const bench = new CoreBench(quiet);
    bench.hear('m1', alive('m1'));
    bench.run(3_000);
    bench.takeSent();
    bench.give({ type: 'broadcast', payload: Uint8Array.of(1), name: 'x' });
    bench.give({ type: 'broadcast', payload: Uint8Array.of(2), name: 'x' });
    bench.give({ type: 'broadcast', payload: Uint8Array.of(3) });
    bench.run(5_000);
    const sent = bench.takeMessages('user').map(({ payload }) => payload[0]);
    expect(sent.filter((value) => value === 1)).toEqual([]);
    expect(sent.filter((value) => value === 2)).toHaveLength(4);
    expect(sent.filter((value) => value === 3)).toHaveLength(4);
  });

  test('is not sent to a peer without a name if names are required', () => {
    const bench = new CoreBench({ ...quiet, isNodeNameRequired: true });
    bench.give({ type: 'send-user', to: endpointOf('m7'), payload: Uint8Array.of(5) });
    bench.give({
      type: 'send-user',
      to: { ...endpointOf('m7'), name: 'm7' },
      payload: Uint8Array.of(5),
    });
    expect(bench.takeSent()).toHaveLength(1);
    expect(bench.rejects()).toEqual(['name-required']);
  });
});

describe('a ping command', () => {
  test('returns the round-trip time, or ends with a timeout', () => {
    const bench = new CoreBench(quiet);
    const to = { ...endpointOf('m1'), name: 'm1' };
    bench.give({ type: 'ping', commandId: 1, to });
    const [ping] = bench.takeMessages('ping');
    bench.runTo(20);
    bench.hear('m1', { type: 'ack', seqNo: ping?.seqNo ?? 0, payload: new Uint8Array(0) });
    expect(outcomeOf(bench, 1)).toMatchObject({ type: 'pong', rttMs: 20 });
    bench.give({ type: 'ping', commandId: 2, to });
    bench.run(500);
    expect(outcomeOf(bench, 2)).toMatchObject({ type: 'failed', reason: 'timeout' });
  });

  test('reports if only this member itself has answered', () => {
    const bench = new CoreBench(quiet);
    for (const [commandId, isOwn] of [
      [1, false],
      [2, true],
    ] as const) {
      bench.give({ type: 'ping', commandId, to: { ...endpointOf('m1'), name: 'm0' } });
      const [ping] = bench.takeMessages('ping');
      if (ping === undefined) throw new Error('nobody was pinged');
      // All members number their pings from 1, so another member's ping may have the same number.
      const source = { address: addressOf('m7'), port: 7_946, node: 'm7' };
      bench.hear('m1', isOwn ? ping : { ...ping, source });
      bench.hear('m1', { type: 'ack', seqNo: ping.seqNo, payload: new Uint8Array(0) });
      expect(outcomeOf(bench, commandId)).toMatchObject({ type: 'pong', isOwn });
    }
  });
});

describe('a full exchange on command', () => {
  test('goes to the given member, or to any living one', () => {
    const bench = new CoreBench(quiet);
    bench.give({ type: 'push-pull' });
    expect(bench.effects.filter(({ type }) => type === 'open-stream')).toEqual([]);
    bench.give({ type: 'push-pull', to: endpointOf('m9') });
    bench.hear('m1', alive('m1'), alive('m2'), dead('m2', 1, 'm1'));
    bench.give({ type: 'push-pull' });
    const targets = bench.effects.flatMap((effect) =>
      effect.type === 'open-stream' ? [effect.to.host] : [],
    );
    expect(targets).toEqual([hostOf('m9'), hostOf('m1')]);
  });
});

test('declare-dead ends another member, and ignores this one and unknown ones', () => {
  const bench = new CoreBench(quiet);
  const names = ['m0', 'm1', 'm9'];
  bench.hear('m1', alive('m1'));
  for (const node of names) bench.give({ type: 'declare-dead', node });
  expect(names.map((name) => bench.state(name))).toEqual(['alive', 'dead', undefined]);
});
