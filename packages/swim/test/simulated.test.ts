import type { SimulatedMember, SimulatedProtocol } from '@konsul/simulation';
import { expect, expectTypeOf, test } from 'vitest';
import { isSwimError, Keyring } from '../src/index.js';
import { packetType } from '../src/simulated/packet-type.js';
import { protocol, tuningFromText } from '../src/simulated/simulated-swim.js';
import {
  createMemberlistCodec,
  type MemberlistCodecOptions,
} from '../src/wire/memberlist-codec.js';

test('the module for the simulator has the interface that the simulator expects', () => {
  expectTypeOf(protocol).toExtend<SimulatedProtocol>();
  expectTypeOf<ReturnType<typeof protocol.start>>().toExtend<SimulatedMember>();
  const checked: SimulatedProtocol = protocol;
  expect(checked.name).toBe('swim');
});

test('options in text form become a configuration', () => {
  expect(
    tuningFromText({ profile: 'wan', probeIntervalMs: '250', isRefusalTrusted: 'false' }),
  ).toEqual({ profile: 'wan', probeIntervalMs: 250, isRefusalTrusted: false });
});

const refused: Readonly<Record<string, string>>[] = [
  { noSuchOption: '1' },
  { toString: '1' },
  { probeIntervalMs: 'soon' },
  { isRefusalTrusted: '1' },
  { profile: 'moon' },
  { name: 'other' },
];

test.each(refused)('an impossible option is refused: %o', (options) => {
  expect(() => protocol.checkOptions(options)).toThrow(
    expect.toSatisfy((error) => isSwimError(error, 'INVALID_CONFIG')),
  );
});

test('the options in a description are checked before the run, and misspelled names lead to a suggestion', () => {
  expect(() => protocol.checkOptions({ suspicionMultiplier: '5' })).not.toThrow();
  expect(() => protocol.checkOptions({ suspicionMultipler: '5' })).toThrow(
    'there is no option suspicionMultipler; did you mean suspicionMultiplier?',
  );
  expect(() => protocol.checkOptions({ suspicionMultiplier: '500' })).toThrow(
    'suspicionMultiplier must be an integer of 1 to 100; it is 500',
  );
  expect(() => protocol.checkOptions({ probeIntervalMs: 'abc' })).toThrow(
    'probeIntervalMs must be a number of 0 to 86400000; it is "abc"',
  );
});

test('a packet is named after its first message, whatever envelopes it has', () => {
  expect(packetType(Uint8Array.of(0, 1))).toBe('ping');
  expect(packetType(Uint8Array.of(12, 0, 0, 0, 0, 2))).toBe('ack');
  expect(packetType(Uint8Array.of(7, 2, 0, 1, 0, 1, 4, 5))).toBe('alive');
  expect(packetType(Uint8Array.of(9))).toBe('compress');
  expect(packetType(new Uint8Array(0))).toBe('unknown');
  expect(packetType(Uint8Array.of(99))).toBe('unknown');
});

test.each([
  { type: 'ping', seqNo: 1, node: 'a-member-with-a-long-name' },
  {
    type: 'indirect-ping',
    seqNo: 1,
    node: 'a-member-with-a-long-name',
    target: Uint8Array.of(10, 0, 0, 1),
    port: 7946,
    wantsNack: true,
  },
] as const)('a $type keeps its name behind a label, and is `encrypt` with a key', (message) => {
  const typeWith = (options: MemberlistCodecOptions): string => {
    const codec = createMemberlistCodec({ ...options, randomNonce: () => new Uint8Array(12) });
    return packetType(codec.encodePacket([codec.encodeMessage(message)], { checksum: false }));
  };
  const name = message.type === 'ping' ? 'ping' : 'indirectPing';
  const keyring = new Keyring([new Uint8Array(16)]);
  for (const label of ['', 'blue']) {
    expect(typeWith({ label })).toBe(name);
    expect(typeWith({ label, keyring, encryptionVersion: 0 })).toBe('encrypt');
    expect(typeWith({ label, keyring, encryptionVersion: 1 })).toBe('encrypt');
  }
});
