import { describe, expect, test } from 'vitest';
import { RELEASES, recordedConnections } from '../../../test/support/release-recordings.js';
import { FrameDecoder } from '../src/core/index.js';
import { decodeRpcFrame, encodeRpcFrame } from '../src/wire/frame-codec.js';
import { handshakeCodec } from '../src/wire/handshake-codec.js';

const protocols = ['rpc', 'raft', 'gossip-packet', 'gossip-stream'];

function framesOf(bytes: Uint8Array): Uint8Array[] {
  const decoder = new FrameDecoder({ frameBytesMax: 1_000_000 });
  decoder.push(bytes);
  const frames: Uint8Array[] = [];
  for (let frame = decoder.next(); frame !== undefined; frame = decoder.next()) frames.push(frame);
  expect(decoder.rejected).toBeUndefined();
  return frames;
}

describe.each(RELEASES.slice(-1))('connections of agents of %s to the server port', (release) => {
  test.each(protocols)(
    'greetings of %s are decoded, and encoded in the same way',
    async (protocol) => {
      const connections = await recordedConnections(release, protocol);
      const outcomes = new Set<string>();
      for (const { dialled, answered } of connections) {
        const hello = handshakeCodec.decodeHello(dialled.greeting);
        if (hello === undefined) throw new Error('a hello was not read');
        expect(hello).toMatchObject({ protocol, versionMin: 1, versionMax: 1 });
        expect(Buffer.from(handshakeCodec.encodeHello(hello))).toEqual(dialled.greeting);
        const ack = handshakeCodec.decodeHelloAck(answered.greeting);
        if (ack === undefined) throw new Error('an answer was not read');
        outcomes.add(ack.type);
        expect(Buffer.from(handshakeCodec.encodeHelloAck(ack))).toEqual(answered.greeting);
      }
      expect(outcomes).toContain('accepted');
    },
  );

  test('calls and answers are decoded, and encoded in the same way', async () => {
    const kinds = new Set<string>();
    for (const { dialled, answered } of await recordedConnections(release, 'rpc')) {
      for (const payload of [...framesOf(dialled.rest), ...framesOf(answered.rest)]) {
        const frame = decodeRpcFrame(payload);
        if (frame === undefined) throw new Error('a frame was not read');
        kinds.add(frame.type);
        expect(Buffer.from(encodeRpcFrame(frame)).subarray(4)).toEqual(Buffer.from(payload));
      }
    }
    expect([...kinds]).toEqual(expect.arrayContaining(['request', 'response']));
  });
});
