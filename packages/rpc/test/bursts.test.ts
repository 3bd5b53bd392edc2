// Tests many small calls at once on simulated links. All times are virtual.
import { expect, test, vi } from 'vitest';
import { POOLING_CAPABILITY } from '../src/core/hello.js';
import { PACING_CAPABILITY } from '../src/core/transfer/transfer-frame.js';
import type { Body, CallOptions, MethodHandler } from '../src/index.js';
import { NOTHING, type ServerOptions, simulatedLinks } from './simulated-link.js';

const THIN = { bytesPerMs: 32, roundTripMs: 100 };
const UNORDERED = { isUnordered: true };

async function pair(options: ServerOptions = {}, link = THIN) {
  const sim = simulatedLinks(link);
  const a = await sim.add('a');
  const b = await sim.add('b', options);
  const call = (method: string, body: Body, limits: CallOptions = UNORDERED) =>
    a.pool.call(b.peer, method, body, limits);
  const timed = async (work: Promise<unknown>) => {
    const startMs = sim.world.clock.nowMs();
    await work;
    return sim.world.clock.nowMs() - startMs;
  };
  await sim.run(call('put', NOTHING));
  return { sim, a, b, call, timed };
}

const times = <Result>(count: number, make: (at: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, at) => make(at)));

test.each([
  ['answers', 60, 3_500],
  ['answers', 600, 300],
  ['requests', 60, 3_500],
  ['requests', 600, 300],
] as const)(
  '%s, %i of %i bytes: the link is used, and other calls pass',
  async (kind, count, bytes) => {
    const { sim, a, b, call } = await pair();
    const one = () =>
      kind === 'answers' ? call('get', `${bytes}`) : call('put', new Uint8Array(bytes));
    const { transferMs, delayMsMax } = await sim.measure(a, b, () => times(count, one));
    expect((count * bytes) / THIN.bytesPerMs / transferMs).toBeGreaterThan(0.8);
    expect(delayMsMax).toBeLessThan(600);
  },
);

test('a lone call passes a burst of equal calls', async () => {
  const { sim, call, timed } = await pair();
  const burst = times(60, () => call('get', '3500'));
  const lone = sim.sleep(1_500).then(() => timed(call('get', '3500')));
  expect((await sim.run(Promise.all([lone, burst])))[0]).toBeLessThan(700);
});

test('a call of another class passes a burst that it is part of, in both directions', async () => {
  const echo: MethodHandler = ({ setTrafficClass }, body) => {
    setTrafficClass?.(`${body[0]}`);
    return new Uint8Array(3 * body.length);
  };
  const { sim, call, timed } = await pair({ methods: { echo } });
  const send = (byte: number) =>
    timed(call('echo', new Uint8Array(500).fill(byte), { trafficClass: `${byte}`, ...UNORDERED }));
  const timesMs = await sim.run(times(100, (at) => send(at === 99 ? 1 : 0)));
  expect(timesMs.at(-1)).toBeLessThan(1_200);
  expect(timesMs.at(-2)).toBeGreaterThan(4_000);
});

test('a burst and many large answers share the link', async () => {
  const { sim, call, timed } = await pair();
  times(70, () => call('get', '20000')).catch(() => {});
  const burstMs = await sim.run(
    sim.sleep(3_500).then(() => timed(times(30, () => call('get', '1400')))),
  );
  expect(burstMs).toBeLessThan(3_500);
});

test('waiting requests keep their order and their bytes, and each gets its own answer', async () => {
  const started: number[] = [];
  const echo: MethodHandler = (_, [first = 0]) => Uint8Array.of(started.push(first) && first);
  const { sim, call } = await pair({ methods: { echo } });
  const ordered = times(30, (at) =>
    call('echo', Buffer.alloc(at % 9 === 8 ? 9_000 : 3_000, at), {}),
  );
  const overtaking = sim.sleep(1_000).then(() => call('echo', Uint8Array.of(99)));
  const [answers, other] = await sim.run(Promise.all([ordered, overtaking]));
  const numbers = [...Array(30).keys()];
  expect([...answers, other].map(([first]) => first)).toEqual([...numbers, 99]);
  expect(started.filter((at) => at !== 99)).toEqual(numbers);
  expect(started.indexOf(99)).toBeLessThan(20);
});

test('the small answers of ordered calls keep their order, whatever their method and size', async () => {
  const { sim, call } = await pair();
  const answered: number[] = [];
  const ask = async (at: number) => {
    if (at >= 30) await sim.sleep(at * 20);
    await call(at % 3 === 0 ? 'put' : 'get', `${(at * 397) % 4_000}`, {});
    answered.push(at);
  };
  const heartbeat = sim.sleep(200).then(() => call('get', '10').then(() => answered.length));
  const [countBefore] = await sim.run(Promise.all([heartbeat, times(40, ask)]));
  expect(answered).toEqual([...Array(40).keys()]);
  expect(countBefore).toBeLessThan(25);
});

test('the small answer of an ordered call overtakes a large one', async () => {
  const { sim, call, timed } = await pair();
  const [, smallMs] = await sim.run(
    Promise.all([call('get', '100000', {}), timed(call('get', '10', {}))]),
  );
  expect(smallMs).toBeLessThan(600);
});

test.each(['get', 'late'])(
  'a server that closes delivers a burst that outlasts its drain timeout: %s',
  async (method) => {
    const late: MethodHandler = () => sim.sleep(500).then(() => new Uint8Array(3_500));
    const { sim, b, call } = await pair({ methods: { late } });
    const closed = sim.sleep(300).then(() => b.server.close({ drainTimeoutMs: 1_000 }));
    const [answers] = await sim.run(Promise.all([times(30, () => call(method, '3500')), closed]));
    expect(answers).toHaveLength(30);
  },
);

test('a call that has overtaken a burst gets its own progress, credit and cancellation', async () => {
  const onAbort = vi.fn();
  const wait: MethodHandler = ({ signal }) =>
    new Promise(() => signal.addEventListener('abort', onAbort));
  const { sim, a, b, call } = await pair({ methods: { wait } });
  const burst = times(40, () => call('put', new Uint8Array(3_000)));
  let progressBytes = 0;
  const read = async () => {
    const items = [];
    const options = {
      windowBytes: 2_048,
      onProgress: ({ bytes }: { bytes: number }) => {
        progressBytes += bytes;
      },
      ...UNORDERED,
    };
    for await (const item of a.pool.callStreaming(b.peer, 'list', '9', options)) items.push(item);
    return items;
  };
  const stop = new AbortController();
  call('wait', NOTHING, { signal: stop.signal, ...UNORDERED }).catch(() => {});
  void sim.sleep(1_500).then(() => stop.abort());
  const [items] = await sim.run(Promise.all([read(), burst]));
  expect([items.length, progressBytes, onAbort.mock.calls.length]).toEqual([9, 9_000, 1]);
});

test('waiting requests do not count as open calls of the server', async () => {
  const { sim, call } = await pair({ limits: { callCountMax: 3 } });
  expect(await sim.run(times(30, () => call('put', new Uint8Array(3_000))))).toHaveLength(30);
});

test('a request that times out while it waits is never sent', async () => {
  const count = vi.fn(() => NOTHING);
  const { sim, call } = await pair({ methods: { count } });
  const limits = { timeoutMs: 1_000, ...UNORDERED };
  await sim.run(times(60, () => call('count', new Uint8Array(3_000), limits).catch(() => {})));
  await sim.run(sim.sleep(8_000).then(() => call('put', NOTHING)));
  expect(count.mock.calls.length).toBeLessThan(20);
});

test('each request of a burst runs once, although the server asks to redial', async () => {
  const started: number[] = [];
  const note: MethodHandler = async (_, [at = 0]) => {
    started.push(at);
    await sim.sleep(500);
    return NOTHING;
  };
  const { sim, b, call } = await pair({ methods: { note } });
  const burst = times(40, (at) => call('note', Buffer.alloc(3_000, at)));
  // It overtakes the burst, so the ids on the wire differ from those of the calls.
  void sim.sleep(600).then(() => call('put', NOTHING));
  void sim.sleep(1_000).then(() => b.server.askToRedial(() => true));
  await sim.run(burst);
  expect(started.sort((x, y) => x - y)).toEqual([...Array(40).keys()]);
});

test('on a fast link, a burst costs at most two more round trips', async () => {
  const { sim, call, timed } = await pair({}, { bytesPerMs: Infinity, roundTripMs: 50 });
  expect(await sim.run(timed(times(200, () => call('get', '3500'))))).toBeLessThan(170);
});

test('rare small calls need no receipts', async () => {
  const { sim, a, call } = await pair();
  await sim.run(
    times(40, (at) => sim.sleep(at * 250).then(() => call('put', new Uint8Array(300)))),
  );
  expect(a.pool.traffic?.().get('b')?.confirmedAtMs).toBe(-Infinity);
});

test('a burst does not wait if its caller has asked for pacing inside a datacenter', async () => {
  const sim = simulatedLinks({ bytesPerMs: Infinity, roundTripMs: 50 });
  const a = await sim.add('a', {
    datacenter: 'b',
    capabilities: [POOLING_CAPABILITY, PACING_CAPABILITY],
  });
  const b = await sim.add('b', { methods: { echo: (_, body) => body } });
  const burst = () => times(50, () => a.pool.call(b.peer, 'echo', new Uint8Array(3_500)));
  await sim.run(a.pool.call(b.peer, 'put', NOTHING));
  const startMs = sim.world.clock.nowMs();
  await sim.run(burst());
  expect(sim.world.clock.nowMs() - startMs).toBeLessThan(75);
});
