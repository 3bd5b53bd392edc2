import type { Cancel, Clock, Rng } from '@konsul/runtime';
import { readExpiry } from '../../../features/access/acl/agent/token-expiry.js';
import type { ServicePlace } from '../../../features/operations/regions/forbidden-places.js';
import type { Requester } from '../../../request/requester.js';
import type { DnsBackend, DnsInstance, LookupTrace, SilenceListener } from '../backend.js';
import { byRank } from '../instance-order.js';
import { NegativeAnswers } from './negative-answers.js';
import {
  type Asker,
  ask,
  datacenterOf,
  homeOf,
  type Item,
  nameOf,
  type Outcome,
  type Question,
  type Result,
} from './question.js';
import type { ResultFile } from './result-file.js';
import { ResultRights } from './result-rights.js';
import { ResultStore } from './result-store.js';
import type { Entry, ResultTable } from './result-table.js';
import type { KeepingRules } from './rules.js';
import { SilentServers } from './silent-servers.js';
import { WithdrawalWatch } from './withdrawal-watch.js';

const TICK_MS = 1000;
/** A result that no query has confirmed is looked up again after this time, or a quarter of its idle time. */
const REFRESH_MS = 300_000;
const REFRESH_COUNT_MAX = 4;
/** A longer list may be cut, so it is shuffled first: all agents must not keep the same instances. */
const UNSHUFFLED_COUNT_MAX = 256;

export interface ResultKeeperOptions {
  readonly rules: KeepingRules;
  /** For the lookups that no query waits for. */
  readonly backend: DnsBackend;
  readonly requester: Requester;
  readonly file: ResultFile | undefined;
  readonly datacenter: string;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** The lookups of one name that are under way. */
interface Flight {
  count: number;
  removalCount: number;
  foundCount: number;
}

/** The parts of a lookup that only a query has. The negative outcomes of other lookups are not kept. */
interface QueryAsker extends Asker {
  readonly isQuery?: boolean;
}

/** Runs lookups, and keeps the last result of each name true to what they and the servers report. */
export class ResultKeeper {
  readonly silence: SilentServers;
  readonly #options: ResultKeeperOptions;
  readonly #store: ResultStore;
  readonly #negatives: NegativeAnswers;
  readonly #watch: WithdrawalWatch;
  readonly #rights: ResultRights;
  readonly #flights = new Map<string, Flight>();
  #clearCount = 0;
  #cancelTick: Cancel | undefined;
  #isStopped = false;

  constructor(options: ResultKeeperOptions) {
    this.#options = options;
    const { rules } = options;
    this.#store = new ResultStore({ ...options, ageMsMax: () => rules.ageMsMax });
    this.#negatives = new NegativeAnswers(options);
    this.silence = new SilentServers({
      ...options,
      others: () => this.#homes(),
      onOwnBack: () => this.#watch.resume(),
    });
    this.#rights = new ResultRights({
      ...options,
      saved: () => this.#store.rights,
      onChanged: (rights) => {
        this.#store.rights = rights;
        this.#removeAll((item, entry) => this.#rights.isRevoked(item, entry));
      },
    });
    this.#watch = new WithdrawalWatch({
      ...options,
      token: () => rules.token,
      places: () => this.#store.table.entries().flatMap(({ result }) => this.#placesOf(result)),
      onForbidden: () => this.#removeAll((item, { result }) => this.#isForbidden(item, result)),
      onUnlisted: (name) => doubt(this.#store.table.entries(), name),
      onAccepted: (token) => this.#learnExpiry(token),
      onUnknownToken: (token) => (token === rules.token ? this.clear() : undefined),
      onInterrupted: () => this.silence.suspect(options.datacenter),
    });
  }

  async start(): Promise<void> {
    await this.#store.load();
    if (!this.#options.rules.isOn) this.clear();
    else if (this.#store.table.size > 0) this.#maintain([]);
    for (const entry of this.#store.table.entries()) {
      if (!this.#isStopped && entry.binding === this.#options.rules.binding)
        this.#rights.cover(entry);
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelTick?.();
    this.#watch.stop();
    this.#rights.stop();
    this.silence.stop();
    await this.#store.close();
  }

  clear(): void {
    this.#clearCount += 1;
    this.#rights.stop();
    this.#removeAll(() => true);
    this.#negatives.removeAll(() => true);
  }

  /**
   * The last answer of a name, if it may be served. The result of another address family or spelling
   * stands in.
   */
  find(question: Question): Entry | undefined {
    return this.#findResult(question) ?? this.#findNegative(question);
  }

  /** Like {@link find}, for a query. It keeps the name in use, even if its result is too old. */
  use(question: Question): Entry | undefined {
    const { table } = this.#store;
    const nowMs = this.#options.clock.nowMs();
    const nearest = table.ofName(question)[0] ?? table.standIns(question)[0];
    if (nearest !== undefined) table.use(nearest, nowMs);
    else this.#negatives.use(question, nowMs);
    return this.find(question);
  }

  /**
   * Like {@link find}, for a query whose lookup has no answer. A negative answer waits until `untilMs`
   * for the own servers to tell whether a silent datacenter had the service.
   */
  async recall(
    question: Question,
    trace: LookupTrace,
    untilMs: number,
  ): Promise<Entry | undefined> {
    const known = this.find(question);
    if (known?.result.negative !== 'missing') return known;
    if (this.silence.has(this.#options.datacenter)) return known;
    const mayRepeat = await this.#negatives.mayRepeat(known, trace.places, untilMs);
    return mayRepeat ? this.find(question) : this.#findResult(question);
  }

  #findResult(question: Question): Entry | undefined {
    const { table } = this.#store;
    return this.#servable(table.ofName(question)) ?? this.#servable(table.standIns(question));
  }

  #findNegative(question: Question): Entry | undefined {
    return this.#servable(this.#negatives.find(question, this.#store.table));
  }

  #servable(entries: readonly Entry[]): Entry | undefined {
    const { rules, clock } = this.#options;
    const { expiry } = this.#store;
    const { binding, servedAgeMsMax } = rules;
    const hasExpired =
      expiry?.binding === binding && expiry.wallMs > 0 && expiry.wallMs <= clock.wallMs();
    if (hasExpired) return undefined;
    const oldestMs = clock.nowMs() - servedAgeMsMax;
    return entries.find((entry) => entry.binding === binding && entry.confirmedAtMs >= oldestMs);
  }

  /** Looks a name up, and takes note of the outcome. Never rejects. */
  async lookUp(question: Question, backend: DnsBackend, asker: QueryAsker = {}): Promise<Outcome> {
    const { rules, clock } = this.#options;
    const { clientAddress = '', onSilence, trace = { places: [] }, isQuery = false } = asker;
    const name = nameOf(question);
    const flight = this.#flights.get(name) ?? { count: 0, removalCount: 0, foundCount: 0 };
    this.#flights.set(name, flight);
    flight.count += 1;
    const startedAtMs = clock.nowMs();
    const version = (count = flight.removalCount): string =>
      `${rules.binding} ${this.#clearCount} ${count}`;
    const [before, beforeFound] = [version(), version(flight.foundCount)];
    const outcome = await ask(backend, question, { clientAddress, onSilence, trace }).catch(
      (error: unknown): Outcome => ({ type: 'failed', reason: String(error) }),
    );
    flight.count -= 1;
    if (flight.count === 0) this.#flights.delete(name);
    if (this.#isStopped) return outcome;
    const negative = this.#negativeOf(question, outcome);
    if (negative === undefined && (outcome.type === 'found' || trace.isIncomplete === true)) {
      flight.foundCount += 1;
      this.#negatives.remove(question);
    }
    const result =
      outcome.type === 'found' ? this.#usablePart(question, outcome.value, trace) : undefined;
    if (result !== undefined) {
      // A result that was on its way must not bring back a name that was removed meanwhile.
      if (rules.isOn && version() === before) this.#keep(question, result, startedAtMs);
    } else if (outcome.type !== 'failed' || outcome.refusedBy !== undefined) {
      flight.removalCount += 1;
      this.#removeName(question, outcome);
    }
    if (negative && isQuery && rules.isOn && version(flight.foundCount) === beforeFound) {
      this.#negatives.keep(question, { negative, places: trace.places, startedAtMs });
      this.#maintain([]);
    }
    return outcome;
  }

  /** Removes the items of a name that its lookup has found to be gone, before it ends or fails. */
  silenceListener(question: Question): SilenceListener {
    return (isSilent) => {
      this.#remove((table) =>
        table.removeFromName(question, (item) => !isSilent(datacenterOf(item))),
      );
      return this.#findResult(question) !== undefined;
    };
  }

  #negativeOf(question: Question, outcome: Outcome): Result['negative'] {
    if (outcome.type !== 'found') return outcome.type === 'failed' ? undefined : outcome.type;
    const hasAnswer = outcome.value.items.some((item) => this.#isUsable(item, question));
    return hasAnswer ? undefined : 'missing';
  }

  /** A prepared query has chosen its instances itself. */
  #isUsable(item: Item, { kind }: Question): boolean {
    return kind !== 'service' || this.#options.rules.isUsable(item as DnsInstance);
  }

  #usablePart(question: Question, result: Result, trace: LookupTrace): Result | undefined {
    const { kind } = question;
    const { rng, datacenter: own } = this.#options;
    const items = result.items.filter(
      (item) =>
        this.#isUsable(item, question) &&
        !this.#isForbidden(item, result) &&
        !this.#rights.isRevoked(item, { question, result }),
    );
    if (items.length === 0) return undefined;
    const isLong = kind === 'service' && items.length > UNSHUFFLED_COUNT_MAX;
    const { service, usesCallerToken } = result;
    const isDirect =
      (kind !== 'service' || trace.isDirect === true) &&
      result.items.every((item) => datacenterOf(item) === own);
    return {
      service,
      usesCallerToken,
      isDirect: isDirect || undefined,
      items: isLong ? [...byRank(rng, items as DnsInstance[])] : items,
    };
  }

  #keep(question: Question, result: Result, confirmedAtMs: number): void {
    const { table } = this.#store;
    const { binding } = this.#options.rules;
    const former = table.get(question);
    if (former !== undefined && former.confirmedAtMs > confirmedAtMs) return;
    const { firstUsedAtMs = confirmedAtMs, usedAtMs = confirmedAtMs } = former ?? {};
    const known = { question, result, binding, confirmedAtMs, firstUsedAtMs, usedAtMs };
    if (this.#store.keep(known)) {
      const kept = table.get(question);
      doubt(table.related(question).filter((entry) => entry !== kept));
    }
    if (!result.isDirect) this.#remove((one) => one.removeStandIns(question, () => true));
    this.#rights.cover(known);
    this.#maintain(this.#placesOf(result));
  }

  #removeName(question: Question, outcome: Outcome): void {
    const { datacenter: own } = this.#options;
    const refusedBy = outcome.type === 'failed' ? outcome.refusedBy : undefined;
    if (refusedBy !== undefined) this.#onUnknownToken(question, refusedBy);
    if (refusedBy !== undefined) this.#negatives.remove(question);
    this.#remove((table) => table.removeName(question));
    // A prepared query may have a token or rules of its own, so only a lookup can tell about it.
    if (question.tag === undefined && question.port === undefined) {
      doubt(this.#store.table.related(question), question.datacenter ?? own);
    }
  }

  #onUnknownToken({ kind }: Question, refusedBy: string): void {
    const { datacenter: own } = this.#options;
    if (kind === 'query') {
      // The unknown token may be the query's own, so the lookup of another name decides.
      const isWitness = ({ question: { kind: other, datacenter = own } }: Entry): boolean =>
        (other === 'service' || other === 'node') && datacenter === refusedBy;
      doubt(this.#store.table.entries().filter(isWitness).slice(0, 1));
    } else if (refusedBy === own) this.clear();
    else {
      this.#removeAll((item) => datacenterOf(item) === refusedBy);
      this.#negatives.removeAll(({ question }) => question.datacenter === refusedBy);
    }
  }

  /** The datacenters that known names are looked up in. */
  #homes(): readonly string[] {
    const entries = [...this.#store.table.entries(), ...this.#negatives.entries()];
    return entries.flatMap(({ question }) => homeOf(question, this.#options.datacenter) ?? []);
  }

  #removeAll(isGone: (item: Item, entry: Entry) => boolean): void {
    this.#remove((table) => table.removeEverywhere(isGone));
  }

  #remove(removal: (table: ResultTable) => boolean): void {
    if (!this.#isStopped) this.#store.remove(removal);
  }

  #isForbidden(item: Item, { service = '' }: Result): boolean {
    return this.#watch.isForbidden({ service, datacenter: datacenterOf(item) });
  }

  #placesOf({ items, service = '' }: Result): readonly ServicePlace[] {
    const datacenters = new Set(items.map(datacenterOf));
    datacenters.delete(this.#options.datacenter);
    return Array.from(datacenters, (datacenter) => ({ service, datacenter }));
  }

  async #learnExpiry(token: string): Promise<void> {
    const { rules, requester, datacenter } = this.#options;
    const { binding } = rules;
    if (!rules.hasAccessControl || token !== rules.token) return;
    if (this.#store.expiry?.binding === binding) return;
    const wallMs = await readExpiry(requester, { token, datacenter });
    if (wallMs !== undefined && !this.#isStopped) this.#store.expiry = { binding, wallMs };
  }

  #maintain(places: readonly ServicePlace[]): void {
    const { clock } = this.#options;
    if (this.#isStopped) return;
    this.#watch.cover(places);
    this.#cancelTick ??= clock.schedule(clock.nowMs() + TICK_MS, () => this.#tick());
  }

  #tick(): void {
    const { clock, backend, rules } = this.#options;
    const nowMs = clock.nowMs();
    if (!rules.isOn) this.clear();
    const entries = this.#store.table.entries();
    const isUnused = ({ usedAtMs }: Entry): boolean => nowMs - usedAtMs > rules.idleMsMax;
    if (entries.some(isUnused)) this.#removeAll((_, entry) => isUnused(entry));
    this.#negatives.removeAll(isUnused);
    const due = entries
      .filter((one) => nowMs - one.checkedAtMs > Math.max(REFRESH_MS, (nowMs - one.usedAtMs) / 4))
      .filter((one) => !isUnused(one) && !this.#flights.has(nameOf(one.question)))
      .sort((left, right) => left.checkedAtMs - right.checkedAtMs || 0);
    for (const entry of due.slice(0, REFRESH_COUNT_MAX)) {
      entry.checkedAtMs = nowMs;
      const onSilence = this.silenceListener(entry.question);
      void this.lookUp(entry.question, backend, { onSilence });
    }
    this.#store.saveIfDue();
    // Only the watch can tell that a place is allowed again.
    const isWatchNeeded =
      entries.length + this.#negatives.size > 0 || (rules.isOn && this.#watch.hasForbidden);
    if (!isWatchNeeded) this.#watch.stop();
    const isIdle = !isWatchNeeded && this.#options.file?.hasFailed !== true;
    this.#cancelTick = isIdle ? undefined : clock.schedule(nowMs + TICK_MS, () => this.#tick());
  }
}

/** Has entries looked up again soon; with a datacenter, only those that lead there. */
function doubt(entries: readonly Entry[], datacenter?: string): void {
  for (const entry of entries) {
    const isMeant = (item: Item): boolean => datacenterOf(item) === datacenter;
    if (datacenter === undefined || entry.result.items.some(isMeant)) entry.checkedAtMs = -Infinity;
  }
}
