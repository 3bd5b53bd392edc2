import { AsyncResource } from 'node:async_hooks';
import { type CancelSignal, option, type Pace } from '@konsul/runtime/internal';
import { hostPace } from '../../node/turns.js';
import { sleep } from '../../node/waiting.js';
import { checkArgument, checked } from '../../options.js';
import type { MemberAccess } from '../access/member-access.js';
import { checkedKey, WATCH_RULES } from '../api/limits.js';
import type { StoreMap } from '../api/store.js';
import { repeatedDecoder } from '../api/value-copies.js';
import { EMPTY_STATE, living, type Rows, type StoreState } from '../core/rows.js';
import type { MapSpace } from './attempt.js';

/** Listeners that fall further behind get a gap. */
const PENDING_COUNT_MAX = 100_000;
const REFILL_RETRY_MS = 1_000;

/** The changes that watches without `onGap` have missed: the `keys`, and all since `before`. */
interface Gap {
  readonly before: StoreState;
  readonly keys: ReadonlySet<string>;
}

interface Watch {
  readonly map: MapSpace;
  /** The start of the watched keys in the tree. */
  readonly prefix: string;
  readonly listener: (key: string, value: unknown) => unknown;
  readonly onGap: (() => unknown) | undefined;
  /** Set until a comparison begins. Meanwhile the listener gets no value that is newer than the gap. */
  gap?: Gap | undefined;
}

/** Calls the listeners of changed keys, outside of the change and in turns of the event loop. */
export class Watches {
  readonly #access: MemberAccess;
  readonly #closed: CancelSignal;
  readonly #checkLoaded: () => void;
  /** By the length of the prefix and then by the prefix, so a change costs little with many watches. */
  readonly #watches = new Map<number, Map<string, Set<Watch>>>();
  #pending = new Set<string>();
  /** The replica's state after its last change. */
  #state: StoreState;
  /** The watches with `onGap` have missed changes. */
  #hasGap = false;
  /** Some of the other watches may have a `gap`. */
  #mustCompare = false;
  /** The replica has dropped its data, and has not caught up since. */
  #isRefilling = false;
  #isRunning = false;

  /** @param checkLoaded - throws while the replica cannot tell whether a key exists. */
  constructor(access: MemberAccess, closed: CancelSignal, checkLoaded: () => void) {
    this.#checkLoaded = checkLoaded;
    this.#access = access;
    this.#closed = closed;
    this.#state = access.local.state;
    access.local.onChange((keys) => this.#note(keys));
  }

  /** The calls of a map that read this member's replica as it is. */
  localCalls(map: MapSpace): Pick<StoreMap, 'peek' | 'watch'> {
    const { local } = this.#access;
    const { space, values } = map;
    return {
      peek: (key) => {
        const row = local.state.rows.get(space + checkedKey(key));
        if (row === undefined) this.#checkLoaded();
        return values.output(living(row, local.peekTimeMs())?.value);
      },
      watch: (listener, options) => {
        checkArgument('listener', listener, option.callback);
        const { prefix = '', onGap } = checked(options, WATCH_RULES);
        // A change may be applied in the context of any request.
        return this.#add({
          map,
          prefix: space + prefix,
          listener: AsyncResource.bind(listener),
          onGap: onGap && AsyncResource.bind(onGap),
        });
      },
    };
  }

  #add(watch: Watch): () => void {
    const { prefix } = watch;
    const byPrefix = this.#watches.get(prefix.length) ?? new Map<string, Set<Watch>>();
    const watches = byPrefix.get(prefix) ?? new Set();
    const release = this.#access.local.holdNotices();
    this.#watches.set(prefix.length, byPrefix.set(prefix, watches.add(watch)));
    return () => {
      if (!watches.delete(watch)) return;
      release();
      if (watches.size === 0) byPrefix.delete(prefix);
      if (byPrefix.size === 0) this.#watches.delete(prefix.length);
    };
  }

  #note(keys: readonly string[] | undefined): void {
    const before = this.#state;
    this.#state = this.#access.local.state;
    if (this.#watches.size === 0) return;
    for (const key of keys ?? []) if (this.#isWatched(key)) this.#pending.add(key);
    if (keys === undefined) this.#openGap(before);
    else if (this.#pending.size > PENDING_COUNT_MAX) this.#openGap(this.#state);
    this.#wake();
  }

  /** @param before - a state up to which all changes are reported or pending. */
  #openGap(before: StoreState): void {
    const gap = { before, keys: this.#pending };
    this.#pending = new Set();
    this.#hasGap = true;
    for (const watch of this.#all()) {
      if (watch.onGap !== undefined) continue;
      watch.gap ??= gap;
      this.#mustCompare = true;
    }
    if (this.#mustCompare && this.#state === EMPTY_STATE && !this.#isRefilling)
      void this.#awaitRefill();
  }

  /** Puts off the comparison, which would report each key that the replica still lacks as deleted. */
  async #awaitRefill(): Promise<void> {
    const { local, host } = this.#access;
    this.#isRefilling = true;
    // The caller runs inside the change.
    await new Promise<void>((resolve) => host.clock.defer(resolve));
    while (!local.hasCaughtUp && !this.#closed.aborted)
      await local.refresh().catch(() => sleep(host.clock, REFILL_RETRY_MS, this.#closed));
    this.#isRefilling = false;
    this.#wake();
  }

  get #canCompare(): boolean {
    return this.#mustCompare && !this.#isRefilling;
  }

  get #hasWork(): boolean {
    return (this.#pending.size > 0 || this.#hasGap || this.#canCompare) && !this.#closed.aborted;
  }

  #wake(): void {
    if (this.#isRunning || !this.#hasWork) return;
    this.#isRunning = true;
    this.#access.host.clock.defer(() => void this.#run());
  }

  #all(): Watch[] {
    return [...this.#watches.values()].flatMap((byPrefix) =>
      [...byPrefix.values()].flatMap((watches) => [...watches]),
    );
  }

  /** False once the watch has been ended. */
  #isActive(watch: Watch): boolean {
    const watches = this.#watches.get(watch.prefix.length)?.get(watch.prefix);
    return watches?.has(watch) === true && !this.#closed.aborted;
  }

  #isWatched(key: string): boolean {
    for (const [length, byPrefix] of this.#watches)
      if (byPrefix.has(key.slice(0, length))) return true;
    return false;
  }

  async #run(): Promise<void> {
    const pace = hostPace(this.#access.host.clock);
    while (this.#hasWork) {
      if (this.#hasGap) await this.#reportGap(pace);
      if (this.#canCompare) await this.#compare(pace);
      for (const key of this.#pending) {
        this.#pending.delete(key);
        const watches = this.#watchesOf(key).filter(({ gap }) => gap === undefined);
        await this.#report(key, watches, pace);
        if (this.#hasGap || this.#canCompare || this.#closed.aborted) break;
      }
    }
    this.#isRunning = false;
  }

  #watchesOf(key: string): Watch[] {
    const found: Watch[] = [];
    for (const [length, byPrefix] of this.#watches)
      for (const watch of byPrefix.get(key.slice(0, length)) ?? []) found.push(watch);
    return found;
  }

  async #report(key: string, watches: readonly Watch[], pace: Pace): Promise<void> {
    const decode = repeatedDecoder();
    for (const watch of watches) {
      // A listener may end watches.
      if (!this.#isActive(watch)) continue;
      const { map, listener } = watch;
      void this.#call(() =>
        listener(key.slice(map.space.length), this.#output(watch, key, decode)),
      );
      if (pace.isDue()) await pace.next();
    }
  }

  /** The newest value. One that does not fit the schema is a change that the listener misses. */
  #output({ map, onGap, gap }: Watch, key: string, decode: (text: string) => unknown): unknown {
    const { rows, timeMs } = gap?.before ?? this.#state;
    try {
      return map.values.output(living(rows.get(key), timeMs)?.value, decode);
    } catch (error) {
      if (onGap !== undefined) void this.#call(onGap);
      throw error;
    }
  }

  async #reportGap(pace: Pace): Promise<void> {
    this.#hasGap = false;
    for (const watch of this.#all()) {
      if (watch.onGap === undefined || !this.#isActive(watch)) continue;
      void this.#call(watch.onGap);
      if (pace.isDue()) await pace.next();
    }
  }

  /** Reports the keys that the watches without `onGap` have missed. Later changes are pending as usual. */
  async #compare(pace: Pace): Promise<void> {
    this.#mustCompare = false;
    const after = this.#state;
    const byGap = Map.groupBy(this.#all(), ({ gap }) => gap);
    for (const watch of this.#all()) watch.gap = undefined;
    for (const [gap, watches] of byGap)
      if (gap !== undefined) await this.#reportMissed(gap, after, watches, pace);
  }

  async #reportMissed(gap: Gap, after: StoreState, watches: Watch[], pace: Pace): Promise<void> {
    const behind = new Set(watches);
    for (const key of gap.keys) {
      const told = this.#watchesOf(key).filter((watch) => behind.has(watch));
      await this.#report(key, told, pace);
      if (pace.isDue()) await pace.next();
    }
    for (const [prefix, told] of Map.groupBy(watches, (watch) => watch.prefix)) {
      for (const key of differingKeys(gap.before.rows, after.rows, prefix)) {
        if (this.#closed.aborted) return;
        if (key !== undefined && !gap.keys.has(key)) await this.#report(key, told, pace);
        else if (pace.isDue()) await pace.next();
      }
    }
  }

  async #call(listener: () => unknown): Promise<void> {
    try {
      await listener();
    } catch (error) {
      this.#access.log.warn('watch', 'a listener of watch has failed', { error });
    }
  }
}

/** Yields each key whose value differs, and undefined for any other, so that the caller can pause. */
function* differingKeys(before: Rows, after: Rows, prefix: string): Generator<string | undefined> {
  for (const { key, value: row } of before.scan(prefix))
    yield after.get(key)?.value === row.value ? undefined : key;
  for (const { key } of after.scan(prefix)) yield before.get(key) === undefined ? key : undefined;
}
