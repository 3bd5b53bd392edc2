import { ApiClient, type HttpResponse } from '@konsul/client/fetch';
import { seededRng } from '@konsul/runtime';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type WatchSubject, watchProblem } from '../config/watch-subject.js';
import { runWatch, type WatchChange } from './run-watch.js';
import type { CheckedSubject } from './watch-read.js';

function answer(index: number | string, body: unknown, status = 200): HttpResponse {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  return { status, headers: { 'x-consul-index': String(index) }, body: Buffer.from(text) };
}

/** Runs a watch until the answers are used up. Its pauses take no time. */
async function watched(subject: CheckedSubject, answers: readonly (HttpResponse | 'silence')[]) {
  const targets: string[] = [];
  const changes: WatchChange[] = [];
  const failures: { readonly error: unknown; readonly retryMs: number }[] = [];
  const sentAtMs: number[] = [];
  const end = new AbortController();
  let nowMs = 0;
  const schedule = (atMs: number, callback: () => void): (() => void) => {
    const timer = setImmediate(() => {
      nowMs = atMs;
      callback();
    });
    return () => clearImmediate(timer);
  };
  const client = new ApiClient(async ({ target, signal }) => {
    sentAtMs.push(nowMs);
    const next = answers[targets.push(target) - 1];
    if (next === 'silence')
      return await new Promise((_resolve, reject) => signal?.addEventListener('abort', reject));
    if (next === undefined) end.abort();
    return next ?? answer(1, []);
  });
  await runWatch(
    subject,
    {
      client,
      clock: { nowMs: () => nowMs, schedule },
      rng: seededRng(1),
      handle: async (change) => void changes.push(change),
      onFailure: (error, retryMs) => failures.push({ error, retryMs }),
    },
    end.signal,
  );
  return { targets, changes, failures, sentAtMs };
}

describe('the requests of a watch', () => {
  test.each<[CheckedSubject, string]>([
    [{ type: 'key', key: '/a b/ü' }, 'kv/a%20b/%C3%BC'],
    [{ type: 'keyprefix', prefix: 'a/' }, 'kv/a/?recurse=true'],
    [{ type: 'services', isStale: true }, 'catalog/services?stale=true'],
    [{ type: 'nodes', datacenter: 'dc2' }, 'catalog/nodes?dc=dc2'],
    [
      { type: 'service', service: 'web', tags: ['a', 'b'], isPassingOnly: true, filter: 'x' },
      'health/service/web?filter=x&tag=a&tag=b&passing=true',
    ],
    [{ type: 'checks' }, 'health/state/any'],
    [{ type: 'checks', state: 'critical' }, 'health/state/critical'],
    [{ type: 'checks', service: 'web' }, 'health/checks/web'],
    [{ type: 'event', name: 'deploy' }, 'event/list?name=deploy'],
    [{ type: 'connect_roots' }, 'agent/connect/ca/roots'],
    [{ type: 'connect_leaf', service: 'web' }, 'agent/connect/ca/leaf/web'],
  ])('%j', async (subject, target) => {
    expect(watchProblem(subject)).toBeUndefined();
    const { targets } = await watched(subject, [answer(7, [])]);
    expect(targets[0]).toBe(`/v1/${target}`);
    expect(targets[1]).toContain('index=7&wait=300s');
    expect(targets[1]?.replace(/index=7&wait=300s&|[?&]index=7&wait=300s$/, '')).toBe(targets[0]);
  });

  test('a service of the agent is watched by its hash, and has no index', async () => {
    const hashed = { ...answer(0, {}), headers: { 'x-consul-contenthash': 'f0' } };
    expect(await watched({ type: 'agent_service', serviceId: 'web-1' }, [hashed])).toMatchObject({
      targets: ['/v1/agent/service/web-1', '/v1/agent/service/web-1?hash=f0&wait=300s'],
      changes: [{ text: '{}', index: undefined }],
    });
  });

  test.each<[WatchSubject, string]>([
    [{}, 'Watch type must be specified'],
    [{ type: 'kye' }, 'Unsupported watch type: kye'],
    [{ type: 'connect_leaf' }, 'Must specify a single service to watch'],
    [{ type: 'key', key: '' }, 'Must specify a single key to watch'],
    [{ type: 'checks', service: 'a', state: 'any' }, 'Cannot specify service and state'],
    [{ type: 'nodes', tags: ['a'], key: 'b' }, 'Invalid parameters: [tag key]'],
  ])('%j is refused', (subject, reason) => {
    expect(watchProblem(subject)).toBe(reason);
  });
});

describe('the changes that a watch reports', () => {
  test('the first state is reported, then each difference', async () => {
    const same = [5, 5, 6].map((index) => answer(index, { web: [] }));
    const { changes } = await watched({ type: 'services' }, [...same, answer(7, { web: ['v1'] })]);
    expect(changes).toEqual([
      { text: '{"web":[]}', index: '5' },
      { text: '{"web":["v1"]}', index: '7' },
    ]);
  });

  test('after an index that went back, the watch waits at the lower one', async () => {
    const answers = [answer(900, { web: [] }), answer(3, { db: [] }), answer(3, { db: [] })];
    const { changes, targets } = await watched({ type: 'services' }, answers);
    expect(changes.map(({ index }) => index)).toEqual(['900', '3']);
    expect(targets[2]).toContain('index=3&');
  });

  test('a key is reported as an object with all fields, or null if it does not exist', async () => {
    const [before, after] = [
      '{"LockIndex":0,"Key":"a","Flags":18446744073709551615,"Value":"MQ=="',
      '"CreateIndex":2,"ModifyIndex":2}',
    ];
    const { changes } = await watched({ type: 'key', key: 'a' }, [
      answer(1, '', 404),
      answer(2, `[\n    ${before},\n    ${after}\n]`),
      answer(3, '', 404),
    ]);
    expect(changes).toEqual([
      { text: 'null', index: '1' },
      { text: `${before},"Session":"",${after}`, index: '2' },
      { text: 'null', index: '3' },
    ]);
  });

  test('each event is reported once, whatever the order of their indexes', async () => {
    const [a, b, c] = [{ ID: 'a' }, { ID: 'b' }, { ID: 'c' }];
    const { changes, targets } = await watched({ type: 'event' }, [
      answer(1, []),
      answer('18446744073709551615', [a, b]),
      answer(0, 'down', 500),
      answer('18446744073709551615', [a, b]),
      answer(7, [a, b, c]),
      answer(1, []),
      answer(8, [a]),
    ]);
    expect(changes.map(({ text }) => JSON.parse(text))).toEqual([[a, b], [c], [a]]);
    expect(targets[2]).toContain('index=18446744073709551615&');
    expect(targets[5]).toContain('index=7&');
  });

  test('an agent that has fallen silent is asked again', async () => {
    const { failures, changes } = await watched({ type: 'nodes' }, [
      answer(1, [1]),
      'silence',
      answer(2, [2]),
    ]);
    expect(failures).toMatchObject([{ error: { code: 'UNREACHABLE' } }]);
    expect(changes.map(({ text }) => text)).toEqual(['[1]', '[2]']);
  });

  test('failed requests are repeated after growing pauses, until an answer comes', async () => {
    const failed = Array.from({ length: 7 }, () => answer(1, 'down', 500));
    const { failures, sentAtMs } = await watched({ type: 'nodes' }, [
      ...failed,
      answer(1, []),
      answer('', []),
    ]);
    expect(failures.map(({ retryMs }) => retryMs / 1000)).toEqual([
      5, 20, 45, 80, 125, 180, 180, 5,
    ]);
    expect(sentAtMs.slice(0, 4)).toEqual([0, 5000, 25_000, 70_000]);
    expect(String(failures.at(-1)?.error)).toMatch(/no index/);
  });
});

test('whatever the answers are, each state is reported once, and the last one in the end', async () => {
  const steps = fc.array(fc.record({ index: fc.integer({ min: 1, max: 5 }), body: fc.nat(3) }));
  await fc.assert(
    fc.property(steps, async (given) => {
      const answers = given.map(({ index, body }) => answer(index, [body]));
      const { changes } = await watched({ type: 'nodes' }, answers);
      const states = given.map(({ body }) => `[${body}]`);
      expect(changes.map(({ text }) => text)).toEqual(
        states.filter((state, at) => state !== states[at - 1]),
      );
    }),
  );
});
