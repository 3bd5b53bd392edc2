import { setImmediate as nextTurn } from 'node:timers/promises';
import type { HttpRequest, HttpResponse } from '@konsul/client/fetch';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import type { ConsulLinkSettings } from '../../../../config/consul-link-settings.js';
import { ConsulApi, LINK_TOKEN, numberIn } from './consul-api.js';
import { type Read, SharedReads } from './shared-reads.js';

const ROUND_TRIP_MS = 80;
const WARM_MS = 16_000;

let clock: VirtualClock;
let agents: Record<'a' | 'b', FakeAgent>;
let api: ConsulApi;
let reads: SharedReads;

/** Counts a request until it has answered, as Consul does, even if the link has closed it. */
class FakeAgent {
  index = 1;
  status = 200;
  isHanging = false;
  readonly requests: HttpRequest[] = [];
  readonly open = new Set<{ answer(): void; waits: boolean }>();
  openCountMax = 0;

  connect() {
    const closers = new Set<() => void>();
    const send = (request: HttpRequest) =>
      new Promise<HttpResponse>((resolve, reject) => {
        const query = new URLSearchParams(request.target.split('?')[1]);
        const waitMs =
          Number(query.get('index')) >= this.index
            ? Number.parseInt(query.get('wait') ?? '', 10)
            : 0;
        const answer = () => {
          if (!this.open.delete(held)) return;
          const headers = this.status === 200 ? { 'x-consul-index': String(this.index) } : {};
          const response = { status: this.status, headers, body: new Uint8Array() };
          clock.schedule(clock.nowMs() + ROUND_TRIP_MS, () => resolve(response));
        };
        const held = { answer, waits: waitMs > 1 };
        this.requests.push(request);
        this.openCountMax = Math.max(this.openCountMax, this.open.add(held).size);
        closers.add(() => reject(new Error('closed')));
        clock.schedule(clock.nowMs() + (request.timeoutMs ?? 0), () =>
          reject(new Error('no data')),
        );
        if (this.isHanging) return;
        if (waitMs > 0) clock.schedule(clock.nowMs() + waitMs, answer);
        else answer();
      });
    const close = () => {
      for (const closer of closers) closer();
    };
    return { send, close };
  }

  change(): void {
    this.index += 1;
    for (const { answer } of this.open) answer();
  }

  get waitingCount(): number {
    return [...this.open].filter(({ waits }) => waits).length;
  }
}

function startLink(addresses = ['a']): void {
  const settings = { datacenter: 'dc2', addresses } as unknown as ConsulLinkSettings;
  api = new ConsulApi(settings, clock, (url) => agents[url.at(-1) as 'a'].connect());
  reads = new SharedReads(api, { clock, rng: seededRng(1) });
}

async function pass(ms: number): Promise<void> {
  const endMs = clock.nowMs() + ms;
  await nextTurn();
  while ((clock.nextEventMs() ?? Infinity) <= endMs) {
    clock.advanceTo(clock.nextEventMs() ?? 0);
    await nextTurn();
  }
  clock.advanceTo(endMs);
}

/** Starts a read. Its `result` becomes the index of the answer, another status, or an error's code. */
function ask(path: string, given: Partial<Read['options']> = {}, signal?: AbortSignal) {
  const options = {
    token: '',
    consistency: 'default',
    maxStaleMs: 0,
    minIndex: 0,
    waitMs: 300_000,
    ...given,
  } as const;
  const read = { path, parameters: [], options, signal };
  const asked: { result?: number | string } = {};
  (options.minIndex > 0 ? reads.watch(read) : reads.get(read)).then(
    (answer) => {
      asked.result = answer.status === 200 ? numberIn(answer, 'index') : answer.status;
    },
    ({ code }) => {
      asked.result = code;
    },
  );
  return asked;
}

const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at));
const resultsOf = (all: { result?: unknown }[]) => [...new Set(all.map(({ result }) => result))];

function startProgram(prefix: string, count: number) {
  const controllers = times(count, () => new AbortController());
  const watches = controllers.map(({ signal }, at) =>
    ask(`kv/${prefix}${at}`, { minIndex: 1 }, signal),
  );
  const stop = () => {
    for (const controller of controllers) controller.abort();
  };
  return { watches, stop };
}

beforeEach(async () => {
  clock = new VirtualClock();
  agents = { a: new FakeAgent(), b: new FakeAgent() };
  startLink();
  await pass(WARM_MS);
});

describe('equal reads', () => {
  test('share requests, but not across tokens or modes', async () => {
    const all = times(50, () => [
      ask('kv/a'),
      ask('kv/a', { consistency: 'stale' }),
      ask('kv/a', { consistency: 'stale', token: 'other' }),
    ]);
    await pass(1000);
    expect(resultsOf(all.flat())).toEqual([1]);
    expect(agents.a.requests.map(({ target, token }) => `${target} ${token}`)).toEqual([
      '/v1/kv/a?dc=dc2 ',
      '/v1/kv/a?dc=dc2&stale ',
      '/v1/kv/a?dc=dc2&stale other',
      '/v1/kv/a?dc=dc2 ',
    ]);
  });

  test.each([
    [{ consistency: 'default' }, 2],
    [{ consistency: 'consistent' }, 2],
    [{ consistency: 'stale', maxStaleMs: 10 }, 2],
    [{ consistency: 'stale', maxStaleMs: 1000 }, 1],
  ] as const)(
    'with %j, a caller that comes after a write gets index %i',
    async (options, index) => {
      ask('kv/a', options);
      await pass(40);
      agents.a.change();
      const late = ask('kv/a', options);
      await pass(1000);
      expect(late.result).toBe(index);
    },
  );

  test('go on when the first caller leaves', async () => {
    const controller = new AbortController();
    const both = [ask('kv/a', {}, controller.signal), ask('kv/a')];
    controller.abort();
    await pass(1000);
    expect(resultsOf(both)).toEqual(['CANCELLED', 1]);
  });
});

describe('blocking queries', () => {
  test('share a connection, and end each at its own time or with the change', async () => {
    const short = ask('kv/a', { minIndex: 1, waitMs: 2000 });
    const long = times(50, () => ask('kv/a', { minIndex: 1 }));
    await pass(1900);
    expect(short.result).toBeUndefined();
    await pass(400);
    expect(short.result).toBe(1);
    await pass(60_000);
    expect([resultsOf(long), agents.a.waitingCount]).toEqual([[undefined], 1]);
    agents.a.change();
    await pass(ROUND_TRIP_MS);
    expect(resultsOf(long)).toEqual([2]);
  });

  test('give a late caller no answer from before its call', async () => {
    const early = ask('kv/a', { minIndex: 1 });
    await pass(1000);
    agents.a.change();
    agents.a.change();
    const late = ask('kv/a', { minIndex: 1 });
    await pass(1000);
    expect([early.result, late.result]).toEqual([2, 3]);
  });

  test('open ten connections a second, which a program that restarts finds again', async () => {
    const first = startProgram('key', 80);
    await pass(100);
    expect(agents.a.waitingCount).toBe(10);
    await pass(12_000);
    expect(agents.a.waitingCount).toBe(80);
    first.stop();
    agents.a.requests.length = 0;
    for (let run = 0; run < 10; run += 1) {
      const { stop } = startProgram('key', 80);
      await pass(200);
      stop();
    }
    await pass(60_000);
    expect([agents.a.requests.length, agents.a.open.size]).toEqual([0, 0]);
  });

  test('poll beyond 100, and leave room for lookups and the mirror', async () => {
    for (let run = 0; run < 10; run += 1) {
      const { stop } = startProgram(`run${run}-`, 80);
      await pass(1000);
      stop();
    }
    const { watches } = startProgram('last', 400);
    const lookup = ask('kv/a');
    const write = api.send({
      path: 'catalog/register',
      body: {},
      token: LINK_TOKEN,
      kind: 'mirror',
      isWanted: () => true,
    });
    await pass(ROUND_TRIP_MS);
    expect([lookup.result, (await write).status, agents.a.waitingCount]).toEqual([1, 200, 100]);
    await pass(10_000);
    expect(resultsOf(watches)).toEqual([undefined]);
    agents.a.change();
    await pass(5000);
    expect(resultsOf(watches)).toEqual([2]);
    expect(agents.a.openCountMax).toBeLessThanOrEqual(114);
  });

  test('stay within the bound while the server restarts', async () => {
    for (const lifeMs of [12_000, 1000, 14_000, 1000, 28_000, 12_000]) {
      startProgram('key', 110);
      await pass(lifeMs);
      api.close();
      startLink();
    }
    expect(agents.a.openCountMax).toBeLessThanOrEqual(112);
  });
});

describe('an agent that', () => {
  test('answers 429 is passed over, and its answer is the last resort', async () => {
    startLink(['a', 'b']);
    agents.a.status = 429;
    const first = ask('kv/a');
    await pass(1000);
    agents.b.status = 429;
    const second = ask('kv/a');
    await pass(1000);
    expect([first.result, second.result]).toEqual([1, 429]);
  });

  test('hangs is passed over, also by the requests in line', async () => {
    startLink(['a', 'b']);
    agents.a.isHanging = true;
    const all = times(100, (at) => ask(`kv/${at}`));
    await pass(5500);
    expect([resultsOf(all), agents.a.openCountMax]).toEqual([[1], 24]);
  });

  test('hangs gets few connections, and serves as soon as it answers new ones', async () => {
    agents.a.isHanging = true;
    const all = [];
    for (let second = 0; second < 30; second += 1) {
      all.push(...times(20, (at) => ask(`kv/${second}-${at}`)));
      await pass(1000);
    }
    await pass(5000);
    expect(resultsOf(all)).toEqual(['DATACENTER_UNREACHABLE']);
    expect(agents.a.openCountMax).toBeLessThanOrEqual(32);
    agents.a.isHanging = false;
    const after = times(5, (at) => ask(`kv/${at}`));
    await pass(500);
    expect(resultsOf(after)).toEqual([1]);
  });
});
