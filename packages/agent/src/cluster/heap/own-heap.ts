import type { Cancel } from '@konsul/runtime';
import type { HostHeap } from '../../host.js';
import type { AgentContext } from '../agent-context.js';
import { scheduleOnBeat } from '../beat.js';
import type { ReplicatedState } from '../replicated-state.js';
import {
  bytesAfter,
  type HeapFigures,
  type HeapReading,
  heapText,
  isAbove,
  isCollectionDue,
  isLowestOutdated,
  lastFullMs,
  roomBytes,
  spareBytes,
  WARNING_SHARE,
  withReading,
} from './heap-rule.js';

const LOOK_INTERVAL_MS = 1000;
/** A collection that has not ended after this time is no longer waited for. */
const COLLECTION_MS_MAX = 30_000;

/** A cache that frees its memory when the data needs it, and so never counts towards a full heap. */
export interface YieldingCache {
  /** An estimate of its memory. */
  readonly bytes: number;
  /** Called about once a second, with the room that the rest of the heap leaves. */
  fitInto(spareBytes: number): void;
}

export interface OwnHeapOptions {
  readonly heap: HostHeap;
  readonly context: Pick<AgentContext, 'clock' | 'metrics' | 'conditions'>;
  readonly replicated: Pick<ReplicatedState, 'appliedCost' | 'restoredShare' | 'holder'>;
}

/** Follows the heap of this server, starts collections when it fills, and raises its conditions. */
export class OwnHeap {
  readonly #options: OwnHeapOptions;
  #liveBytes = 0;
  #expectedBytes = 0;
  #readings: readonly HeapReading[] = [];
  #isFilling = false;
  /** Undefined unless the heap is full. */
  #lastFullMs: number | undefined;
  /** The part of `appliedCost` that `#expectedBytes` includes. */
  #countedCost = 0;
  /** The other states that may still be counted: those that snapshots have replaced, and those of plans. */
  #otherCount = 0;
  #last = { endedAtMs: Number.NEGATIVE_INFINITY, durationMs: 0 };
  #collection: Promise<number> | undefined;
  #endCollection: ((liveBytes: number) => void) | undefined;
  #subscriptions: readonly Cancel[] = [];
  #cancelLook: Cancel | undefined;
  #cache: YieldingCache | undefined;

  constructor(options: OwnHeapOptions) {
    this.#options = options;
  }

  start(cache?: YieldingCache): void {
    const { heap, replicated } = this.#options;
    this.#cache = cache;
    this.#liveBytes = heap.usedBytes();
    this.#expectedBytes = this.#liveBytes;
    this.#subscriptions = [
      heap.onCollected((liveBytes) => {
        this.#note(liveBytes);
        this.#endCollection?.(liveBytes);
      }),
      replicated.holder.onChanged((touched) => {
        if (touched === undefined) void this.#afterSnapshot();
      }),
    ];
    this.#lookAgain();
  }

  stop(): void {
    for (const cancel of this.#subscriptions) cancel();
    this.#subscriptions = [];
    this.#cancelLook?.();
    this.#endCollection?.(this.#liveBytes);
  }

  /** The figures as far as they are known without asking the host, which is slow for each write. */
  get figures(): HeapFigures {
    const { heap, replicated } = this.#options;
    const expectedBytes = this.#expectedBytes + replicated.appliedCost - this.#countedCost;
    const { limitBytes } = heap;
    return { limitBytes, liveBytes: this.#liveBytes, expectedBytes, isFull: this.#isFull };
  }

  /** Lowers the figures to the heap's present size, and starts a collection if one is due. */
  look(): HeapFigures {
    const { heap, replicated, context } = this.#options;
    const usedBytes = this.#withoutCache(heap.usedBytes());
    this.#expectedBytes = Math.min(this.figures.expectedBytes, usedBytes);
    this.#countedCost = replicated.appliedCost;
    this.#liveBytes = Math.min(this.#liveBytes, usedBytes);
    const { endedAtMs, durationMs } = this.#last;
    const nowMs = context.clock.nowMs();
    const last = { agoMs: nowMs - endedAtMs, durationMs };
    const isDoubtful =
      usedBytes >= WARNING_SHARE * heap.limitBytes && isLowestOutdated(this.#readings, nowMs);
    const isDue = isCollectionDue(this.figures, last) || (isDoubtful && last.agoMs >= 3000);
    if (isDue && !this.#holdsTwoStates) void this.collect();
    return this.figures;
  }

  /** Starts a collection, or joins the running one. Resolves with the live size. */
  collect(): Promise<number> {
    if (this.#collection !== undefined) return this.#collection;
    if (this.#subscriptions.length === 0) return Promise.resolve(this.#liveBytes);
    const { heap, context } = this.#options;
    const { clock } = context;
    const startedAtMs = clock.nowMs();
    const collection = new Promise<number>((resolve) => {
      const giveUp = (): void => this.#endCollection?.(heap.usedBytes());
      const cancel = clock.schedule(startedAtMs + COLLECTION_MS_MAX, giveUp);
      this.#endCollection = (liveBytes) => {
        cancel();
        this.#collection = undefined;
        this.#endCollection = undefined;
        this.#last = { endedAtMs: clock.nowMs(), durationMs: clock.nowMs() - startedAtMs };
        resolve(liveBytes);
      };
    });
    this.#collection = collection;
    heap.startCollection();
    return collection;
  }

  /** Runs work that builds a second state and drops it. The figures never include that state. */
  async withSecondState<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#otherCount += 1;
    try {
      return await work();
    } finally {
      await this.#forgetOtherState();
    }
  }

  get #isFull(): boolean {
    return this.#lastFullMs !== undefined;
  }

  /** The second state is planned for, and must not make the leader refuse writes. */
  get #holdsTwoStates(): boolean {
    return this.#otherCount > 0 || this.#options.replicated.restoredShare !== undefined;
  }

  async #afterSnapshot(): Promise<void> {
    const { heap } = this.#options;
    this.#readings = [];
    if (heap.usedBytes() < WARNING_SHARE * heap.limitBytes) {
      this.#expectedBytes = heap.usedBytes();
      return;
    }
    this.#otherCount += 1;
    await this.#forgetOtherState();
  }

  async #forgetOtherState(): Promise<void> {
    // The first collection may have begun while the other state was in use.
    await this.collect();
    const liveBytes = await this.collect();
    this.#otherCount -= 1;
    this.#note(liveBytes);
  }

  #note(bytes: number): void {
    if (this.#holdsTwoStates || this.#subscriptions.length === 0) return;
    const { heap, context, replicated } = this.#options;
    const { appliedCost } = replicated;
    const reading = { atMs: context.clock.nowMs(), bytes: this.#withoutCache(bytes), appliedCost };
    this.#readings = withReading(heap.keepsNewGarbage === true ? this.#readings : [], reading);
    this.#liveBytes = bytesAfter(this.#readings[0] ?? reading, reading);
    this.#expectedBytes = this.#liveBytes;
    this.#countedCost = reading.appliedCost;
    this.#publish();
  }

  #withoutCache(bytes: number): number {
    return Math.max(0, bytes - (this.#cache?.bytes ?? 0));
  }

  #lookAgain(): void {
    const { clock } = this.#options.context;
    this.look();
    this.#cache?.fitInto(spareBytes(this.figures));
    this.#publish();
    this.#cancelLook = scheduleOnBeat(clock, LOOK_INTERVAL_MS, () => this.#lookAgain());
  }

  #publish(): void {
    const { metrics, conditions, clock } = this.#options.context;
    const { figures } = this;
    this.#isFilling = isAbove(WARNING_SHARE, figures, this.#isFilling);
    this.#lastFullMs = lastFullMs(figures, this.#lastFullMs, clock.nowMs());
    metrics.gauge('runtime.heap_limit_bytes', figures.limitBytes);
    metrics.gauge('runtime.heap_live_bytes', figures.liveBytes);
    metrics.gauge('runtime.heap_room_bytes', this.#isFull ? 0 : roomBytes(figures));
    const failures = [{ evidence: heapText(figures, 'data') }];
    conditions.replace('heap-full', this.#isFull ? failures : []);
    conditions.replace('heap-filling', this.#isFilling && !this.#isFull ? failures : []);
  }
}
