import { createSecureContext } from 'node:tls';
import { ApiClient } from '@konsul/client/fetch';
import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { ConfiguredWatch } from '../config/watch-subject.js';
import { createWatches } from './watches.js';

const watchOf = (key: string): ConfiguredWatch => ({ type: 'key', key, args: ['true'] });

test('a reload keeps those running watches that are still configured', () => {
  const asked: string[] = [];
  const ended: string[] = [];
  const watches = createWatches({
    clock: new VirtualClock(),
    logger: silentLogger,
    trust: async () => createSecureContext(),
    rng: seededRng(1),
    clientFor: () =>
      new ApiClient(({ target, signal }) => {
        asked.push(target);
        signal?.addEventListener('abort', () => ended.push(target));
        return new Promise(() => undefined);
      }),
  });
  watches.run([watchOf('a'), watchOf('b')]);
  watches.run([watchOf('b'), watchOf('c')]);
  expect([asked, ended]).toEqual([['/v1/kv/a', '/v1/kv/b', '/v1/kv/c'], ['/v1/kv/a']]);
  watches.stop();
  expect(ended).toEqual(['/v1/kv/a', '/v1/kv/b', '/v1/kv/c']);
});
