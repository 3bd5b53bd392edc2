import { AsyncResource } from 'node:async_hooks';
import { type CancelSignal, option, type Pace } from '@konsul/runtime/internal';
import { hostPace } from '../../node/turns.js';
import { checkArgument, checked } from '../../options.js';
import type { MemberAccess } from '../access/member-access.js';
import { checkedKey, WATCH_RULES } from '../api/limits.js';
import type { StoreMap } from '../api/store.js';
import { repeatedDecoder } from '../api/value-copies.js';
import { living } from '../core/rows.js';
import type { MapSpace } from './attempt.js';

/** Listeners that fall further behind get a gap. */
const PENDING_COUNT_MAX = 100_000;

interface Watch {
  readonly map: MapSpace;
  /** The start of the watched keys in the tree. */
  readonly prefix: string;
  readonly listener: (key: string, value: unknown) => unknown;
  readonly onGap: (() => unknown) | undefined;
}

/** Calls the listeners of changed keys, outside of the change and in turns of the event loop. */
export class Watches {
  readonly #access: MemberAccess;
  readonly #closed: CancelSignal;
  readonly #checkLoaded: () => void;
  /** By the length of the prefix and then by the prefix, so a change costs little with many watches. */
  readonly #watches = new Map<number, Map<string, Set<Watch>>>();
  readonly #pending = new Set<string>();
  #hasGap = false;
  #isRunning = false;

  /** @param checkLoaded - throws while the replica cannot tell whether a key exists. */
  constructor(access: MemberAccess, closed: CancelSignal, checkLoaded: () => void) {
    this.#checkLoaded = checkLoaded;
    this.#access = access;
    this.#closed = closed;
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
    if (this.#watches.size === 0) return;
    for (const key of keys ?? []) if (this.#isWatched(key)) this.#pending.add(key);
    if (keys === undefined || this.#pending.size > PENDING_COUNT_MAX) {
      this.#hasGap = true;
      this.#pending.clear();
    }
    if (this.#isRunning || (this.#pending.size === 0 && !this.#hasGap)) return;
    this.#isRunning = true;
    this.#access.host.clock.defer(() => void this.#run());
  }

  #isWatched(key: string): boolean {
    for (const [length, byPrefix] of this.#watches)
      if (byPrefix.has(key.slice(0, length))) return true;
    return false;
  }

  async #run(): Promise<void> {
    const pace = hostPace(this.#access.host.clock);
    while ((this.#hasGap || this.#pending.size > 0) && !this.#closed.aborted) {
      if (this.#hasGap) await this.#reportGap(pace);
      for (const key of this.#pending) {
        this.#pending.delete(key);
        await this.#report(key, pace);
        if (this.#hasGap || this.#closed.aborted) break;
      }
    }
    this.#isRunning = false;
  }

  async #report(key: string, pace: Pace): Promise<void> {
    const decode = repeatedDecoder();
    // A listener may add or end watches.
    for (const [length, byPrefix] of [...this.#watches]) {
      const watches = byPrefix.get(key.slice(0, length));
      for (const watch of [...(watches ?? [])]) {
        if (watches?.has(watch) !== true || this.#closed.aborted) continue;
        const { map, listener } = watch;
        void this.#call(() =>
          listener(key.slice(map.space.length), this.#output(watch, key, decode)),
        );
        if (pace.isDue()) await pace.next();
      }
    }
  }

  /** The newest value. One that does not fit the schema is a change that the listener misses. */
  #output({ map, onGap }: Watch, key: string, decode: (text: string) => unknown): unknown {
    const { rows, timeMs } = this.#access.local.state;
    try {
      return map.values.output(living(rows.get(key), timeMs)?.value, decode);
    } catch (error) {
      if (onGap !== undefined) void this.#call(onGap);
      throw error;
    }
  }

  async #reportGap(pace: Pace): Promise<void> {
    this.#hasGap = false;
    const all = [...this.#watches.values()].flatMap((byPrefix) => [...byPrefix.values()]);
    for (const watches of all)
      for (const watch of [...watches]) {
        if (!watches.has(watch) || this.#closed.aborted) continue;
        if (watch.onGap !== undefined) void this.#call(watch.onGap);
        else this.#access.log.warn('gap', 'a watch without onGap has missed changes');
        if (pace.isDue()) await pace.next();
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
