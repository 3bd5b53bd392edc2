import { fc, test } from '@fast-check/vitest';
import { TurnQueue } from '@konsul/runtime/internal';
import { expect } from 'vitest';
import { kvList } from '../../features/data/kv/endpoints.js';
import type { SharedEndpoint } from '../endpoint.js';
import { type ChunkedList, chunkList } from './chunked-list.js';
import { paceByWeight } from './pace.js';
import { EncodedParts } from './part.js';

const partWeightMax = 8000;

function cut(items: readonly unknown[], former?: ChunkedList): Promise<ChunkedList | undefined> {
  const pace = paceByWeight({ turns: new TurnQueue(), partWeightMax });
  return chunkList(items, {
    endpoint: kvList as SharedEndpoint,
    encoded: new EncodedParts(0),
    former,
    partWeightMax,
    pace,
  });
}

const itemsOf = (list: ChunkedList | undefined) => list?.parts.map((part) => part.items);
const pairs = fc
  .uniqueArray(fc.nat(999), { minLength: 2, maxLength: 40, size: 'max' })
  .map((numbers) =>
    numbers.map((at) => ({
      key: `k${at}`,
      value: new Uint8Array(at % 100),
      flags: 0n,
      session: '',
      lockIndex: 0,
      createIndex: 1,
      modifyIndex: 1,
    })),
  );

test.prop([pairs], { numRuns: 20 })(
  'a list that has lost or gained any one item has the same parts with and without its former version',
  async (items) => {
    const whole = await cut(items);
    for (const lost of items) {
      const others = items.filter((item) => item !== lost);
      const shorter = await cut(others);
      expect(itemsOf(await cut(others, whole))).toEqual(itemsOf(shorter));
      expect(itemsOf(await cut(items, shorter))).toEqual(itemsOf(whole));
    }
  },
);
