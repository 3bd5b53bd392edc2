import { silentLogger, silentMetrics } from '@konsul/runtime';
import { afterEach, expect, test, vi } from 'vitest';
import { type HarnessOptions, HttpHarness } from './http-harness.js';

const KEY = '/v1/kv/a';

let api: HttpHarness;

afterEach(() => api.stop());

/** Starts the API, and requests a key until its answer is cached. */
async function startWithCachedAnswer(options: HarnessOptions = {}): Promise<void> {
  api = await new HttpHarness(options).start();
  await api.put(KEY, 'välue');
  await api.get(KEY);
  await api.get(KEY);
}

test('a cached answer has the headers and bytes of a new one, and is measured and audited', async () => {
  const metrics = { ...silentMetrics, increment: vi.fn(), sample: vi.fn() };
  const trail = { note: vi.fn(), settled: async () => undefined };
  await startWithCachedAnswer({ metrics, trail, logsReads: true });
  vi.clearAllMocks();
  const [cached, anew] = [await api.get(KEY), await api.get(`${KEY}?leader`)];
  expect(cached).toEqual({ ...anew, headers: { ...anew.headers, Date: expect.any(String) } });
  expect(metrics.increment.mock.calls.map(([name]) => name)).toEqual(['http.ready_answers']);
  const sample = ['api.http', 0, { method: 'GET', path: 'v1_kv_' }];
  expect(metrics.sample.mock.calls).toEqual([sample, sample]);
  expect(trail.note).toHaveBeenCalledTimes(2);
});

test.each([
  [{ Host: 'elsewhere.example.com' }, 403],
  [{ 'X-Consul-Namespace': 'other' }, 400],
  [{ 'X-Consul-Partition': 'other' }, 400],
])(
  'a request with the headers %o is refused although its URL has a cached answer',
  async (headers, status) => {
    await startWithCachedAnswer();
    expect(await api.get(KEY, { headers })).toMatchObject({ status });
  },
);

test('the debug line of a request is only made if somebody reads it', async () => {
  let isRead = false;
  const logger = { ...silentLogger, debug: vi.fn(), wants: () => isRead };
  await startWithCachedAnswer({ logger });
  expect(logger.debug).not.toHaveBeenCalled();
  isRead = true;
  await api.get(KEY);
  expect(logger.debug).toHaveBeenCalledWith('request', expect.objectContaining({ url: KEY }));
});
