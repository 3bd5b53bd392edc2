import { seededRng } from '@konsul/runtime';
import { describe, expect, test } from 'vitest';
import { FairQueue, type Ticket, WAIT_MS_MAX } from './fair-queue.js';

const STEP_MS = 2;

interface Request {
  readonly caller: string;
  readonly atMs: number;
  readonly costMs: number;
  readonly timeoutMs: number;
}

interface Run extends Request {
  leftMs: number;
  outcome?: 'answered' | 'refused' | 'timed out';
  tookMs?: number;
}

/** Serves requests on one core, in steps, as the scheduler does. */
function serve(requests: readonly Request[]): readonly Run[] {
  const queue = new FairQueue<Run>();
  const runs = requests.map((one): Run => ({ ...one, leftMs: one.costMs }));
  const coming = [...runs].sort((a, b) => b.atMs - a.atMs);
  const open = new Set<Ticket<Run>>();
  let nowMs = 0;
  const end = (run: Run, outcome: NonNullable<Run['outcome']>): void => {
    Object.assign(run, { outcome, tookMs: nowMs - run.atMs });
    for (const ticket of open) if (ticket.job === run) open.delete(ticket);
  };
  while (coming.length + open.size > 0) {
    while ((coming.at(-1)?.atMs ?? Infinity) <= nowMs) {
      const run = coming.pop() as Run;
      const ticket = queue.add(run, run.caller, nowMs);
      if (typeof ticket === 'number') end(run, 'refused');
      else open.add(ticket);
    }
    for (const ticket of open) {
      if (nowMs - ticket.job.atMs < ticket.job.timeoutMs) continue;
      queue.leave(ticket, nowMs);
      end(ticket.job, 'timed out');
    }
    const taken = queue.take(nowMs);
    if (taken?.isLate === true) end(taken.ticket.job, 'refused');
    else nowMs += STEP_MS;
    if (taken === undefined || taken.isLate) continue;
    const { ticket } = taken;
    queue.charge(ticket, STEP_MS);
    ticket.job.leftMs -= STEP_MS;
    if (ticket.job.leftMs > 0) queue.resume(ticket);
    else end(ticket.job, 'answered');
  }
  expect(queue.size).toBe(0);
  return runs;
}

const SPAN_MS = 20_000;

/** Requests at random times, which would take `load` times the core. */
function flood(load: number, request: (at: number) => Omit<Request, 'atMs'>): Request[] {
  const rng = seededRng(1);
  const length = Math.round((load * SPAN_MS) / request(0).costMs);
  return Array.from({ length }, (_, at) => ({
    ...request(at),
    atMs: (rng.uint32() / 2 ** 32) * SPAN_MS,
  }));
}

const countOf = (runs: readonly Run[], outcome: Run['outcome']): number =>
  runs.filter((run) => run.outcome === outcome).length;

describe.each([
  ['one caller', () => 'careless'],
  ['ten callers', (at: number) => `caller ${at % 10}`],
  ['callers that each ask once', (at: number) => `caller ${at}`],
])('with %s', (_, callerOf) => {
  test.each([10, 60, 150])('three times the capacity in jobs of %d ms wastes little', (costMs) => {
    const runs = serve(flood(3, (at) => ({ caller: callerOf(at), costMs, timeoutMs: 1000 })));
    expect(countOf(runs, 'answered') * costMs).toBeGreaterThan(0.85 * SPAN_MS);
    expect(countOf(runs, 'timed out')).toBeLessThan(0.1 * runs.length);
  });

  test('nothing is refused below capacity', () => {
    const runs = serve(flood(0.6, (at) => ({ caller: callerOf(at), costMs: 30, timeoutMs: 1000 })));
    expect(countOf(runs, 'answered')).toBe(runs.length);
  });

  test('a burst of patient callers is answered whole', () => {
    const burst = Array.from({ length: 300 }, (_, at) => at);
    const runs = serve(
      burst.map((at) => ({ caller: callerOf(at), atMs: at, costMs: 20, timeoutMs: 60_000 })),
    );
    expect(countOf(runs, 'answered')).toBe(runs.length);
  });
});

test.each([1000, 60_000])(
  'a modest caller hardly waits for one with a timeout of %d ms',
  (timeoutMs) => {
    const runs = serve([
      ...flood(5, () => ({ caller: 'careless', costMs: 400, timeoutMs })),
      ...flood(0.05, () => ({ caller: 'modest', costMs: 10, timeoutMs: 1000 })),
    ]);
    const modest = runs.filter(({ caller }) => caller === 'modest');
    expect(countOf(modest, 'answered')).toBe(modest.length);
    expect(Math.max(...modest.map(({ tookMs = 0 }) => tookMs))).toBeLessThan(350);
  },
);

test('a caller that never gives up is refused at once when its wait would be too long', () => {
  const runs = serve(flood(3, () => ({ caller: 'one', costMs: 50, timeoutMs: Infinity })));
  const refused = runs.filter(({ outcome }) => outcome === 'refused');
  expect(refused.filter(({ tookMs = 0 }) => tookMs <= STEP_MS).length).toBeGreaterThan(
    0.8 * refused.length,
  );
  expect(Math.max(...runs.map(({ tookMs = 0 }) => tookMs))).toBeLessThan(WAIT_MS_MAX + 500);
});

test("a very long job does not hold up its caller's next one", () => {
  const job = { caller: 'one', timeoutMs: Infinity };
  const [, short] = serve([
    { ...job, atMs: 0, costMs: 30_000 },
    { ...job, atMs: 100, costMs: 10 },
  ]);
  expect(short).toMatchObject({ outcome: 'answered' });
  expect(short?.tookMs).toBeLessThan(250);
});

test('one impatient caller does not shorten the wait of others', () => {
  const burst = Array.from({ length: 100 }, () => 5000);
  const runs = serve([
    ...flood(3, () => ({ caller: 'impatient', costMs: 50, timeoutMs: 200 })),
    ...burst.map((atMs) => ({ caller: 'patient', atMs, costMs: 20, timeoutMs: 60_000 })),
  ]);
  expect(countOf(runs.slice(-burst.length), 'answered')).toBe(burst.length);
});

test('three applications that are stopped while they wait do not get a short burst refused', () => {
  const stopped = ['a', 'b', 'c'].map((caller) => ({
    caller,
    atMs: 1,
    costMs: 50,
    timeoutMs: 110,
  }));
  const burst = { caller: 'other', atMs: 5000, costMs: 20, timeoutMs: 60_000 };
  const runs = serve([
    { caller: 'first', atMs: 0, costMs: 200, timeoutMs: Infinity },
    ...stopped,
    ...Array.from({ length: 3 }, () => burst),
  ]);
  expect(countOf(runs, 'timed out')).toBe(3);
  expect(countOf(runs, 'refused')).toBe(0);
});

describe.each(['the same', 'another'])('a burst of 100 requests of %s caller', (caller) => {
  /** Runs jobs with these costs, and then counts the refusals of the burst. */
  function refusedAfter(costsMs: readonly number[], pauseMs: number): number {
    const queue = new FairQueue<undefined>();
    let nowMs = 0;
    for (const costMs of costsMs) {
      const ticket = queue.add(undefined, 'the same', nowMs) as Ticket<undefined>;
      queue.take(nowMs);
      queue.charge(ticket, costMs);
      nowMs += costMs;
    }
    const tickets = Array.from({ length: 100 }, () =>
      queue.add(undefined, caller, nowMs + pauseMs),
    );
    return tickets.filter((ticket) => typeof ticket === 'number').length;
  }
  const costly = Array<number>(30).fill(400);

  test('is taken after one step in which the process stalled', () => {
    expect(refusedAfter([...Array<number>(30).fill(1), 5000], 0)).toBe(0);
  });

  test('is taken a minute after costly jobs', () => {
    expect(refusedAfter(costly, 60_000)).toBe(0);
  });

  test('is refused early right after costly jobs', () => {
    expect(refusedAfter(costly, 1000)).toBeGreaterThan(70);
  });
});
