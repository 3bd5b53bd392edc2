import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeConfiguration, encodeConfiguration } from './configuration-codec.js';
import { emptyConfiguration, type LearnerAddress, type ServerAddress } from './membership.js';

const text = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 20 });
const server: fc.Arbitrary<ServerAddress> = fc.record({ id: text, address: text });
const learner: fc.Arbitrary<LearnerAddress> = fc.oneof(
  server,
  server.map((plain) => ({ ...plain, promotion: 'automatic' as const })),
);

describe('the bytes of a configuration', () => {
  it('are decoded to the same configuration', async () => {
    await fc.assert(
      fc.property(
        fc.array(server, { minLength: 1, maxLength: 7 }),
        fc.array(server, { maxLength: 7 }),
        fc.array(learner, { maxLength: 7 }),
        (voters, votersOutgoing, learners) => {
          const configuration = { voters, votersOutgoing, learners };
          expect(decodeConfiguration(encodeConfiguration(configuration))).toEqual(configuration);
        },
      ),
    );
  });

  it('are refused if they are cut, too long or random', async () => {
    const voters = [{ id: 'a', address: 'host:1' }];
    const bytes = encodeConfiguration({ voters, votersOutgoing: [], learners: [] });
    for (let length = 0; length < bytes.length; length += 1) {
      expect(decodeConfiguration(bytes.subarray(0, length))).toBeUndefined();
    }
    expect(decodeConfiguration(Uint8Array.of(...bytes, 0))).toBeUndefined();
    await fc.assert(fc.property(fc.uint8Array(), (junk) => void decodeConfiguration(junk)));
  });

  it('keep a byte order mark in an id, and refuse bytes that are not UTF-8', () => {
    const voters = [{ id: '\uFEFFa', address: 'b' }];
    const bytes = encodeConfiguration({ ...emptyConfiguration, voters });
    expect(decodeConfiguration(bytes)?.voters).toEqual(voters);
    expect(decodeConfiguration(bytes.map((byte) => (byte === 0xef ? 0xff : byte)))).toBeUndefined();
  });
});
