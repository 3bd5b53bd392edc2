import { expect, test } from 'vitest';
import type { DatacenterCalls } from '../federation/simulated-calls.js';
import { EU, inRegionScene } from './region-scene.js';

test('a region withholds the parts of a list that a caller outside holds already', () =>
  inRegionScene({}, async ({ us, eu1, eu2 }) => {
    const keys = ['asia', 'eu', 'us'].flatMap((place) =>
      Array.from({ length: 20 }, (_, at) => `data/${place}/${10 + at}`),
    );
    const Value = Buffer.alloc(5000, 'x').toString('base64');
    await eu2.ok(
      'PUT txn',
      keys.map((Key) => ({ KV: { Verb: 'set', Key, Value } })),
    );
    const listAt = async (caller: DatacenterCalls): Promise<unknown> => {
      const answer = await caller.ask('GET kv/data/?recurse&dc=eu-2');
      const pairs = answer.json() as { Key: string }[];
      return [pairs.map(({ Key }) => Key), answer.headers['x-konsul-filtered-by-region']];
    };
    expect(await listAt(us)).toEqual([keys, undefined]);
    await us.ok('PUT config', EU);
    expect(await listAt(eu1)).toEqual([keys, undefined]);
    expect(await listAt(us)).toEqual([keys.filter((key) => !key.includes('/eu/')), 'true']);
    await eu1.ok('DELETE config/region/eu');
    expect(await listAt(us)).toEqual([keys, undefined]);
  }));
