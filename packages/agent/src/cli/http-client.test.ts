import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { FlagValues } from '@konsul/runtime/command-line';
import { expect, test } from 'vitest';
import { CommandClient } from './http-client.js';
import { nodeHttpTransport } from './http-transport.js';

test('dots in the name of a key are not treated as steps in a path', async () => {
  const asked: (string | undefined)[] = [];
  const server = createServer(({ url }, response) => {
    asked.push(url);
    response.end('true');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = new CommandClient(new FlagValues(new Map()), {
    env: { KONSUL_HTTP_ADDR: `http://127.0.0.1:${port}/below` },
    readFile: () => Promise.reject(new Error('no files')),
    http: nodeHttpTransport,
  });
  try {
    for (const key of ['a/../b', '.', '..a/b.']) {
      await client.call('PUT /v1/kv/*key', { params: { key }, query: { flags: 7 } });
    }
  } finally {
    server.close();
  }
  expect(asked).toEqual([
    '/below/v1/kv/a%2F..%2Fb?flags=7',
    '/below/v1/kv/%2E?flags=7',
    '/below/v1/kv/..a/b.?flags=7',
  ]);
});
