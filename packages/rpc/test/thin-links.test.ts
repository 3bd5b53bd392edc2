// Tests large calls on simulated links. All times are virtual.
import { expect, test } from 'vitest';
import type { Body, CallOptions, CallProgress, MethodHandler } from '../src/index.js';
import { NOTHING, type ServerOptions, simulatedLinks } from './simulated-link.js';

const THIN = { bytesPerMs: 32, roundTripMs: 100 };
const BULK = { timeoutMs: 3_000, isExtendedByProgress: true, isUnordered: true };
const LARGE = new Uint8Array(200_000);

async function pair(link = THIN, options: ServerOptions = {}) {
  const sim = simulatedLinks(link);
  const a = await sim.add('a');
  const b = await sim.add('b', options);
  const call = (method: string, body: Body, limits: CallOptions = BULK) =>
    a.pool.call(b.peer, method, body, limits);
  return { sim, a, b, call };
}

type Transfer = (link: Awaited<ReturnType<typeof pair>>, bytes: number) => Promise<unknown>;

const TRANSFERS = {
  'an answer': ({ call }, bytes) => call('get', `${bytes}`),
  'a request': ({ call }, bytes) => call('put', new Uint8Array(bytes)),
  'four answers': ({ call }, bytes) =>
    Promise.all([1, 2, 3, 4].map(() => call('get', `${bytes / 4}`))),
  'both directions': ({ call }, bytes) =>
    Promise.all([call('get', `${bytes}`), call('put', new Uint8Array(bytes))]),
  'a list': async ({ a, b }, bytes) => {
    let count = 0;
    for await (const item of a.pool.callStreaming(b.peer, 'list', `${bytes / 1_000}`, BULK))
      expect(item[999]).toBe(count++ % 256);
    expect(count).toBe(bytes / 1_000);
  },
} satisfies Record<string, Transfer>;

test.each([
  ['an answer', 32, 20],
  ['an answer', 125, 600],
  ['a request', 32, 600],
  ['four answers', 125, 50],
  ['both directions', 32, 600],
  ['a list', 32, 600],
] as const)(
  '%s at %i kB/s and %i ms: the link is used, and small calls pass',
  async (kind, bytesPerMs, roundTripMs) => {
    const link = await pair({ bytesPerMs, roundTripMs });
    const transfer = () => TRANSFERS[kind](link, 16_000 * bytesPerMs);
    const { transferMs, delayMsMax } = await link.sim.measure(link.a, link.b, transfer);
    expect(16_000 / (transferMs - roundTripMs)).toBeGreaterThan(0.85);
    expect(delayMsMax).toBeLessThan(1_000);
  },
);

test('a transfer follows the bandwidth down and up', async () => {
  const { sim, a, b, call } = await pair({ bytesPerMs: 125, roundTripMs: 50 });
  void sim
    .sleep(3_000)
    .then(() => sim.sleep(10_000).then(sim.world.degrade({ bandwidthBytesPerMs: 32 })));
  const { transferMs, delayMsMax } = await sim.measure(a, b, () =>
    call('get', `${6_000 * 125 + 10_000 * 32}`),
  );
  expect(16_000 / transferMs).toBeGreaterThan(0.85);
  expect(delayMsMax).toBeLessThan(1_000);
});

test('on a fast link, pacing costs about one round trip', async () => {
  const timesMs = [];
  for (const datacenter of ['a', 'b']) {
    const { sim, a, b, call } = await pair(
      { bytesPerMs: Infinity, roundTripMs: 50 },
      { datacenter },
    );
    timesMs.push((await sim.measure(a, b, () => call('get', '2000000'))).transferMs);
  }
  expect(Number(timesMs[1]) - Number(timesMs[0])).toBeLessThan(75);
});

test.each([
  ['a plain limit', THIN, { timeoutMs: 3_000 }],
  ['less than 1 kB/s', { ...THIN, bytesPerMs: 0.7 }, BULK],
])('a transfer times out with %s, and the rest is not sent', async (_, link, limits) => {
  const { sim, b, call } = await pair(link);
  await expect(sim.run(call('get', '500000', limits))).rejects.toMatchObject({
    code: 'DEADLINE_EXCEEDED',
  });
  expect(b.listener.unsentBytesOf?.('a')).toBe(500_000);
  await sim.run(sim.sleep(1_000));
  expect(b.listener.unsentBytesOf?.('a')).toBe(0);
});

test('an answer that is not paced extends the limit too', async () => {
  const { sim, call } = await pair(THIN, { datacenter: 'a' });
  expect(await sim.run(call('get', '200000'))).toHaveLength(200_000);
});

test('a hub passes progress on while it stores and forwards', async () => {
  const sim = simulatedLinks(THIN);
  const far = await sim.add('far', { methods: { echo: (_, body) => body } });
  const echo: MethodHandler = ({ reportProgress: onProgress, cancellation }, body) =>
    hub.pool.call(far.peer, 'echo', body, { onProgress, cancellation, ...BULK });
  const hub = await sim.add('hub', { methods: { echo } });
  const { pool } = await sim.add('near');
  let ownBytes = 0;
  const onProgress = ({ bytes, isRelayed }: CallProgress) => {
    ownBytes += isRelayed ? 0 : bytes;
  };
  const body = LARGE.map((_, at) => at % 251);
  const answer = await sim.run(pool.call(hub.peer, 'echo', body, { onProgress, ...BULK }));
  expect(Buffer.compare(answer, body)).toBe(0);
  expect(ownBytes).toBe(2 * body.length);
  const { sentBytes, receivedBytes, confirmedAtMs } = hub.pool.traffic?.().get('far') ?? {};
  expect(sentBytes).toBeGreaterThan(body.length);
  expect(far.listener.traffic?.().get('hub')).toMatchObject({
    sentBytes: receivedBytes,
    receivedBytes: sentBytes,
  });
  expect(confirmedAtMs).toBeGreaterThan(0);
  expect(hub.pool.contactWith?.(far.peer)?.confirmedAtMs).toBe(confirmedAtMs);
});

test('calls start in their order unless they are unordered', async () => {
  const sizes: number[] = [];
  const { sim, call } = await pair(THIN, {
    methods: { put: (_, body) => void sizes.push(body.length) },
  });
  await sim.run(Promise.all([call('put', LARGE, {}), call('put', NOTHING, {}), call('put', 'x')]));
  expect(sizes).toEqual([1, LARGE.length, 0]);
});

test('a small answer overtakes a large one of an earlier call', async () => {
  const { sim, call } = await pair();
  const sizes: number[] = [];
  const get = async (bytes: number) => sizes.push((await call('get', `${bytes}`, {})).length);
  await sim.run(Promise.all([get(20_000), get(10)]));
  expect(sizes).toEqual([10, 20_000]);
});

test('a handler may reuse its buffer while an earlier answer is on its way', async () => {
  const buffer = Buffer.alloc(20_000);
  const { sim, call } = await pair(THIN, {
    methods: { fill: (_, [byte = 0]) => buffer.fill(byte) },
  });
  const first = call('fill', Uint8Array.of(1));
  const second = sim.sleep(300).then(() => call('fill', Uint8Array.of(2)));
  const answers = await sim.run(Promise.all([first, second]));
  expect(answers.map((answer) => [...new Set(answer)])).toEqual([[1], [2]]);
});

test('a server that closes finishes the transfers under way', async () => {
  const { sim, b, call } = await pair();
  const calls = Promise.all([call('put', LARGE), call('get', '300000')]);
  await sim.run(sim.sleep(1_000).then(() => b.server.close({ drainTimeoutMs: 60_000 })));
  expect((await sim.run(calls)).map(({ length }) => length)).toEqual([0, 300_000]);
  expect(sim.world.clock.nowMs()).toBeLessThan(20_000);
});

test('a request under way counts as an open call, and a refused one harms no other', async () => {
  const { sim, call } = await pair(THIN, { limits: { callCountMax: 1 } });
  const calls = [LARGE, LARGE, LARGE.subarray(0, 5_000)].map((body) => call('put', body));
  const refused = { reason: { code: 'TOO_MANY_CALLS', mayHaveRun: false } };
  expect(await sim.run(Promise.allSettled(calls))).toMatchObject([
    { status: 'fulfilled' },
    refused,
    refused,
  ]);
});

test('no call starts while too many answers wait', async () => {
  const { sim, call } = await pair();
  for (let count = 0; count < 2; count += 1)
    call('get', '9000000', { timeoutMs: 5_000 }).catch(() => {});
  await sim.run(sim.sleep(1_000).then(() => call('put', NOTHING, {})));
  expect(sim.world.clock.nowMs()).toBeGreaterThan(5_000);
});

test('a connection is renewed over a long round trip', async () => {
  const { sim, a, b, call } = await pair({ ...THIN, roundTripMs: 900 });
  await sim.run(call('put', NOTHING));
  expect(await sim.run(a.pool.renew(b.peer))).toBe(true);
});

test('a connection closes although pieces arrive after its last call', async () => {
  const { sim, b, call } = await pair();
  await sim.run(call('put', NOTHING));
  const late = call('put', LARGE);
  b.server.askToRedial(() => true);
  await sim.run(Promise.allSettled([late, sim.sleep(5_000)]));
  await sim.run(call('put', NOTHING));
  expect(b.server.connectionCount).toBe(1);
});

test('a transfer regains its speed after an outage', async () => {
  const { sim, call } = await pair({ bytesPerMs: 125, roundTripMs: 100 });
  let arrivedBytes = 0;
  const onProgress = ({ bytes }: CallProgress) => {
    arrivedBytes += bytes;
  };
  call('get', '3000000', { onProgress }).catch(() => {});
  await sim.run(sim.sleep(2_000));
  await sim.run(sim.sleep(8_000).then(sim.world.block(['b'], ['a'])));
  arrivedBytes = 0;
  await sim.run(sim.sleep(5_000));
  expect(arrivedBytes).toBeGreaterThan(3_000 * 125);
});

test('a stream that runs out of time at the server leaves nothing in the queue', async () => {
  const { sim, a, b } = await pair();
  const answers = a.pool.callStreaming(b.peer, 'get', '500000', { timeoutMs: 3_000 });
  void sim.sleep(1_000).then(() => sim.world.mute(['a'], ['b']));
  await sim.run(Promise.allSettled([answers[Symbol.asyncIterator]().next(), sim.sleep(4_000)]));
  expect(b.listener.unsentBytesOf?.('a')).toBe(0);
});
