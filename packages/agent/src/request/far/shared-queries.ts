import { Cancellation, type Clock, type Rng, type TurnSource } from '@konsul/runtime/internal';
import type { Answer } from '../answer.js';
import type { Call } from '../call.js';
import type { ReuseRules, Send } from '../datacenter-rules.js';
import type { Job } from '../load/job.js';
import { cancelled, RequestError, type RequestErrorCode } from '../request-error.js';
import { askedWaitMs, jitteredWaitMs } from '../wait-time.js';
import { isReadAfter } from './freshness-rules.js';
import { formOf, questionOf } from './read-keys.js';

/** These failures hold for all callers of a query, whenever they have joined it. */
const OUTAGES: readonly RequestErrorCode[] = [
  'DATACENTER_UNREACHABLE',
  'NO_PATH_TO_DATACENTER',
  'UNKNOWN_OUTCOME',
];

export interface SharedQueriesOptions {
  readonly send: Send;
  readonly rules: ReuseRules;
  readonly jobOf: (call: Call) => Job;
  readonly turns: TurnSource;
  readonly clock: Clock;
  readonly rng: Rng;
}

type Outcome =
  | { readonly type: 'answered'; readonly answer: Answer }
  | { readonly type: 'failed'; readonly error: unknown }
  | { readonly type: 'timeout' };

/** One blocking query across the link. It ends when its last caller has left. */
interface SharedQuery {
  readonly key: string;
  readonly sentAtMs: number;
  readonly waitMs: number;
  readonly cancellation: Cancellation;
  readonly callers: Map<(outcome: Outcome) => void, Call>;
}

/** Lets equal blocking queries share one call to another datacenter. Each keeps its wait and its signal. */
export class SharedQueries {
  readonly #options: SharedQueriesOptions;
  readonly #queries = new Map<string, SharedQuery>();
  /** The datacenters whose last answer did not say when it was read, as Consul's do not. */
  readonly #unshared = new Set<string>();

  constructor(options: SharedQueriesOptions) {
    this.#options = options;
  }

  async send(call: Call): Promise<Answer> {
    const { send, rules, turns, clock, rng } = this.#options;
    const { datacenter, minIndex, maxStaleMs, waitMs } = call.options;
    const key = `${minIndex} ${maxStaleMs} ${formOf(call)}${questionOf(call)}`;
    const arrivedAtMs = clock.nowMs();
    const rest = (): Call => call.withTimeLeft(clock.nowMs() - arrivedAtMs);
    for (let asked = call; asked.options.minIndex > 0; asked = rest()) {
      if (call.signal?.aborted === true) throw cancelled();
      if (rules.tokenAbroad(call) === undefined) return await send(asked);
      if (this.#unshared.has(datacenter)) return await this.#ask(asked);
      const query = this.#queries.get(key);
      if (query === undefined) return await this.#lead(key, asked);
      const outcome = await this.#wait(query, call, arrivedAtMs + jitteredWaitMs(waitMs, rng));
      if (outcome.type === 'timeout') break;
      if (outcome.type === 'failed') {
        const { error } = outcome;
        if (error instanceof RequestError && OUTAGES.includes(error.code)) throw error;
        return await send(rest());
      }
      const { answer } = outcome;
      const { index, route, heldMs = 0 } = answer.metadata;
      if (!answer.isInMemory || rules.tokenAbroad(call, route) === undefined)
        return await send(rest());
      const isTimeout = index <= minIndex && clock.nowMs() - query.sentAtMs >= query.waitMs;
      const waitsOn = isTimeout && rest().options.minIndex > 0;
      if (waitsOn || !isReadAfter(arrivedAtMs, query.sentAtMs, heldMs)) continue;
      rules.countHits(call, 1);
      return answer.reused({}, call.job ?? turns);
    }
    return await send(call.with({ minIndex: 0 }));
  }

  /** Sends a query that others may join. Its outcome is that of this caller in any case. */
  async #lead(key: string, call: Call): Promise<Answer> {
    const { jobOf, clock } = this.#options;
    const cancellation = new Cancellation();
    const waitMs = askedWaitMs(call.options.waitMs);
    const callers: SharedQuery['callers'] = new Map();
    const query = { key, sentAtMs: clock.nowMs(), waitMs, cancellation, callers };
    const shared = call.withSignal(cancellation);
    shared.job = jobOf(shared);
    shared.onInterrupted = () => {
      for (const caller of callers.values()) caller.onInterrupted?.();
    };
    shared.onProgress = (progress) => {
      for (const caller of callers.values()) caller.onProgress?.(progress);
    };
    this.#queries.set(key, query);
    const waiting = this.#wait(query, call);
    const asking = this.#ask(shared);
    void asking.then(
      (answer) => {
        this.#end(query, { type: 'answered', answer });
        // Only the first caller reads a stream, which must end when that caller leaves.
        if (answer.isInMemory) return;
        if (call.signal?.aborted === true) cancellation.abort();
        else call.signal?.addEventListener('abort', () => cancellation.abort(), { once: true });
      },
      (error: unknown) => this.#end(query, { type: 'failed', error }),
    );
    await waiting;
    return await asking;
  }

  async #ask(call: Call): Promise<Answer> {
    const { datacenter } = call.options;
    const answer = await this.#options.send(call.with({ isJoinable: true }));
    if (answer.metadata.heldMs === undefined) this.#unshared.add(datacenter);
    else this.#unshared.delete(datacenter);
    return answer;
  }

  /** Rejects with RequestError CANCELLED. */
  #wait(query: SharedQuery, call: Call, untilMs?: number): Promise<Outcome> {
    const { signal } = call;
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        cancelTimer?.();
        signal?.removeEventListener('abort', onAbort);
        query.callers.delete(wake);
        if (query.callers.size === 0 && this.#remove(query)) query.cancellation.abort();
      };
      const wake = (outcome: Outcome): void => {
        leave();
        resolve(outcome);
      };
      const onAbort = (): void => {
        leave();
        reject(cancelled());
      };
      const cancelTimer =
        untilMs === undefined
          ? undefined
          : this.#options.clock.schedule(untilMs, () => wake({ type: 'timeout' }));
      query.callers.set(wake, call);
      signal?.addEventListener('abort', onAbort);
    });
  }

  #end(query: SharedQuery, outcome: Outcome): void {
    this.#remove(query);
    for (const wake of [...query.callers.keys()]) wake(outcome);
  }

  #remove(query: SharedQuery): boolean {
    return this.#queries.get(query.key) === query && this.#queries.delete(query.key);
  }
}
