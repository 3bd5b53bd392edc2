import type { Call } from './message-names.js';

/** One request. Requests are equal if their caller, name and fingerprint are. */
export interface SentCall {
  readonly caller: string;
  readonly callee: string;
  /** The method, without the call's number. */
  readonly name: string;
  /** A checksum of the arguments. */
  readonly fingerprint: number;
  readonly atMs: number;
}

/** A call that was repeated or never answered. */
export interface NotableCall {
  /** Its first request. */
  readonly first: SentCall;
  /** One line for a reader. */
  readonly text: string;
}

/** Equal requests, up to the first one that has succeeded. */
interface Series {
  readonly first: SentCall;
  lastAtMs: number;
  sentCount: number;
  unansweredCount: number;
  /** The requests that got an error, or that their caller gave up. */
  failedCount: number;
}

const SERIES_COUNT_MAX = 10_000;
const SHOWN_COUNT_MAX = 8;

/** Remembers the calls that went wrong, also when the trace has dropped their lines. */
export class CallLog {
  readonly #series = new Set<Series>();
  /** The series that a further equal request continues. */
  readonly #open = new Map<string, Series>();

  /** @returns a function to call once, when the first answer arrives. */
  add(sent: SentCall): Call['onAnswer'] {
    const key = keyOf(sent);
    const series = this.#open.get(key) ?? this.#begin(sent);
    series.lastAtMs = sent.atMs;
    series.sentCount += 1;
    series.unansweredCount += 1;
    return (hasFailed) => {
      series.unansweredCount -= 1;
      if (hasFailed) series.failedCount += 1;
      else if (this.#open.get(key) === series) this.#open.delete(key);
      if (series.unansweredCount + series.failedCount === 0) this.#series.delete(series);
    };
  }

  /** Repeated calls come first. Those of one caller and method share a line, which tells the earliest. */
  notable(): { readonly shown: readonly NotableCall[]; readonly moreCount: number } {
    const repeated = this.#series.values().filter(isRepeated);
    const unanswered = this.#series
      .values()
      .filter((series) => !isRepeated(series) && series.unansweredCount > 0);
    const groups = [repeated, unanswered].flatMap((all) => [
      ...Map.groupBy(all, ({ first }) => `${first.caller} ${first.name}`).values(),
    ]);
    const shown = groups.slice(0, SHOWN_COUNT_MAX).map((group) => {
      const series = group[0] as Series;
      return { first: series.first, text: describe(series, group.length - 1) };
    });
    return { shown, moreCount: groups.length - shown.length };
  }

  #begin(first: SentCall): Series {
    const series = { first, lastAtMs: 0, sentCount: 0, unansweredCount: 0, failedCount: 0 };
    this.#series.add(series);
    this.#open.set(keyOf(first), series);
    if (this.#series.size > SERIES_COUNT_MAX) {
      const [oldest = series] = this.#series;
      this.#series.delete(oldest);
      if (this.#open.get(keyOf(oldest.first)) === oldest) this.#open.delete(keyOf(oldest.first));
    }
    return series;
  }
}

function keyOf({ caller, name, fingerprint }: SentCall): string {
  return `${caller} ${fingerprint} ${name}`;
}

/** Equal requests at one instant go to several peers, and repeat nothing. */
function isRepeated({ first, lastAtMs }: Series): boolean {
  return lastAtMs > first.atMs;
}

function describe(series: Series, otherCount: number): string {
  const { first, sentCount, unansweredCount, failedCount } = series;
  const facts = [
    `sent ${sentCount} times`,
    ...(unansweredCount > 0 ? [`${unansweredCount} without an answer`] : []),
    ...(failedCount > 0 ? [`${failedCount} failed`] : []),
  ];
  const fate = sentCount === 1 ? 'no answer' : facts.join(', ');
  const others = otherCount > 0 ? ` (and ${otherCount} more of this method)` : '';
  return `${first.atMs.toFixed(3)} ${first.caller} > ${first.callee} ${first.name}: ${fate}${others}`;
}
