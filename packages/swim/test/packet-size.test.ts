import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { lanConfig } from '../src/core/config.js';
import { SwimCore } from '../src/core/swim-core.js';
import { createMemberlistCodec } from '../src/index.js';
import { addressOf, alive, endpointOf } from './support/core-bench.js';

test.each([{}, { label: 'pool', keyring: new Uint8Array(16) }])(
  'no datagram exceeds packetBytesMax, and full ones reach it (%#)',
  (wire) => {
    const codec = createMemberlistCodec({ ...wire, compression: false });
    const config = { ...lanConfig('m0'), packetBytesMax: 1_252 };
    const core = new SwimCore({ config, codec, rng: seededRng(1) });
    const sizes: number[] = [];
    let nowMs = 0;
    const give = (input: Parameters<SwimCore['step']>[0]): void => {
      for (const effect of [...core.step(input, nowMs), ...core.flush(nowMs)]) {
        if (effect.type === 'send') sizes.push(effect.bytes.length);
      }
    };
    const hear = (message: Parameters<typeof codec.encodeMessage>[0]): void => {
      const bytes = codec.encodePacket([codec.encodeMessage(message)], { checksum: false });
      give({ type: 'datagram', from: endpointOf('m1'), bytes });
    };
    give({ type: 'start', address: addressOf('m0'), port: 7_946, meta: new Uint8Array(0) });
    hear(alive('m1'));
    for (let length = core.broadcastBytesMax - 150; length <= core.broadcastBytesMax; length += 1) {
      give({ type: 'broadcast', payload: new Uint8Array(length), name: 'one' });
      hear({ type: 'ping', seqNo: 1, node: 'm0' });
      nowMs += 10;
      give({ type: 'tick' });
    }
    expect(Math.max(...sizes)).toBe(1_252);
  },
);
