import { describe, expect, test } from 'vitest';
import { lanConfig } from '../src/core/config.js';
import type { SwimEffect } from '../src/core/effect.js';
import { createMemberlistCodec, resolveConfig } from '../src/index.js';
import { CoreBench, endpointOf, record } from './support/core-bench.js';

const plainCodec = createMemberlistCodec({ compression: false });
const MAX_BYTES = 1_048_576;
const quiet = { probeIntervalMs: 0, gossipIntervalMs: 0, pushPullIntervalMs: 0 } as const;

/** A bench whose accepted streams may hold `MAX_BYTES` together. */
function bench(): CoreBench {
  return new CoreBench({ ...quiet, acceptedStreamBytesMax: MAX_BYTES });
}

function userMessage(lengthBytes: number): Uint8Array {
  const payload = new Uint8Array(lengthBytes);
  return plainCodec.encodeStream({ type: 'user', payload }, { side: 'dialled' });
}

/** The first bytes of a message that is longer than any other in these tests. */
const FIRST_BYTES = userMessage(4 * MAX_BYTES).slice(0, 16);

/** Opens a stream as a peer and sends this many bytes of an incomplete message. */
function begin(m0: CoreBench, streamId: number, countBytes: number): readonly number[] {
  m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') });
  return [
    ...say(m0, streamId, FIRST_BYTES),
    ...say(m0, streamId, new Uint8Array(countBytes - FIRST_BYTES.length)),
  ];
}

/** Delivers bytes on a stream. @returns the ids of the streams that the core closes in response. */
function say(m0: CoreBench, streamId: number, bytes: Uint8Array): readonly number[] {
  return closedBy(m0.give({ type: 'stream-data', streamId, bytes }));
}

function closedBy(effects: readonly SwimEffect[]): readonly number[] {
  return effects.flatMap((effect) => (effect.type === 'close-stream' ? [effect.streamId] : []));
}

describe('accepted streams with incomplete messages', () => {
  test('share a limit of bytes; above it, the largest one is closed', () => {
    const m0 = bench();
    expect(begin(m0, -1, 400_000)).toEqual([]);
    expect(begin(m0, -2, 500_000)).toEqual([]);
    expect(say(m0, -1, new Uint8Array(MAX_BYTES - 900_000))).toEqual([]);
    expect(m0.rejects()).toEqual([]);
    expect(begin(m0, -3, 1_000)).toEqual([-1]);
    expect(m0.rejects()).toEqual(['stream-bytes-limit']);
  });

  test('are closed themselves if they are the largest', () => {
    const m0 = bench();
    expect(begin(m0, -1, 500_000)).toEqual([]);
    expect(begin(m0, -2, 600_000)).toEqual([-2]);
    expect(say(m0, -2, new Uint8Array(10))).toEqual([]);
    expect(say(m0, -1, new Uint8Array(500_000))).toEqual([]);
  });

  test('free their bytes when they are decoded, refused or closed', () => {
    const m0 = bench();
    for (let streamId = -1; streamId >= -8; streamId -= 1) {
      expect(begin(m0, streamId, 600_000)).toEqual([]);
      m0.give({ type: 'stream-closed', streamId });
    }
    for (let streamId = -11; streamId >= -14; streamId -= 1) {
      m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') });
      expect(say(m0, streamId, userMessage(600_000))).toEqual([]);
    }
    for (let streamId = -21; streamId >= -24; streamId -= 1) {
      m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') });
      expect(say(m0, streamId, new Uint8Array(600_000).fill(0xff))).toEqual([streamId]);
    }
    expect(m0.rejects()).not.toContain('stream-bytes-limit');
    expect(begin(m0, -31, MAX_BYTES)).toEqual([]);
  });

  test('leave room for a peer with a short message', () => {
    const m0 = bench();
    begin(m0, -1, MAX_BYTES);
    const said = { type: 'push-pull', isJoin: false, nodes: [record('m1', 'alive')] } as const;
    const answers = m0.converse('m1', { ...said, userState: new Uint8Array(0) }, -2);
    expect(answers.map(({ type }) => type)).toEqual(['push-pull']);
    expect(m0.rejects()).toEqual(['stream-bytes-limit']);
  });
});

describe('if the maximum number of accepted streams is open', () => {
  /**
   * Creates a bench that allows two accepted streams. Its function `accept` opens a stream as a
   * peer, and returns the ids of the streams that the core closes in response.
   */
  function twoPlaces(): { m0: CoreBench; accept: (streamId: number) => readonly number[] } {
    const m0 = new CoreBench({ ...quiet, acceptedStreamCountMax: 2 });
    const accept = (streamId: number): readonly number[] =>
      closedBy(m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') }));
    return { m0, accept };
  }

  test('a new stream replaces the one that has been silent for longest', () => {
    const { m0, accept } = twoPlaces();
    expect([accept(-1), accept(-2), accept(-3), accept(-4)]).toEqual([[], [], [-1], [-2]]);
    m0.runTo(20_000);
    const timeouts = ['stream-timeout', 'stream-timeout'];
    expect(m0.rejects()).toEqual(['stream-limit', 'stream-limit', ...timeouts]);
    expect(accept(-5)).toEqual([]);
  });

  test('a stream with an incomplete message counts as silent, but not one with a complete message', () => {
    const { m0, accept } = twoPlaces();
    accept(-1);
    say(m0, -1, userMessage(10));
    accept(-2);
    say(m0, -2, FIRST_BYTES);
    expect(accept(-3)).toEqual([-2]);
    say(m0, -3, userMessage(10));
    expect(accept(-4)).toEqual([-4]);
    expect(m0.rejects()).toEqual(['stream-limit', 'stream-limit']);
  });
});

test('the limit of bytes allows at least one message of maximum length by default', () => {
  expect(lanConfig('m0').acceptedStreamBytesMax).toBeGreaterThan(40 * 1_048_576);
  expect(() => resolveConfig({ name: 'm0', acceptedStreamBytesMax: 1 })).toThrow(
    'acceptedStreamBytesMax',
  );
});
