import { afterEach, expect, test } from 'vitest';
import { Cluster, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

test('an idle server takes a request that fits into its raised frame limit', async () => {
  const frameBytesMax = 65 * 2 ** 20;
  const identity = { datacenter: 'dc1', nodeName: 'large', frameBytesMax };
  const limits = { listener: { identity }, server: { frameBytesMax } };
  const { peer } = await cluster.server({ take: async () => text('taken') }, limits);
  const body = new Uint8Array(64 * 2 ** 20 + 1);
  expect(read(await cluster.pool().pool.call(peer, 'take', body))).toBe('taken');
});
