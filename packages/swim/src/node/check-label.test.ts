import { expect, test } from 'vitest';
import {
  createMemberlistCodec,
  createNetworkTransport,
  createSwim,
  Keyring,
  type SwimOptions,
} from '../index.js';

const at = (host: string): Partial<SwimOptions> => ({ bind: { host, port: 0 } });

test.each<Partial<SwimOptions>>([
  {},
  at('::'),
  at('10.0.0.1'),
  at('127.0.0.1.example'),
  { wire: { compression: false } },
  { wire: { keyring: new Keyring([]) } },
])('a member off loopback must choose a label (%#)', (options) => {
  expect(() => createSwim({ name: 'a', ...options })).toThrow(
    /INVALID_CONFIG.*label: 'my-service'.*label: ''.*never meet/,
  );
});

test.each<Partial<SwimOptions>>([
  at('127.0.0.1'),
  at('::1'),
  at('localhost'),
  { wire: { label: 'shop' } },
  { wire: { label: '' } },
  { wire: { keyring: new Uint8Array(16), verifyIncoming: false } },
  { codec: createMemberlistCodec() },
  { transport: createNetworkTransport({ host: '127.0.0.1', port: 0 }) },
])('a member needs no further choice (%#)', (options) => {
  expect(createSwim({ name: 'a', ...options }).config.name).toBe('a');
});

test('a key beside a codec is refused, since it would encrypt nothing', () => {
  const options = { codec: createMemberlistCodec(), wire: { keyring: new Uint8Array(16) } };
  expect(() => createSwim({ name: 'a', ...options })).toThrow('wire has no effect beside codec');
});
