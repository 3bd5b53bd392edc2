import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { onreadFieldsOf, readReusing } from './reused-buffers.js';

test('bytes stay as they are until they are released, while other reads use buffers again', async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const sent = randomBytes(4_000_000);
  connect((server.address() as { port: number }).port, '127.0.0.1').end(sent);
  const [socket] = (await once(server, 'connection')) as [Socket];
  // This assertion detects a release of Node that drops these fields. Proxies would still work
  // then, but more slowly.
  expect(onreadFieldsOf(socket)).toBeDefined();
  const parts: Buffer[] = [];
  const memory = new Set<ArrayBufferLike>();
  readReusing(socket, (bytes, release) => {
    const isKept = parts.length % 3 === 0;
    memory.add(bytes.buffer);
    parts.push(isKept ? bytes : Buffer.from(bytes));
    if (!isKept) release?.();
    return true;
  });
  await once(socket.resume(), 'end');
  server.close();
  expect(Buffer.concat(parts).equals(sent)).toBe(true);
  expect(memory.size).toBeLessThan(parts.length);
});

test('every chunk that Node has buffered before is delivered', async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as { port: number }).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  for (const chunk of ['second', 'first ']) socket.unshift(chunk);
  const parts: string[] = [];
  readReusing(socket, (bytes) => parts.push(String(bytes)) > 0);
  expect(parts.join('')).toBe('first second');
  for (const one of [client, socket]) one.destroy();
  server.close();
});
