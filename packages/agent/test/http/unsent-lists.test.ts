import { connect } from 'node:net';
import { CountingMetrics } from '@konsul/runtime/testing/internal';
import { expect, onTestFinished, test } from 'vitest';
import { HttpHarness } from './http-harness.js';

const LIST = '/v1/kv/app?recurse';

test('lists are streamed while unsent ones fill the memory for them', async () => {
  const metrics = new CountingMetrics();
  const api = await new HttpHarness({
    limits: { responseCacheBytesMax: 2_000_000 },
    metrics,
  }).start();
  onTestFinished(() => api.stop());
  for (let key = 0; key < 12; key += 1) await api.put(`/v1/kv/app/${key}`, 'x'.repeat(100_000));
  let changeCount = 0;
  const isNextWhole = async (): Promise<boolean> => {
    changeCount += 1;
    await api.put('/v1/kv/app/count', changeCount);
    const { headers, body } = await api.get(LIST);
    expect(JSON.parse(body).length).toBe(13);
    return 'Content-Length' in headers;
  };
  await api.get(LIST);
  expect([await isNextWhole(), await isNextWhole()]).toEqual([true, true]);

  // Behind a blocking query, the list stays unsent however large the buffers of the sockets are.
  const { host, port } = api.endpoint;
  const socket = connect(port, host);
  for (const path of ['/v1/kv/other?index=999999', LIST]) {
    socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}:${port}\r\n\r\n`);
  }
  await metrics.reaches('http.ready_answers', 1);
  expect(await isNextWhole()).toBe(false);
  socket.destroy();
  await expect.poll(isNextWhole).toBe(true);
});
