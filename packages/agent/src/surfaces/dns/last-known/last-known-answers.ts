import { Cancellation, type Metrics, shuffle, sleep, within } from '@konsul/runtime/internal';
import type { Conditions } from '../../../telemetry/conditions.js';
import type { DnsBackend, LookupTrace } from '../backend.js';
import { isOutage, SILENT } from '../outcome.js';
import { backendOf, datacenterOf, homeOf, keyOf, type Outcome, type Question } from './question.js';
import { ResultKeeper, type ResultKeeperOptions } from './result-keeper.js';
import type { Entry } from './result-table.js';

/**
 * How long a query waits for its lookups. The answer must be there after 1.8 s, since many resolvers
 * give up after 2 s. Source: RFC 8767 section 5.
 */
const WAIT_MS = 1700;
/** The time after that wait in which the own servers can still object to a negative answer. */
const RECALL_MS = 50;
/** A lookup that takes longer has its servers checked. */
const SLOW_MS = 500;
const POLL_MS = 100;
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
      const { service, items, negative } = answer.result;
      if (negative !== undefined) return { type: negative };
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
    const trace: LookupTrace = { places: [] };
    const keeper = this.#keeper;
    const known = keeper.use(question);
    const startedAtMs = clock.nowMs();
    const recall = (): Promise<Entry | undefined> =>
      keeper.recall(question, trace, untilMs + RECALL_MS);
    const home = homeOf(question, this.#options.datacenter);
    if (home !== undefined && keeper.silence.has(home)) {
      keeper.silence.suspect(home);
      const old = await recall();
      if (old !== undefined) return old;
      // A lookup outlasts a restart or a slow link, and fails at once if the own servers know better.
      if (keeper.silence.isLasting) return SILENT;
    }
    if (known !== undefined && this.#probed.has(keyOf(question))) {
      this.#probed.set(keyOf(question), startedAtMs);
      const old = await recall();
      if (old !== undefined) return old;
    }
    const onSilence = known && keeper.silenceListener(question);
    const lookup = keeper.lookUp(question, live, {
      clientAddress,
      onSilence,
      trace,
      isQuery: true,
    });
    const outcome = await this.#wait(question, lookup, untilMs);
    if (known === undefined || (outcome !== undefined && !isOutage(outcome))) return await lookup;
    void this.#probe(question, lookup, startedAtMs);
    // The lookup, or another one, may have removed the result meanwhile.
    return (await recall()) ?? (await lookup);
  }

  /**
   * A resolver repeats a query that takes long, and may ignore the answers to its former tries. So a
   * query stops waiting as soon as a new one would be answered at once.
   */
  async #wait(
    question: Question,
    lookup: Promise<Outcome>,
    untilMs: number,
  ): Promise<Outcome | undefined> {
    const { clock, datacenter: own } = this.#options;
    const { silence } = this.#keeper;
    const slowAtMs = clock.nowMs() + SLOW_MS;
    for (;;) {
      const outcome = await within(clock, Math.min(POLL_MS, untilMs - clock.nowMs()), lookup);
      if (outcome !== undefined) return outcome;
      if (clock.nowMs() >= slowAtMs) silence.suspect(homeOf(question, own) ?? own);
      const isGivenUp = this.#probed.has(keyOf(question)) || this.#isSilent(question);
      if (isGivenUp || clock.nowMs() >= untilMs) return undefined;
    }
  }

  #isSilent(question: Question): boolean {
    const home = homeOf(question, this.#options.datacenter);
    return home !== undefined && this.#keeper.silence.has(home);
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
      if (this.#isSilent(question)) break;
      lookup = keeper.lookUp(question, backend, { onSilence: keeper.silenceListener(question) });
    }
    this.#probed.delete(key);
  }

  #report({ question, result }: Entry, ageMs: number, isFirst: boolean): void {
    const { metrics, conditions, datacenter } = this.#options;
    if (isFirst) metrics.increment('dns.stale_answers');
    const places = result.negative
      ? [homeOf(question, datacenter)]
      : result.items.map(datacenterOf);
    const subject = places.find((one) => one !== datacenter) ?? datacenter;
    const evidence = `the last such answer was ${Math.round(ageMs / 1000)} s old`;
    conditions?.raise('dns-stale-answers', { subject, evidence });
  }
}
