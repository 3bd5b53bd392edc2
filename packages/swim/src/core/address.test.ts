import { isIP } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatAddress, isOfOneMachine, isSameAddress, parseAddress } from './address.js';
import { AddressFilter, isCidr } from './address-filter.js';

describe('addresses', () => {
  test('are the same after printing and parsing', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.ipV4(), fc.ipV6()), (text) => {
        const bytes = parseAddress(text);
        if (bytes === undefined) throw new Error(`${text} was not read`);
        const formatted = formatAddress(bytes);
        expect(isIP(formatted)).toBeGreaterThan(0);
        const again = parseAddress(formatted);
        expect(again !== undefined && isSameAddress(again, bytes)).toBe(true);
      }),
    );
  });

  test.each([
    ['2001:db8:0:0:1:0:0:1', '2001:db8::1:0:0:1'],
    ['::', '::'],
    ['::1', '::1'],
    ['fe80::1%eth0', 'fe80::1'],
    ['1:0:2:3:4:5:6:7', '1:0:2:3:4:5:6:7'],
    ['::ffff:10.0.0.1', '10.0.0.1'],
    ['10.0.0.1', '10.0.0.1'],
  ])('%s is written as %s', (text, formatted) => {
    expect(formatAddress(parseAddress(text) ?? new Uint8Array(0))).toBe(formatted);
  });

  test.each([
    ['0.0.0.0 :: ::ffff:0.0.0.0 224.0.0.1 239.1.2.3 255.255.255.255 ff02::1', false],
    ['10.0.0.255 127.0.0.1 223.0.0.1 240.0.0.1 ::1 fe80::1 ::ffff:10.0.0.1', true],
  ])('%s: all are addresses of one machine: %s', (texts, isOfOne) => {
    for (const text of texts.split(' ')) {
      expect([text, isOfOneMachine(parseAddress(text) ?? new Uint8Array(4))]).toEqual([
        text,
        isOfOne,
      ]);
    }
  });

  test.each([
    '',
    '1.2.3',
    '1.2.3.256',
    'host',
    '1::2::3',
    ':::',
    '12345::',
    '1:2:3:4:5:6:7',
    '1.2.3.4.5',
  ])('%j is no address', (text) => {
    expect(parseAddress(text)).toBeUndefined();
  });

  test('the short and the IPv6-mapped form of an IPv4 address are equal', () => {
    const short = Uint8Array.of(10, 0, 0, 1);
    const mapped = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 10, 0, 0, 1);
    expect(isSameAddress(short, mapped)).toBe(true);
    expect(formatAddress(mapped)).toBe('10.0.0.1');
    expect(isSameAddress(short, Uint8Array.of(10, 0, 0, 2))).toBe(false);
  });
});

describe('a filter for addresses', () => {
  test('without networks allows all addresses', () => {
    expect(new AddressFilter([]).allowsHost('any.example')).toBe(true);
  });

  test('allows addresses in one of its networks, in both forms of IPv4', () => {
    const filter = new AddressFilter(['10.1.0.0/20', 'fd00::/8']);
    expect(filter.allowsHost('10.1.15.255')).toBe(true);
    expect(filter.allowsHost('10.1.16.0')).toBe(false);
    expect(filter.allowsHost('::ffff:10.1.3.4')).toBe(true);
    expect(filter.allowsHost('fd12::1')).toBe(true);
    expect(filter.allowsHost('fe80::1')).toBe(false);
    expect(filter.allowsHost('host.example')).toBe(false);
    expect(filter.allows(new Uint8Array(3))).toBe(false);
  });

  test.each(['10.0.0.0', '10.0.0.0/33', 'fd00::/129', 'x/8', '10.0.0.0/-1'])(
    '%s is refused as a network',
    (text) => {
      expect(isCidr(text)).toBe(false);
    },
  );
});
