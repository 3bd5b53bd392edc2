import { isMalformed } from '@konsul/rpc/protobuf';
import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { describe, expect, it } from 'vitest';
import { commandCodec } from '../../src/wire/command-codec.js';
import { messageCodec } from '../../src/wire/message-codec.js';
import { roleCodec } from '../../src/wire/role-codec.js';
import { actions, messages, states } from './samples.js';

const originals = [
  ...Object.values(messages).map((message) => messageCodec.encode(message)),
  ...Object.values(actions).map((action) => commandCodec.encode({ action, random: 'a', pool: [] })),
  ...Object.values(states).map((state) => roleCodec.encode(state)),
];

describe('bytes that are damaged', () => {
  it('never throw, whatever was changed, cut off or repeated', () => {
    const rng = seededRng(7);
    let refusedCount = 0;
    for (let round = 0; round < 4_000; round += 1) {
      const original = originals[randomBelow(rng, originals.length)] ?? new Uint8Array();
      const bytes = original.slice(0, 1 + randomBelow(rng, original.length + 1));
      for (let hits = randomBelow(rng, 4); hits > 0; hits -= 1) {
        bytes[randomBelow(rng, bytes.length + 1)] = randomBelow(rng, 256);
      }
      for (const codec of [messageCodec, commandCodec, roleCodec]) {
        if (isMalformed(codec.decode(bytes) as object | undefined)) refusedCount += 1;
      }
    }
    expect(refusedCount).toBeGreaterThan(4_000);
  });

  it.each([
    ['an item of a run that is not beside it', [0x3a, 0x06, 0x12, 0x04, 0x12, 0x02, 0x30, 0x09]],
    ['a run of three bytes', [0x4a, 0x07, 0x1a, 0x05, 0x0a, 0x03, 1, 2, 3]],
    ['a message of no known type', [0xfa, 0x01, 0x00]],
  ])('are refused: %s', (_, bytes) => {
    expect(messageCodec.decode(Uint8Array.from(bytes))).toMatchObject({ type: 'malformed' });
  });

  it('are refused before they fill the memory, for example an answer with very many empty items', () => {
    const empty = new Uint8Array(2 * 300_000);
    for (let at = 0; at < empty.length; at += 2) empty[at] = 0x12;
    const length = [0x3a, 0xc0, 0xcf, 0x24];
    expect(messageCodec.decode(Uint8Array.from([...length, ...empty]))).toMatchObject({
      reason: 'a message of more than 262144 parts',
    });
  });

  it('of length zero are decoded as undefined', () => {
    expect(messageCodec.decode(new Uint8Array())).toBeUndefined();
    expect(messageCodec.encode(undefined)).toHaveLength(0);
  });
});
