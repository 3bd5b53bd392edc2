import { afterEach, expect, test } from 'vitest';
import { METADATA_BYTES_MAX, metadataBytes } from '../src/core/metadata.js';
import { defineMethod } from '../src/index.js';
import { decodeRpcFrame, encodeRpcFrame } from '../src/wire/frame-codec.js';
import { Cluster, failure, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const show = defineMethod({ name: 'show' });
const [, handler] = show.handle((_, { metadata }) => metadata);
const methods = { show: handler };

test('a handler gets the metadata of its own call: typed, by name and streaming', async () => {
  const { peer } = await cluster.server(methods);
  const { pool } = cluster.pool();
  const sent = '{"traceparent":"00-ab","ü":"😀","empty":"","__proto__":"x"}';
  const metadata = JSON.parse(sent);
  expect(JSON.stringify(await pool.call(peer, show, 1, { metadata }))).toBe(sent);
  expect(await pool.call(peer, show, 1)).toEqual({});
  expect(read(await pool.call(peer, 'show', '', { metadata }))).toBe(sent);
  const answers = [];
  for await (const body of pool.callStreaming(peer, 'show', '', { metadata })) answers.push(body);
  expect(answers.map(read)).toEqual([sent]);
});

test('a call keeps its metadata although the object changes during the dial', async () => {
  const { peer } = await cluster.server(methods);
  const metadata = { id: 'first', absent: undefined as never };
  const answer = cluster.pool().pool.call(peer, show, 1, { metadata });
  metadata.id = 'second';
  expect(await answer).toEqual({ id: 'first' });
});

test('metadata up to the bound arrives; more, or anything but texts, is refused unsent', async () => {
  const { peer, metrics } = await cluster.server(methods);
  const { pool } = cluster.pool();
  const largest = { ab: 'ü'.repeat((METADATA_BYTES_MAX - 34) / 2) };
  expect(await pool.call(peer, show, 1, { metadata: largest })).toEqual(largest);
  for (const [metadata, problem] of [
    [{ abc: largest.ab }, 'at most 16384 bytes, with 32 added for each entry; it has 16385'],
    [{ id: 7 }, 'metadata["id"] must be a string'],
    [new Map([['a', 'b']]), 'plain object'],
    ['a=b', 'plain object'],
    [null, 'plain object'],
  ]) {
    expect(await failure(pool.call(peer, show, 1, { metadata } as never))).toMatchObject({
      code: 'INVALID_CONFIG',
      mayHaveRun: false,
      detail: expect.stringContaining(problem as string),
    });
  }
  expect(metrics.value('rpc.server.calls')).toBe(1);
});

test('metadata counts towards the size of a frame and the bytes of running requests', async () => {
  const identity = { nodeName: 'small', frameBytesMax: 4096 };
  const limits = { listener: { identity }, server: { requestBytesMax: 1000 } };
  const { endpoint } = await cluster.server(methods, limits);
  const { pool } = cluster.pool();
  const call = (length: number) =>
    failure(pool.call(endpoint, show, 1, { metadata: { a: 'x'.repeat(length) } }));
  expect(await call(5000)).toMatchObject({ code: 'FRAME_TOO_LARGE', mayHaveRun: false });
  expect(await call(2000)).toMatchObject({ code: 'TOO_MANY_CALLS', mayHaveRun: false });
});

test('a frame with metadata beyond the bound is not read', () => {
  const request = { id: 1, method: 'a', deadlineMs: 0, windowBytes: 0, body: text('') };
  const many = Object.fromEntries(Array.from({ length: 513 }, (_, at) => [`${at}`, '']));
  for (const metadata of [many, { a: 'x'.repeat(METADATA_BYTES_MAX) }]) {
    const bytes = encodeRpcFrame({ type: 'request', ...request, metadata });
    expect(decodeRpcFrame(bytes.subarray(4))).toBeUndefined();
  }
  const odd = 'aü€😀\ud83d';
  expect(metadataBytes({ '': odd })).toBe(32 + Buffer.byteLength(odd));
});
