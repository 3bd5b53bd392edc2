import { isMalformed } from '@konsul/rpc/protobuf';
import { expect, it } from 'vitest';
import { sealedCodec } from '../wire/sealed-codec.js';
import { type Route, sealFinder, sealsOf } from './seal.js';

const content = new TextEncoder().encode('content');
const route: Route = { kind: 'call', from: 'dc1', to: 'dc2' };
const seals = sealsOf(content, ['b', 'a'], route);

it('a seal proves to holders of the secret that the sender knows it, for this sender and receiver only', () => {
  const placeOf = (secret: string, by: Route): number => sealFinder({ content, seals }, by)(secret);
  expect(['b', 'a', 'c'].map((secret) => placeOf(secret, route))).toEqual([0, 1, -1]);
  for (const other of [{ kind: 'answer' }, { from: 'dc3' }, { to: 'dc3' }] as const) {
    expect(placeOf('b', { ...route, ...other })).toBe(-1);
  }
});

it('a seal is valid for its own content only', () => {
  const other = new TextEncoder().encode('Content');
  expect(sealFinder({ content: other, seals }, route)('b')).toBe(-1);
});

it('a seal of another length is invalid', () => {
  const short = [new Uint8Array(1), ...seals];
  expect(sealFinder({ content, seals: short }, route)('b')).toBe(1);
  const bytes = sealedCodec.encode({ content, seals: short });
  expect(isMalformed(sealedCodec.decode(bytes))).toBe(true);
});
