/** A number with its noun: `1 server`, `2 servers`. */
export function countOf(count: number, noun: string, plural = `${noun}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? noun : plural}`;
}

const UNITS = [
  [86_400_000, 'day'],
  [3_600_000, 'hour'],
  [60_000, 'minute'],
] as const;

/** A length of time in the largest unit that fits into it twice: `3 days`, `90 seconds`. */
export function spanOf(ms: number): string {
  const [unitMs, noun] = UNITS.find(([size]) => ms >= 2 * size) ?? [1000, 'second'];
  return countOf(Math.max(0, Math.round(ms / unitMs)), noun);
}

/** A short time, such as a round trip: `0.4 ms`, `83 ms`, `2.5 s`. */
export function shortTimeOf(ms: number): string {
  if (ms >= 120_000) return spanOf(ms);
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return ms < 10 ? `${ms.toFixed(1)} ms` : `${Math.round(ms)} ms`;
}

/** The time of day in the reader's time zone, with the date unless it is today. */
export function momentOf(time: string | number): string {
  const moment = new Date(time);
  const isToday = moment.toDateString() === new Date().toDateString();
  const style = { timeStyle: 'medium', hourCycle: 'h23' } as const;
  return moment.toLocaleString(undefined, isToday ? style : { ...style, dateStyle: 'medium' });
}

/** The size of a value: `12 B`, `3.4 KiB`. */
export function sizeOf(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  return bytes < 2 ** 20
    ? `${(bytes / 1024).toFixed(1)} KiB`
    : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

/**
 * Filters the items: an item matches if its text contains every word of the search, ignoring case.
 */
export function matching<Item>(
  items: readonly Item[],
  sought: string,
  textOf: (item: Item) => string,
): Item[] {
  const words = sought.toLowerCase().split(/\s+/);
  return items.filter((item) => {
    const text = textOf(item).toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

/** The names in a typed list, with commas or spaces between them. */
export function namesIn(text: string): string[] {
  return text.split(/[\s,]+/).filter((name) => name !== '');
}

const DURATION_PART =
  /(\d+(?:\.\d+)?) *(d(?:ays?)?|h(?:ours?)?|m(?:in(?:ute)?s?)?|s(?:ec(?:ond)?s?)?)(?![a-z]) */g;

/**
 * A typed length of time as a duration of the API: `1 hour 30 min` becomes `1h30m`.
 *
 * @throws Error with a message for the user if the text is no length of time.
 */
export function durationIn(typed: string): string {
  const text = typed.trim().toLowerCase();
  if (text === '' || text.replace(DURATION_PART, '') !== '') {
    throw new Error(`"${typed.trim()}" is not a duration. Write for example 90s, 5m or 1h30m.`);
  }
  return text.replace(DURATION_PART, (_, count: string, [unit]: string) =>
    unit === 'd' ? `${Number(count) * 24}h` : `${count}${unit}`,
  );
}
