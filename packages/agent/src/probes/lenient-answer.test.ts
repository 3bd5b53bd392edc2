import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { request } from 'node:http';
import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { HEAD_BYTES_MAX, HeadRewriter, lenientConnection } from './lenient-answer.js';

function rewritten(parts: readonly string[]): string {
  const rewriter = new HeadRewriter();
  return parts.map((part) => rewriter.take(Buffer.from(part)).toString()).join('');
}

test.each([
  ['HTTP/1.2  200 OK\nOdd Name : \x1b\n\r\n', ''],
  ['HTTP/1.1 100\nLocation: /\n\nHTTP/1.0 200 OK\r\n\n', ''],
  ['HTTP/1.1 200 OK\nLocation:\n\t/a\n\n', 'location: /a\r\n'],
  ['HTTP/1.1 200 OK\nContent-Length: 4\nContent-Length:4\n\n', 'content-length: 4\r\n'],
  [
    'HTTP/1.1 200 OK\nContent-Length: 4\nTransfer-Encoding: chunked\n\n',
    'transfer-encoding: chunked\r\n',
  ],
])('the head %j becomes strict, whole or byte by byte, and the body stays', (head, headers) => {
  const answer = `${head}a\n\nb`;
  const expected = `HTTP/1.1 200 OK\r\n${headers}\r\na\n\nb`;
  expect([rewritten([answer]), rewritten([...answer])]).toEqual([expected, expected]);
});

test.each([
  ['status line: "ok"', 'ok\n'],
  ['header: "ok"', 'HTTP/1.1 200 OK\nok\n'],
  ['second length', 'HTTP/1.1 200 OK\nContent-Length: 1\nContent-Length: 2\n\n'],
  ['exceed', 'a'.repeat(HEAD_BYTES_MAX + 1)],
  ['exceed', 'HTTP/1.1 100 C\n\n'.repeat(HEAD_BYTES_MAX / 16 + 1)],
])('an answer is refused with %s', (text, answer) => {
  expect(() => rewritten([answer])).toThrow(text);
});

test('a request with a body is one write, so that a quick server breaks no later one', async () => {
  const writes: string[] = [];
  const socket = new Duplex({
    read: () => undefined,
    write(chunk, _, done) {
      writes.push(String(chunk));
      done();
    },
  });
  const sent = request({ method: 'POST', createConnection: () => lenientConnection(socket) });
  await once(sent.end(Buffer.from('ping')), 'finish');
  sent.on('error', () => undefined).destroy();
  expect(writes).toEqual([expect.stringMatching(/^POST .*ping$/s)]);
});
