import { createSecureContext } from 'node:tls';
import { silentLogger } from '@konsul/runtime';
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
    ask: ({ path }, { signal }) => {
      asked.push(path);
      signal.addEventListener('abort', () => ended.push(path));
      return new Promise(() => undefined);
    },
  });
  watches.run([watchOf('a'), watchOf('b')]);
  watches.run([watchOf('b'), watchOf('c')]);
  expect([asked, ended]).toEqual([['kv/a', 'kv/b', 'kv/c'], ['kv/a']]);
  watches.stop();
  expect(ended).toEqual(['kv/a', 'kv/b', 'kv/c']);
});
