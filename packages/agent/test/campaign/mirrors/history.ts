// The true states of the shops, and the checks of each read of a copy against them.
import { BrokenPromise } from '../story-run.js';

export const PROMISES = {
  past: 'a copy is a state that its source has had',
  age: 'a copy is no older than it says',
  keeps: 'a copy never shrinks by accident',
  newest: 'a copy never goes back in time by accident',
  adopts: 'adoption changes no key unasked',
  healthy: 'no healthy source is stopped',
  readOnly: 'a copy refuses every write',
  quota: 'a copy keeps its quota',
  converges: 'every copy ends equal to its source',
} as const;

export type Keys = Readonly<Record<string, string>>;

/** One read of a shop's keys at the hub, or at a shop that mirrors the hub. */
export interface Sight {
  readonly reader: string;
  readonly shop: string;
  readonly keys: Keys;
  readonly atMs: number;
  /** The shop had these keys at this time or later, says the reader. */
  readonly claimedMs: number;
  /** Changes when the reader is restored or rebuilt. */
  readonly generation: number;
}

interface Period {
  readonly text: string;
  /** The time at which the next state was seen. */
  untilMs: number;
}

export const textOf = (keys: Keys): string => JSON.stringify(Object.entries(keys).sort());

/** Each value is written once, and a later one has a higher number. */
const serialOf = (value: string | undefined): number => Number(value?.slice(1) ?? -1);

export class History {
  readonly sights: Sight[] = [];
  readonly #periods = new Map<string, Period[]>();
  readonly #keys = new Map<string, Keys>();
  /** The time from which a reader may lose a key or a value, by reader, shop, and name or value. */
  readonly #released = new Map<string, number>();
  /** The names of all values that a shop has ever had. */
  readonly #everSeen = new Map<string, Map<string, string>>();

  keysOf(shop: string): Keys {
    return this.#keys.get(shop) ?? {};
  }

  record(shop: string, keys: Keys, nowMs: number): void {
    const periods = this.#periods.get(shop) ?? [{ text: textOf({}), untilMs: 0 }];
    (periods.at(-1) as Period).untilMs = nowMs;
    this.#periods.set(shop, [...periods, { text: textOf(keys), untilMs: Infinity }]);
    this.#keys.set(shop, keys);
    const seen = this.#everSeen.get(shop) ?? new Map<string, string>();
    for (const [name, value] of Object.entries(keys)) seen.set(value, name);
    this.#everSeen.set(shop, seen);
  }

  /** The names that a shop has ever had, except those in `kept`. */
  namesBeside(shop: string, kept: Keys): string[] {
    return [...(this.#everSeen.get(shop)?.values() ?? [])].filter((name) => !(name in kept));
  }

  /** The values that a shop has ever had, and that are newer than those in `kept`. */
  valuesAfter(shop: string, kept: Keys): string[] {
    return [...(this.#everSeen.get(shop) ?? [])]
      .filter(([value, name]) => serialOf(value) > serialOf(kept[name]))
      .map(([value]) => value);
  }

  release(readers: readonly string[], shop: string, names: readonly string[], atMs: number): void {
    for (const id of readers.flatMap((reader) => names.map((name) => `${reader} ${shop} ${name}`)))
      this.#released.set(id, this.#released.get(id) ?? atMs);
  }

  /** @throws BrokenPromise */
  check(keyCountMax: number): void {
    const last = new Map<string, Sight>();
    for (const sight of this.sights) {
      const { reader, shop, keys, atMs, claimedMs, generation } = sight;
      const where = `${shop} at ${reader}, at ${Math.round(atMs)} ms`;
      const text = textOf(keys);
      const period = this.#periods
        .get(shop)
        ?.filter((one) => one.text === text)
        .at(-1);
      if (period === undefined) throw new BrokenPromise(PROMISES.past, `${where}: ${text}`);
      if (period.untilMs < claimedMs) {
        const times = `replaced at ${Math.round(period.untilMs)} ms, claimed for ${Math.round(claimedMs)} ms`;
        throw new BrokenPromise(PROMISES.age, `${where}: ${times}`);
      }
      if (Object.keys(keys).length > keyCountMax) throw new BrokenPromise(PROMISES.quota, where);
      const before = last.get(`${reader} ${shop}`);
      last.set(`${reader} ${shop}`, sight);
      const held = Object.entries(before?.generation === generation ? before.keys : {});
      const mustKeep = (one: string) =>
        (this.#released.get(`${reader} ${shop} ${one}`) ?? Infinity) > atMs;
      const lost = held.map(([name]) => name).filter((name) => !(name in keys) && mustKeep(name));
      if (lost.length > 0) throw new BrokenPromise(PROMISES.keeps, `${where} has lost ${lost}`);
      for (const [name, value] of held) {
        if (name in keys && serialOf(keys[name]) < serialOf(value) && mustKeep(value))
          throw new BrokenPromise(
            PROMISES.newest,
            `${where}: ${name} fell from ${value} to ${keys[name]}`,
          );
      }
    }
  }
}
