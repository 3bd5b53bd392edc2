import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CallCore } from './call-core.js';
import type { CallEffect, CallInput } from './call-messages.js';

/** `holds` keeps the call and answers pings, `silent` answers nothing, and the others end it with an error. */
type Manner = 'holds' | 'silent' | 'fails' | 'drops' | 'refuses';

const PING_INTERVAL_MS = 1_000;
const SETTLING_MS = 300_000;

interface Running {
  readonly server: number;
  /** The input that is due at `atMs`, or the watch's next ping. */
  wait?: { readonly atMs: number; readonly isWatch: boolean } | undefined;
  /** The input that the server's next answer to a ping causes. */
  onPing?: CallInput<number> | undefined;
}

/** Drives one call. Its router always prefers the first servers, which is the least help that it can give. */
class Call {
  readonly manners: Manner[];
  readonly open = new Map<number, Running>();
  /** The servers in the order in which they got the call. */
  readonly sends: number[] = [];
  /** The sends that may have run. */
  runCount = 0;
  outcomes: string[] = [];
  retryAtMs: number | undefined;
  readonly #core: CallCore<number>;
  #nowMs = 0;
  #inputs: CallInput<number>[] = [];

  constructor(manners: readonly Manner[], isRepeatable: boolean) {
    this.manners = [...manners];
    this.#core = new CallCore({ isRepeatable });
    this.#step({ type: 'start' });
  }

  holders(): number[] {
    const servers = Array.from(this.open.values(), ({ server }) => server);
    return servers.filter((server) => this.manners[server] === 'holds');
  }

  pass(durationMs: number): void {
    const untilMs = this.#nowMs + durationMs;
    while (this.#nowMs < untilMs) {
      this.#nowMs += 100;
      for (const input of this.#inputs.splice(0)) this.#step(input);
      for (const [id, running] of [...this.open]) this.#advance(id, running);
      if (this.retryAtMs === undefined || this.retryAtMs > this.#nowMs) continue;
      this.retryAtMs = undefined;
      this.#step({ type: 'retry-due' });
    }
  }

  #advance(id: number, running: Running): void {
    const isSilent = this.manners[running.server] === 'silent';
    const { wait, onPing } = running;
    if (onPing !== undefined && !isSilent) {
      running.onPing = undefined;
      this.#step(onPing);
      return;
    }
    if (wait === undefined || wait.atMs > this.#nowMs || (wait.isWatch && !isSilent)) return;
    running.wait = undefined;
    this.#step(wait.isWatch ? { type: 'silent', id } : { type: 'due', id, servedAtMs: -Infinity });
  }

  #step(input: CallInput<number>): void {
    for (const effect of this.#core.step(input, this.#nowMs)) this.#execute(effect);
  }

  #execute(effect: CallEffect<number>): void {
    expect(this.outcomes).toEqual([]);
    if (effect.type === 'find') {
      const route = this.manners.findIndex((_, server) => !this.#core.isTried(`${server}`));
      const target = { route, place: `${route}` };
      this.#step(
        route < 0
          ? { type: 'not-found', error: 1 }
          : { type: 'found', target, isLastResort: false },
      );
    } else if (effect.type === 'send') this.#send(effect.id, effect.target.route, effect);
    else if (effect.type === 'retry') {
      // A server that holds the call and is known to live makes further rounds needless.
      expect([...this.open.values()].filter(({ wait }) => wait !== undefined)).toEqual([]);
      this.retryAtMs = this.#nowMs + effect.waitMs;
    } else if (effect.type === 'cancel-retry') this.retryAtMs = undefined;
    else if (effect.type === 'resolve' || effect.type === 'reject') this.outcomes.push(effect.type);
    else if (effect.type !== 'failover') this.#executeAt(effect);
  }

  #executeAt(effect: Extract<CallEffect<number>, { id: number }>): void {
    const { id, type } = effect;
    const running = this.open.get(id) ?? expect.unreachable(`${type} of a closed attempt`);
    if ('waitMs' in effect) running.wait = { atMs: this.#nowMs + effect.waitMs, isWatch: false };
    if (type === 'watch') running.wait = { atMs: this.#nowMs + PING_INTERVAL_MS, isWatch: true };
    if (type === 'hold') running.wait = undefined;
    if (type === 'ping') running.onPing = { type: 'ping-result', id, result: 'serving' };
    if (type === 'probe') running.onPing = { type: 'recovered', id };
    if (type === 'close') this.open.delete(id);
  }

  #send(
    id: number,
    server: number,
    { waitMs, isLastResort }: { waitMs: number; isLastResort: boolean },
  ): void {
    expect(Array.from(this.open.values(), (other) => other.server)).not.toContain(server);
    this.open.set(id, { server, wait: { atMs: this.#nowMs + waitMs, isWatch: false } });
    this.sends.push(server);
    this.#inputs.push({ type: 'sent', id });
    const manner = this.manners[server];
    if (manner === 'refuses' && !isLastResort) this.#inputs.push({ type: 'refused', id });
    else if (manner === 'fails' || manner === 'refuses')
      this.#inputs.push({ type: 'failed', id, outcome: 'not-run', error: 1 });
    else this.runCount += 1;
    if (manner === 'drops')
      this.#inputs.push({ type: 'failed', id, outcome: 'may-have-run', error: 1 });
  }
}

const manner = fc.constantFrom<Manner>('holds', 'silent', 'silent', 'fails', 'drops', 'refuses');
const servers = fc.array(manner, { minLength: 1, maxLength: 9, size: 'max' });
/** Each change gives one server another manner, after some time. */
const changes = fc.array(fc.record({ afterMs: fc.nat(8_000), server: fc.nat(), manner }), {
  maxLength: 12,
});
type Changes = typeof changes extends fc.Arbitrary<infer Value> ? Value : never;

function play(call: Call, script: Changes): void {
  for (const { afterMs, server, manner: next } of script) {
    call.pass(afterMs);
    call.manners[server % call.manners.length] = next;
  }
}

/** A read that has waited at each of the first `count` servers in turn, until that one fell silent. */
function afterSilentServers(count: number, others: readonly Manner[]): Call {
  const call = new Call([...Array<Manner>(count).fill('holds'), ...others], true);
  for (let server = 0; server < count; server += 1) {
    call.pass(30_000);
    expect(call.holders()).toEqual([server]);
    call.manners[server] = 'silent';
  }
  return call;
}

const silentCount = fc.integer({ min: 1, max: 7 });
const useless = fc.array(
  manner.filter((one) => one !== 'holds'),
  { maxLength: 7, size: 'max' },
);

test('a read reaches the only healthy server, however many are silent or fail', async () => {
  await fc.assert(
    fc.property(silentCount, useless, (count, others) => {
      const call = afterSilentServers(count, [...others, 'holds']);
      call.pass(SETTLING_MS);
      expect(call.holders()).toEqual([call.manners.length - 1]);
      expect([call.outcomes, call.retryAtMs]).toEqual([[], undefined]);
    }),
  );
});

test('the retries end when any of the silent servers recovers', async () => {
  await fc.assert(
    fc.property(silentCount, useless, fc.nat(), fc.nat(40_000), (count, others, pick, afterMs) => {
      const call = afterSilentServers(count, others);
      call.pass(afterMs);
      call.manners[pick % count] = 'holds';
      call.pass(60_000);
      const sendCount = call.sends.length;
      call.pass(60_000);
      expect([call.sends.length, call.holders()]).toEqual([sendCount, [pick % count]]);
    }),
  );
});

test('after any faults, a read has ended, is held by a live server, or is still retried', async () => {
  await fc.assert(
    fc.property(servers, changes, (manners, script) => {
      const call = new Call(['holds', ...manners], true);
      play(call, script);
      call.pass(SETTLING_MS);
      if (call.outcomes.length > 0)
        expect([call.open.size, call.retryAtMs]).toEqual([0, undefined]);
      else if (call.retryAtMs === undefined)
        expect([...call.open.values()].some(({ wait }) => wait !== undefined)).toBe(true);
    }),
  );
});

test('a write runs at most once, and goes to at most three servers', async () => {
  await fc.assert(
    fc.property(servers, changes, (manners, script) => {
      const call = new Call(manners, false);
      play(call, script);
      call.pass(60_000);
      expect(call.runCount).toBeLessThanOrEqual(1);
      expect(new Set(call.sends).size).toBeLessThanOrEqual(3);
    }),
  );
});
