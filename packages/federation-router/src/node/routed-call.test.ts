import { Cancellation, seededRng } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import type { AttemptOutcome } from '../core/call-messages.js';
import { createFederationRouter, type FederationRouter, isRouterError } from '../index.js';
import { callDatacenter } from './routed-call.js';
import type { Attempt, RoutedCallOptions } from './routed-call-options.js';

/** The behaviour of a server towards calls and pings. */
type Manner = 'answers' | 'refuses' | 'fails' | 'is silent' | 'thinks';

class Failure extends Error {
  readonly outcome: AttemptOutcome;
  constructor(outcome: AttemptOutcome) {
    super(outcome);
    this.outcome = outcome;
  }
}

/**
 * A router on virtual time, and the fake servers s1, s2, ... of dc2, each of which behaves as its
 * `Manner` says.
 */
class Datacenter {
  readonly clock = new VirtualClock();
  readonly called: string[] = [];
  readonly manners: Map<string, Manner>;
  /** Each ends a ping to a silent server. */
  readonly openPings: ((isAnswered: boolean) => void)[] = [];
  readonly router: FederationRouter;
  isSentAtOnce = true;
  canTake: ((server: { readonly name: string }) => boolean) | undefined;

  constructor(...manners: readonly Manner[]) {
    this.manners = new Map(manners.map((manner, index) => [`s${index + 1}`, manner]));
    this.router = createFederationRouter({
      localDatacenter: 'dc1',
      ping: ({ name }) => {
        const manner = this.manners.get(name);
        if (manner === 'is silent') return new Promise((end) => this.openPings.push(end));
        return Promise.resolve(manner !== 'refuses');
      },
      clock: this.clock,
      rng: seededRng(1),
    });
    this.router.addArea('wan');
    [...this.manners.keys()].forEach((name, index) => {
      const endpoint = { host: '10.0.0.1', port: 8300 + index };
      this.router.serverJoined('wan', { name, datacenter: 'dc2', endpoint });
    });
  }

  /** Moves the clock forward, and lets answers arrive. */
  async pass(durationMs: number): Promise<void> {
    this.clock.advanceBy(durationMs);
    for (let turn = 0; turn < 20; turn += 1) {
      await Promise.resolve();
      this.clock.advanceBy(0);
    }
  }

  /**
   * Calls dc2 through the router.
   * @returns the answer or the failure, and the virtual time that it took.
   */
  async call(
    isRepeatable: boolean,
    ending: Pick<RoutedCallOptions<string>, 'signal' | 'cancellation'> = {},
  ): Promise<{ outcome: unknown; tookMs: number }> {
    const startedAtMs = this.clock.nowMs();
    let outcome: unknown;
    let isDone = false;
    callDatacenter({
      router: this.router,
      datacenter: 'dc2',
      isRepeatable,
      send: ({ name }, attempt) => this.#serve(name, attempt),
      judge: (error) => (error instanceof Failure ? error.outcome : 'answered'),
      canTake: this.canTake,
      clock: this.clock,
      ...ending,
    }).then(
      (answer) => {
        outcome = answer;
        isDone = true;
      },
      (error) => {
        outcome = error;
        isDone = true;
      },
    );
    while (!isDone && this.clock.nowMs() < startedAtMs + 60_000) {
      for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
      if (!isDone) this.clock.advanceBy(100);
    }
    return { outcome, tookMs: this.clock.nowMs() - startedAtMs };
  }

  #serve(name: string, { signal, onSent }: Attempt): Promise<string> {
    this.called.push(name);
    if (this.isSentAtOnce) onSent();
    switch (this.manners.get(name)) {
      case 'answers':
        return Promise.resolve(name);
      case 'refuses':
        return Promise.reject(new Failure('not-run'));
      case 'fails':
        return Promise.reject(new Failure('may-have-run'));
      case 'thinks':
        return new Promise((resolve) => {
          this.clock.schedule(this.clock.nowMs() + 30_000, () => resolve(name));
        });
      default:
        return new Promise((_, reject) => {
          signal.addEventListener('abort', () => reject(new Error('given up')));
        });
    }
  }
}

describe('a call to a datacenter', () => {
  test('that is refused goes to another server at once, even a write', async () => {
    const datacenter = new Datacenter('refuses', 'answers');
    expect(await datacenter.call(false)).toEqual({ outcome: 's2', tookMs: 0 });
  });

  test.each(['signal', 'cancellation'] as const)('ends when its %s is aborted', async (option) => {
    const datacenter = new Datacenter('is silent');
    const cancellation = new Cancellation();
    datacenter.clock.schedule(datacenter.clock.nowMs() + 200, () => cancellation.abort());
    const ending = option === 'signal' ? { signal: cancellation.abortSignal } : { cancellation };
    const ended = await datacenter.call(false, ending);
    expect(ended).toEqual({ outcome: new Error('given up'), tookMs: 200 });
  });

  test('that may have run goes to another server only if it is repeatable', async () => {
    expect(await new Datacenter('fails', 'answers').call(true)).toMatchObject({ outcome: 's2' });
    const datacenter = new Datacenter('fails', 'answers');
    expect((await datacenter.call(false)).outcome).toBeInstanceOf(Failure);
    expect(datacenter.called).toEqual(['s1']);
  });

  test('is answered by another server within seconds if the first one is silent, and later at once', async () => {
    const datacenter = new Datacenter('is silent', 'answers');
    const first = await datacenter.call(true);
    expect(first.outcome).toBe('s2');
    expect(first.tookMs).toBeLessThanOrEqual(2000);
    datacenter.clock.advanceBy(3000);
    expect(await datacenter.call(true)).toEqual({ outcome: 's2', tookMs: 0 });
    expect(datacenter.called).toEqual(['s1', 's2', 's2']);
  });

  test('waits as long as necessary for a slow server that answers pings', async () => {
    const datacenter = new Datacenter('thinks', 'answers');
    expect(await datacenter.call(true)).toEqual({ outcome: 's1', tookMs: 30_000 });
    expect(datacenter.called).toEqual(['s1']);
  });

  test('to servers that are all silent fails within seconds, and later at once', async () => {
    const datacenter = new Datacenter('is silent', 'is silent', 'is silent');
    const first = await datacenter.call(true);
    expect(isRouterError(first.outcome, 'DATACENTER_UNREACHABLE')).toBe(true);
    expect(first.tookMs).toBeLessThanOrEqual(7000);
    const second = await datacenter.call(false);
    expect(isRouterError(second.outcome, 'DATACENTER_UNREACHABLE')).toBe(true);
    expect(second.tookMs).toBe(0);
  });

  test('works again when a server is back, even if no call was waiting for it', async () => {
    const datacenter = new Datacenter('refuses');
    await datacenter.call(true);
    await datacenter.pass(0);
    expect(isRouterError((await datacenter.call(true)).outcome, 'DATACENTER_UNREACHABLE')).toBe(
      true,
    );
    datacenter.manners.set('s1', 'answers');
    await datacenter.pass(1000);
    expect(await datacenter.call(true)).toEqual({ outcome: 's1', tookMs: 0 });
  });

  test('that was sent and must not run twice is waited for; one that was not sent goes to another server', async () => {
    const datacenter = new Datacenter('is silent', 'answers');
    datacenter.isSentAtOnce = false;
    expect(await datacenter.call(false)).toMatchObject({ outcome: 's2' });
    const other = new Datacenter('is silent', 'answers');
    expect(await other.call(false)).toMatchObject({ outcome: undefined, tookMs: 60_000 });
    expect(other.called).toEqual(['s1']);
  });

  test('leaves a server at once that the host finds silent', async () => {
    const datacenter = new Datacenter('is silent', 'answers');
    const { clock, router } = datacenter;
    const [first] = router.servers('wan', 'dc2');
    clock.schedule(1100, () => first && router.serverSilent('wan', first));
    expect(await datacenter.call(true)).toEqual({ outcome: 's2', tookMs: 1100 });
  });

  test('goes only to servers that can take it', async () => {
    const datacenter = new Datacenter('answers', 'answers', 'answers');
    datacenter.canTake = ({ name }) => name === 's3';
    expect((await datacenter.call(false)).outcome).toBe('s3');
    datacenter.canTake = () => false;
    expect(isRouterError((await datacenter.call(false)).outcome, 'DATACENTER_UNREACHABLE')).toBe(
      true,
    );
    expect(datacenter.called).toEqual(['s3']);
  });
});

describe('a long call whose server falls silent', () => {
  /** Servers s1 and s2, of which s1 takes a call, answers pings for 5 s, and then freezes. */
  function freezing(): Datacenter {
    const datacenter = new Datacenter('thinks', 'answers');
    datacenter.clock.schedule(5050, () => datacenter.manners.set('s1', 'is silent'));
    return datacenter;
  }

  test('is answered by another server within two seconds, if it is repeatable', async () => {
    const datacenter = freezing();
    const { outcome, tookMs } = await datacenter.call(true);
    expect(outcome).toBe('s2');
    expect(tookMs).toBeLessThanOrEqual(7100);
    expect(await datacenter.call(true)).toEqual({ outcome: 's2', tookMs: 0 });
  });

  test.each(['refuses', 'fails'] as const)(
    'reaches a server that at first %s, as in an election',
    async (manner) => {
      const datacenter = freezing();
      const { clock, manners } = datacenter;
      clock.schedule(5000, () => manners.set('s2', manner));
      clock.schedule(12_000, () => manners.set('s2', 'answers'));
      expect((await datacenter.call(true)).outcome).toBe('s2');
    },
  );

  /** Starts a call that s1 holds. That server falls silent after 5 s. */
  function waitingAtSilentServer(...others: readonly Manner[]) {
    const datacenter = new Datacenter('thinks', ...others);
    const { router, clock, manners } = datacenter;
    clock.schedule(5050, () => manners.set('s1', 'is silent'));
    const seen = { sends: [] as string[], failovers: 0, attempts: [] as Attempt[] };
    const first = Promise.withResolvers<void>();
    void callDatacenter({
      router,
      clock,
      datacenter: 'dc2',
      isRepeatable: true,
      judge: () => 'may-have-run',
      isNotServing: (error) => error === 'not serving',
      onFailover: () => seen.failovers++,
      send: ({ name }, attempt) => {
        seen.sends.push(`${name} at ${Math.floor(clock.nowMs() / 1000)} s`);
        seen.attempts.push(attempt);
        if (seen.attempts.length === 1) return first.promise;
        const isFailing = manners.get(name) === 'fails';
        return isFailing ? Promise.reject(new Error('no leader')) : new Promise(() => undefined);
      },
    });
    const runUntil = async (untilMs: number, each = () => {}) => {
      while (clock.nowMs() < untilMs) {
        each();
        await datacenter.pass(100);
      }
    };
    return { seen, runUntil, datacenter, first };
  }

  test('tries the others at growing intervals, and its own server only once', async () => {
    const { seen, runUntil } = waitingAtSilentServer('fails');
    await runUntil(60_000);
    const retries = [7, 8, 10, 14, 22, 38, 54].map((second) => `s2 at ${second} s`);
    expect(seen.sends).toEqual(['s1 at 0 s', ...retries]);
  });

  test.each([
    { answer: 'late', seconds: [7], silentAt: 61 },
    { answer: 'a later ping', seconds: [7, 8, 10], silentAt: 62 },
  ])('leaves the others alone once its server answers $answer', async (wanted) => {
    const { answer, seconds, silentAt } = wanted;
    const { seen, runUntil, datacenter } = waitingAtSilentServer('fails');
    const { manners, openPings } = datacenter;
    await runUntil(7500);
    manners.set('s1', 'thinks');
    for (const end of openPings) end(answer === 'late');
    await runUntil(60_000);
    expect(seen.sends).toEqual(['s1 at 0 s', ...seconds.map((second) => `s2 at ${second} s`)]);
    expect(seen.attempts[0]?.signal.aborted).toBe(false);
    manners.set('s1', 'is silent');
    seen.sends.length = 0;
    await runUntil(67_000);
    const again = [0, 1, 3].map((second) => `s2 at ${silentAt + second} s`);
    expect(seen.sends).toEqual(again);
  });

  test('keeps the growing intervals while its server answers each ping too late', async () => {
    const { seen, runUntil, datacenter } = waitingAtSilentServer('fails');
    const { clock, openPings } = datacenter;
    await runUntil(60_000, () => {
      for (const end of openPings.splice(0)) clock.schedule(clock.nowMs() + 1200, () => end(true));
    });
    expect(seen.sends).toHaveLength(8);
  });

  test('pings that server no more once it has answered the call', async () => {
    const { runUntil, datacenter, first } = waitingAtSilentServer('fails');
    const { manners, openPings } = datacenter;
    await runUntil(7500);
    first.resolve();
    manners.set('s1', 'thinks');
    for (const end of openPings.splice(0)) end(true);
    await runUntil(8000);
    manners.set('s1', 'is silent');
    await runUntil(20_000);
    expect(openPings).toEqual([]);
  });

  test('returns soon to that server if it wakes and refuses, and the other is silent', async () => {
    const { seen, runUntil, datacenter, first } = waitingAtSilentServer('fails');
    const { manners, openPings } = datacenter;
    await runUntil(7500);
    const [endPing] = openPings;
    manners.set('s1', 'thinks').set('s2', 'is silent');
    first.reject('not serving');
    await runUntil(7600);
    endPing?.(true);
    await runUntil(7900);
    expect(seen.sends).toEqual(['s1 at 0 s', 's2 at 7 s', 's1 at 7 s']);
  });

  test('leaves the others alone once its second silent server has recovered', async () => {
    const { seen, runUntil, datacenter } = waitingAtSilentServer('thinks', 'fails');
    const { manners, openPings } = datacenter;
    await runUntil(10_000);
    const deadPingCount = openPings.length;
    manners.set('s2', 'is silent');
    await runUntil(13_500);
    manners.set('s2', 'thinks');
    for (const end of openPings.splice(deadPingCount)) end(true);
    await runUntil(13_600);
    expect(seen.sends.slice(0, 3)).toEqual(['s1 at 0 s', 's2 at 7 s', 's3 at 11 s']);
    seen.sends.length = 0;
    await runUntil(60_000);
    expect(seen.sends).toEqual([]);
  });

  test('reaches a fourth server when three have fallen silent', async () => {
    const others = Array<Manner>(4).fill('thinks');
    const { seen, runUntil, datacenter } = waitingAtSilentServer(...others);
    const holders = () => seen.sends.map((send) => send.slice(0, 2));
    for (const untilMs of [10_000, 15_000]) {
      await runUntil(untilMs);
      for (const name of holders()) datacenter.manners.set(name, 'is silent');
    }
    await runUntil(60_000);
    expect(holders().map((name) => datacenter.manners.get(name))).toEqual([
      ...Array(3).fill('is silent'),
      'thinks',
    ]);
  });

  test('tries no further server while another one holds it', async () => {
    const { seen, runUntil } = waitingAtSilentServer('fails', 'thinks', 'thinks');
    await runUntil(60_000);
    expect(seen.sends).toEqual(['s1 at 0 s', 's2 at 7 s', 's3 at 7 s']);
  });

  test('is not sent again while its answer arrives, nor cancelled if that stalls', async () => {
    const { seen, runUntil } = waitingAtSilentServer('fails');
    await runUntil(7500);
    await runUntil(20_000, () => seen.attempts[0]?.onProgress?.());
    expect(seen.sends).toEqual(['s1 at 0 s', 's2 at 7 s']);
    await runUntil(40_000);
    expect(seen.sends.length).toBeGreaterThan(2);
    expect(seen.attempts[0]?.signal.aborted).toBe(false);
  });

  test('reports the loss of the only server once', async () => {
    const { seen, runUntil } = waitingAtSilentServer();
    await runUntil(60_000);
    expect(seen).toMatchObject({ sends: ['s1 at 0 s'], failovers: 1 });
  });

  test('stays at its server if it must not run twice', async () => {
    const datacenter = freezing();
    await datacenter.call(false);
    expect(datacenter.called).toEqual(['s1']);
  });

  test('leaves no timer behind', async () => {
    const datacenter = new Datacenter('thinks');
    await datacenter.pass(0);
    const { pendingCount } = datacenter.clock;
    await datacenter.call(true);
    await datacenter.pass(0);
    expect(datacenter.clock.pendingCount).toBe(pendingCount);
  });
});

test.each([
  [1000, 1000],
  [2000, 2000],
  [60_000, 4000],
])('in a pool of %i with two servers, a call that waits pings every %i ms', async (size, ms) => {
  const datacenter = new Datacenter('answers', 'answers');
  const { router, clock } = datacenter;
  router.resizeArea('wan', size);
  const route = router.findRoute('dc2');
  const pingedAtMs: number[] = [];
  const isAlive = async (): Promise<boolean> => pingedAtMs.push(clock.nowMs()) > 0;
  void callDatacenter({
    router: { findRoute: () => ({ ...route, isAlive }) },
    datacenter: 'dc2',
    isRepeatable: true,
    send: () => new Promise(() => undefined),
    judge: () => 'answered',
    clock,
  });
  while (pingedAtMs.length < 3) await datacenter.pass(1000);
  expect(pingedAtMs).toEqual([1000, 1000 + ms, 1000 + 2 * ms]);
});

test('a read stays at a server that answers no ping for as long as its answer arrives', async () => {
  const datacenter = new Datacenter('is silent', 'is silent');
  const { router, clock } = datacenter;
  const attempts: Attempt[] = [];
  const send = (_: unknown, attempt: Attempt): Promise<never> =>
    new Promise(() => attempts.push(attempt));
  const judge = (): AttemptOutcome => 'answered';
  callDatacenter({ router, clock, datacenter: 'dc2', isRepeatable: true, send, judge }).catch(
    () => undefined,
  );
  for (let count = 0; count < 20; count += 1) {
    await datacenter.pass(500);
    attempts[0]?.onProgress?.();
  }
  expect(attempts.map(({ signal }) => signal.aborted)).toEqual([false]);
  await datacenter.pass(2000);
  expect(attempts).toHaveLength(2);
});
