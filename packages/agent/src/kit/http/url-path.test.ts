import { fc, test as propertyTest } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import { byteStringOf } from '../../store/byte-string.js';
import { percentDecode, splitTarget } from './url-path.js';

describe('paths', () => {
  propertyTest.prop([fc.uint8Array({ maxLength: 50 })])(
    'any bytes survive being percent-encoded',
    (bytes) => {
      const encoded = [...bytes].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
      expect(percentDecode(encoded)).toBe(byteStringOf(bytes));
    },
  );

  test('a percent sign must be followed by two digits', () => {
    for (const path of ['%', 'a%', '%1', '%zz', '%%41']) {
      expect(percentDecode(path), path).toBeUndefined();
    }
    expect(percentDecode('%2541')).toBe('%41');
  });

  test('a target is split at the first question mark, and its host is removed', () => {
    const { path, query } = splitTarget('http://localhost:8500/v1/kv/a?raw&x=a?b');
    expect(path).toBe('/v1/kv/a');
    expect([...query]).toEqual([
      ['raw', ''],
      ['x', 'a?b'],
    ]);
  });
});
