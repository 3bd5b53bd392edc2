import { expect, it } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { formatOfParts } from './log-formats.js';

const locality = { region: 'eu', zone: 'a' };

it('the format of an entry is the largest that any of its parts needs', () => {
  const plain = serviceWith({ service: 'web' });
  expect(formatOfParts({ service: plain })).toBe(1);
  expect(formatOfParts({ service: { ...plain, locality } })).toBe(2);
  const later = { enableTagOverride: ['flag', '', { number: 12, format: 3 }] } as const;
  const service = { ...plain, enableTagOverride: true };
  expect(formatOfParts({ service }, later)).toBe(3);
  expect(formatOfParts({ service: { ...service, locality } }, later)).toBe(3);
  expect(formatOfParts({ service: { ...plain, locality } }, later)).toBe(2);
});
