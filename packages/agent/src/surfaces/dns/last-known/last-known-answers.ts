import { Cancellation, type Metrics, shuffle, sleep, within } from '@konsul/runtime';
import type { Conditions } from '../../../telemetry/conditions.js';
import type { DnsBackend } from '../backend.js';
import { backendOf, datacenterOf, keyOf, type Outcome, type Question } from './question.js';
import { ResultKeeper, type ResultKeeperOptions } from './result-keeper.js';
import type { Entry } from './result-table.js';

/**
 * How long a query waits for its lookups. The answer must be there after 1.8 s, since many resolvers
 * give up after 2 s. Source: RFC 8767 section 5.
 */
const WAIT_MS = 1700;
/** Queries go on making lookups that fail within this time, and so see the end of an outage at once. */
const QUICK_FAILURE_MS = 100;
const PROBE_INTERVAL_MS = 1000;
/** A name is probed for this long after its last query. */
const PROBED_MS = 300_000;
const PROBED_COUNT_MAX = 1024;

export interface LastKnownOptions extends ResultKeeperOptions {
  readonly metrics: Metrics;
  readonly conditions: Conditions | undefined;
}

/** The backend for one query. */
export interface Fallback {
  readonly backend: DnsBackend;
  /** The age of the oldest last known result that the backend has given; undefined: it gave none. */
  readonly staleAgeMs: () => number | undefined;
}

/** Answers lookups from their last results while no server can answer them (ADR 79). */
export class LastKnownAnswers {
  readonly #options: LastKnownOptions;
  readonly #keeper: ResultKeeper;
  /** The questions whose lookups are slow to fail, with the time of their last query. */
  readonly #probed = new Map<string, number>();
  readonly #running = new Cancellation();

  constructor(options: LastKnownOptions) {
    this.#options = options;
    this.#keeper = new ResultKeeper(options);
  }

  start(): Promise<void> {
    return this.#keeper.start();
  }

  /** An agent without the key hears of no removal, so it must keep nothing. */
  reloaded(): void {
    if (!this.#options.rules.isOn) this.#keeper.clear();
  }

  stop(): Promise<void> {
    this.#running.abort();
    return this.#keeper.stop();
  }

  /** @returns undefined if the agent gives no last known answers. */
  over(live: DnsBackend): Fallback | undefined {
    const { rules, clock, rng } = this.#options;
    if (!rules.isOn) return undefined;
    // The lookups of a chain of aliases share the wait.
    const untilMs = clock.nowMs() + WAIT_MS;
    let staleAgeMs: number | undefined;
    const backend = backendOf(async (question, clientAddress = '') => {
      const answer = await this.#answer(question, live, { clientAddress, untilMs });
      if ('type' in answer) return answer;
      const ageMs = clock.nowMs() - answer.confirmedAtMs;
      this.#report(answer, ageMs, staleAgeMs === undefined);
      staleAgeMs = Math.max(staleAgeMs ?? 0, ageMs);
      const { service, items } = answer.result;
      // The resolver keeps the order of a prepared query, which would send all to one instance.
      const ordered = question.kind === 'query' ? shuffle(rng, items) : items;
      return { type: 'found', value: { service, items: ordered } };
    });
    return { backend, staleAgeMs: () => staleAgeMs };
  }

  async #answer(
    question: Question,
    live: DnsBackend,
    { clientAddress, untilMs }: { readonly clientAddress: string; readonly untilMs: number },
  ): Promise<Outcome | Entry> {
    const { clock } = this.#options;
    const keeper = this.#keeper;
    const known = keeper.use(question);
    if (known === undefined) return await keeper.lookUp(question, live, { clientAddress });
    const startedAtMs = clock.nowMs();
    const key = keyOf(question);
    if (this.#probed.has(key)) {
      this.#probed.set(key, startedAtMs);
      return known;
    }
    const onSilence = keeper.silenceListener(question);
    const lookup = keeper.lookUp(question, live, { clientAddress, onSilence });
    const outcome = await within(clock, untilMs - startedAtMs, lookup);
    if (outcome !== undefined && !isOutage(outcome)) return outcome;
    void this.#probe(question, lookup, startedAtMs);
    // The lookup, or another one, may have removed the result meanwhile.
    return keeper.find(question) ?? (await lookup);
  }

  /** Repeats a lookup in place of the queries, for as long as it is slow to fail. */
  async #probe(question: Question, first: Promise<Outcome>, firstAtMs: number): Promise<void> {
    const { clock, backend } = this.#options;
    const keeper = this.#keeper;
    const key = keyOf(question);
    if (this.#probed.has(key) || this.#probed.size >= PROBED_COUNT_MAX) return;
    this.#probed.set(key, clock.nowMs());
    let [lookup, startedAtMs] = [first, firstAtMs];
    while (isOutage(await lookup) && clock.nowMs() - startedAtMs > QUICK_FAILURE_MS) {
      await sleep(clock, startedAtMs + PROBE_INTERVAL_MS - clock.nowMs(), this.#running);
      startedAtMs = clock.nowMs();
      const isInUse = startedAtMs - (this.#probed.get(key) ?? 0) < PROBED_MS;
      if (this.#running.aborted || !isInUse || keeper.find(question) === undefined) break;
      lookup = keeper.lookUp(question, backend, { onSilence: keeper.silenceListener(question) });
    }
    this.#probed.delete(key);
  }

  #report({ result }: Entry, ageMs: number, isFirst: boolean): void {
    const { metrics, conditions, datacenter } = this.#options;
    if (isFirst) metrics.increment('dns.stale_answers');
    const subject = result.items.map(datacenterOf).find((one) => one !== datacenter) ?? datacenter;
    const evidence = `the last such answer was ${Math.round(ageMs / 1000)} s old`;
    conditions?.raise('dns-stale-answers', { subject, evidence });
  }
}

function isOutage(outcome: Outcome): boolean {
  return outcome.type === 'failed' && outcome.isOutage === true;
}
