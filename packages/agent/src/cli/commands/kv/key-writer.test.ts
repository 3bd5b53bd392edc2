import { Buffer } from 'node:buffer';
import { FlagValues } from '@konsul/runtime/command-line';
import { expect, test } from 'vitest';
import { CommandClient } from '../../http-client.js';
import type { HttpRequest, HttpResponse } from '../../http-transport.js';
import { type KeyWrite, KeyWriter } from './key-writer.js';

type Answer = (request: HttpRequest) => Pick<HttpResponse, 'status'> & { readonly text?: string };

function writerTo(answer: Answer): { readonly writer: KeyWriter; readonly asked: HttpRequest[] } {
  const asked: HttpRequest[] = [];
  const client = new CommandClient(new FlagValues(new Map()), {
    env: {},
    readFile: () => Promise.reject(new Error('no files')),
    http: async (request) => {
      asked.push(request);
      const { status, text = 'true' } = answer(request);
      return { status, headers: {}, body: Buffer.from(text) };
    },
  });
  return { writer: new KeyWriter(client), asked };
}

const isTransaction = ({ url }: HttpRequest): boolean => url.pathname === '/v1/txn';
const writes = [
  { key: 'a', value: Buffer.from('x'), flags: 18446744073709551615n, expectedIndex: 0 },
  { key: 'b', value: undefined, expectedIndex: 7 },
  { key: 'c', value: undefined },
];

test('all keys are written in one request, with exact 64-bit flags', async () => {
  const { writer, asked } = writerTo(() => ({ status: 200 }));
  expect(await writer.write(writes)).toEqual([]);
  expect(asked.map(({ body }) => String(body))).toEqual([
    '[{"KV":{"Verb":"cas","Key":"a","Index":0,"Value":"eA==","Flags":18446744073709551615}},' +
      '{"KV":{"Verb":"delete-cas","Key":"b","Index":7}},{"KV":{"Verb":"delete","Key":"c"}}]',
  ]);
});

test('if a condition fails, the keys are written one by one, and the failed key is named', async () => {
  const { writer, asked } = writerTo((request) => {
    if (isTransaction(request)) return { status: 409 };
    return { status: 200, text: String(!request.url.pathname.endsWith('/b')) };
  });
  expect(await writer.write(writes)).toEqual(['b']);
  expect(asked).toHaveLength(4);
});

test('a server without transactions is asked for a transaction only once', async () => {
  const { writer, asked } = writerTo((request) => ({ status: isTransaction(request) ? 404 : 200 }));
  await writer.write(writes);
  await writer.write(writes);
  expect(asked.filter(isTransaction)).toHaveLength(1);
});

test("no request is larger than the server's limit", async () => {
  const { writer, asked } = writerTo(() => ({ status: 200 }));
  const value = Buffer.alloc(100_000);
  await writer.write(Array.from({ length: 9 }, (_, at) => ({ key: String(at), value })));
  expect(asked.length).toBeLessThan(9);
  for (const { body } of asked) expect(String(body).length).toBeLessThan(524_288);
});

const countsOf = (asked: readonly HttpRequest[]): readonly number[] =>
  asked.map(({ body }) => JSON.parse(String(body)).length);

function emptyKeys(count: number, prefix = ''): readonly KeyWrite[] {
  return Array.from({ length: count }, (_, at) => ({ key: prefix + at, value: Buffer.alloc(0) }));
}

test('global keys and other keys are never in the same request', async () => {
  const { writer, asked } = writerTo(() => ({ status: 200 }));
  await writer.write([...emptyKeys(130), ...emptyKeys(3, 'global/'), ...emptyKeys(2, 'z')]);
  expect(countsOf(asked)).toEqual([128, 2, 3, 2]);
});

test('after a refusal, the requests to a server get smaller', async () => {
  const { writer, asked } = writerTo(({ body }) => ({
    status: JSON.parse(String(body)).length > 64 ? 413 : 200,
  }));
  await writer.write(emptyKeys(200));
  expect(countsOf(asked)).toEqual([128, 64, 64, 64, 8]);
});
