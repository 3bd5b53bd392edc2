import { type Clock, within } from '@konsul/runtime/internal';
import { summaryPlaces } from '../../../features/data/summary/endpoints.js';
import type { ServicePlace } from '../../../features/operations/regions/forbidden-places.js';
import type { Requester } from '../../../request/requester.js';
import { GLOBAL_NAME } from '../backend.js';
import { found, isOutage, outcomeOf } from '../outcome.js';
import { datacenterOf, homeOf, type Question, type Result } from './question.js';
import { type Entry, ResultTable } from './result-table.js';
import type { KeepingRules } from './rules.js';

export interface NegativeAnswersOptions {
  readonly rules: KeepingRules;
  readonly requester: Requester;
  readonly clock: Clock;
  readonly datacenter: string;
}

/** A lookup that has found nothing. */
export interface NegativeLookup {
  readonly negative: Result['negative'];
  readonly places: readonly ServicePlace[];
  readonly startedAtMs: number;
}

/**
 * The names whose last answer had no records. Anybody can make up such names, so they have a table of
 * their own, and are neither saved nor looked up again. An answer holds for all address families.
 */
export class NegativeAnswers {
  readonly #options: NegativeAnswersOptions;
  readonly #table: ResultTable;

  constructor(options: NegativeAnswersOptions) {
    this.#options = options;
    this.#table = new ResultTable(options.datacenter);
  }

  get size(): number {
    return this.#table.size;
  }

  entries(): readonly Entry[] {
    return this.#table.entries();
  }

  keep(asked: Question, { negative, places, startedAtMs }: NegativeLookup): void {
    const { rules, datacenter: own } = this.#options;
    const question = withoutFamily(asked);
    const { firstUsedAtMs = startedAtMs, usedAtMs = startedAtMs } = this.#table.get(question) ?? {};
    const home = { service: question.name, datacenter: homeOf(question, own) ?? own };
    const result = { negative, items: places.length > 0 ? [...places] : [home] };
    const times = { confirmedAtMs: startedAtMs, firstUsedAtMs, usedAtMs };
    this.#table.keep({ question, result, binding: rules.binding, ...times });
  }

  use(question: Question, nowMs: number): void {
    const entry = this.#table.get(withoutFamily(question));
    if (entry !== undefined) this.#table.use(entry, nowMs);
  }

  /** The entry of a name, unless a later result of another name shows that it is outdated. */
  find(question: Question, results: Pick<ResultTable, 'related'>): readonly Entry[] {
    const entry = this.#table.get(withoutFamily(question));
    return entry === undefined || isContradicted(entry, results) ? [] : [entry];
  }

  remove(question: Question): void {
    if (this.size > 0) this.#table.removeFrom(withoutFamily(question), () => true);
  }

  removeAll(isGone: (entry: Entry) => boolean): void {
    for (const entry of this.entries()) if (isGone(entry)) this.remove(entry.question);
  }

  /**
   * Asks the own servers whether another datacenter that the name covers had its service, and removes
   * the entry if so. If they are silent until `untilMs`, the entry is all that is known.
   *
   * @param more - the places of the present lookup, which a new failover may have added.
   */
  async mayRepeat(entry: Entry, more: readonly ServicePlace[], untilMs: number): Promise<boolean> {
    const { clock, datacenter: own } = this.#options;
    const { kind } = entry.question;
    if (kind !== 'service' && kind !== 'query') return true;
    const places = [...placesOf(entry), ...more].filter(({ datacenter }) => datacenter !== own);
    const services = new Set(places.map(({ service }) => service));
    const checks = Array.from(services, (service) => this.#wasAbsent(entry, service, places));
    const verdicts = await within(clock, untilMs - clock.nowMs(), Promise.all(checks));
    return verdicts?.includes(false) !== true;
  }

  async #wasAbsent(
    { question }: Entry,
    service: string,
    places: readonly ServicePlace[],
  ): Promise<boolean> {
    const { requester, rules, datacenter: own } = this.#options;
    const ask = requester.serve(summaryPlaces, { service }, { token: rules.token });
    const outcome = await outcomeOf(() => ask.then(found), own);
    if (outcome.type !== 'found') return outcome.type !== 'failed' || isOutage(outcome);
    const covered = places.filter((one) => one.service === service).map((one) => one.datacenter);
    const had = outcome.value.some(
      ({ datacenter, linkType }) =>
        covered.includes(datacenter) || (linkType === 'lost' && covered.includes(GLOBAL_NAME)),
    );
    if (had) this.remove(question);
    return !had;
  }
}

function withoutFamily({ kind, name, datacenter, tag, port, isConnect }: Question): Question {
  return { kind, name, datacenter, tag, port, isConnect };
}

/** The cast is safe: {@link NegativeAnswers.keep} stores no other items. */
function placesOf({ result }: Entry): readonly ServicePlace[] {
  return result.items as readonly ServicePlace[];
}

function isContradicted(entry: Entry, results: Pick<ResultTable, 'related'>): boolean {
  const { kind, tag, port, isConnect } = entry.question;
  if (entry.result.negative === 'branch') return false;
  // A prepared query may have rejected the instances that were known when it ran.
  const isLater = ({ question: other, firstUsedAtMs, confirmedAtMs }: Entry): boolean =>
    (kind === 'query' ? firstUsedAtMs : confirmedAtMs) > entry.confirmedAtMs &&
    other.isConnect === isConnect &&
    (tag === undefined || tag === other.tag) &&
    (port === undefined || port === other.port);
  return placesOf(entry).some(({ service, datacenter }) =>
    results
      .related({ kind: kind === 'query' ? 'service' : kind, name: service.toLowerCase() })
      .filter(isLater)
      .some(({ result }) =>
        result.items.some((item) => [GLOBAL_NAME, datacenterOf(item)].includes(datacenter)),
      ),
  );
}
