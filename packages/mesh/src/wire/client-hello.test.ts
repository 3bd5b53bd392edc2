import { once } from 'node:events';
import { createServer } from 'node:net';
import { connect } from 'node:tls';
import { fc, test as property } from '@fast-check/vitest';
import { beforeAll, expect, test } from 'vitest';
import { readClientHello } from './client-hello.js';

const NAME = 'db.default.dc2.internal.11111111-2222-3333-4444-555555555555.consul';
let hello: Buffer;

beforeAll(async () => {
  // Capture the ClientHello of Node's TLS client as the sample for these tests.
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const client = connect({ host: '127.0.0.1', port, servername: NAME });
  client.on('error', () => undefined);
  const [socket] = await once(server, 'connection');
  [hello] = await once(socket, 'data');
  socket.destroy();
  client.destroy();
  server.close();
});

/** The sample hello, split into TLS records of `size` bytes. */
function inRecords(size: number): Buffer {
  const message = hello.subarray(5);
  const records = [];
  for (let at = 0; at < message.length; at += size) {
    const part = message.subarray(at, at + size);
    records.push(Buffer.from([22, 3, 1, part.length >> 8, part.length & 255]), part);
  }
  return Buffer.concat(records);
}

test('the server name is read, also from a hello in small records', () => {
  for (const bytes of [hello, inRecords(1), inRecords(7), inRecords(100)]) {
    expect(readClientHello(bytes)).toEqual({ type: 'hello', serverName: NAME });
  }
});

test('a hello that has not arrived whole is incomplete, wherever it is cut', () => {
  for (let end = 0; end < hello.length; end += 1) {
    expect(readClientHello(hello.subarray(0, end)).type).toBe('incomplete');
  }
});

test('a reader that waits for the missing bytes misses no hello, and seldom reads it again', () => {
  for (const bytes of [hello, inRecords(1), inRecords(7)]) {
    let readCount = 0;
    for (let end = 0, read = readClientHello(Buffer.alloc(0)); read.type === 'incomplete';) {
      end += read.missingBytes;
      expect(end).toBeLessThanOrEqual(bytes.length);
      read = readClientHello(bytes.subarray(0, end));
      readCount += 1;
    }
    expect(readCount).toBeLessThan(80);
  }
});

test('another protocol is malformed', () => {
  expect(readClientHello(Buffer.from('GET / HTTP/1.1\r\n'))).toEqual({ type: 'malformed' });
});

property.prop([fc.nat(), fc.integer({ min: 0, max: 255 }), fc.integer({ min: 1, max: 2000 })])(
  'a changed byte never throws',
  (place, value, size) => {
    const bytes = inRecords(size);
    bytes[place % bytes.length] = value;
    expect(['hello', 'incomplete', 'malformed']).toContain(readClientHello(bytes).type);
  },
);
