import { expect, onTestFinished, test } from 'vitest';
import { kvApply } from '../../src/features/data/kv/endpoints.js';
import { defaultConfig, HttpHarness } from './http-harness.js';

test('a new key has at most 16 KiB, and a longer stored one stays usable', async () => {
  const http = { ...defaultConfig.http, headerBytesMax: 100_000 };
  const api = await new HttpHarness({ config: { http } }).start();
  onTestFinished(() => api.stop());
  const key = 'k'.repeat(16_385);
  const writes = async (): Promise<string[]> => {
    const answers = [
      await api.put(`/v1/kv/${key}`, 'a'),
      await api.put('/v1/txn', [{ KV: { Verb: 'set', Key: key } }]),
    ];
    return answers.map(({ status, body }) => (status === 200 ? 'written' : `${status} ${body}`));
  };
  expect((await api.put(`/v1/kv/${key.slice(1)}`, 'a')).status).toBe(200);
  expect(await writes()).toEqual(Array(2).fill('400 Key is too long (16385 > 16384 bytes)'));
  await api.requester.write(
    kvApply,
    { type: 'kv-set', key, value: Uint8Array.of(), flags: 0n },
    {},
  );
  expect(await writes()).toEqual(['written', 'written']);
  expect((await api.send('DELETE', `/v1/kv/${key}`)).body).toBe('true');
});
