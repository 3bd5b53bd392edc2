import { type Rng, seededRng } from '@konsul/runtime';
import { mean } from '@konsul/simulation/report/internal';
import type { ClusterChange } from '../cluster/cluster.js';

/** Statistics of the members' views over a run. */
export interface ViewLog {
  /** The number of different view sizes that occurred at any watched member. */
  readonly distinctSizeCount: number;
  /** The number of different views of a member, on average and at most. */
  readonly viewsPerMemberMean: number;
  readonly viewsPerMemberMax: number;
  /**
   * The last time at which the watched members did not all have the same view; NaN if their views
   * still differ at the end.
   */
  readonly lastUnequalAtMs: number;
  /** The sizes of the watched members' views over time. */
  readonly sizes: readonly (readonly [atMs: number, fewest: number, mean: number, most: number])[];
  /** The smallest and largest view of a watched member at the end. */
  readonly finalSizes: readonly [number, number];
}

/** One member's view. Views with the same members have the same digest. */
interface View {
  digest: number;
  size: number;
  readonly distinct: Set<number>;
}

/** Tracks the view of every member by applying the changes that the member reports. */
export class ViewWatch {
  readonly #rng: Rng = seededRng(7);
  readonly #digests: number[];
  readonly #views: View[];
  readonly #distinctSizes = new Set<number>();
  readonly #sizes: [number, number, number, number][] = [];
  readonly #isWatched: (index: number) => boolean;
  #lastUnequalAtMs = 0;
  #isEqual = true;

  /** @param isWatched returns false for members that are faulty themselves. */
  constructor(memberCount: number, isWatched: (index: number) => boolean) {
    this.#isWatched = isWatched;
    this.#digests = Array.from({ length: memberCount }, () => this.#rng.uint32());
    this.#views = this.#digests.map(() => ({ digest: 0, size: 0, distinct: new Set() }));
  }

  change({ type, observer, member, atMs }: ClusterChange): void {
    if (type === 'suspected' || type === 'recovered') return;
    const view = this.#views[observer];
    if (view === undefined) return;
    view.digest = (view.digest ^ (this.#digests[member] ?? 0)) >>> 0;
    view.size += type === 'joined' ? 1 : -1;
    if (!this.#isWatched(observer)) return;
    view.distinct.add(view.digest);
    this.#distinctSizes.add(view.size);
    // Treat every change as a moment in which the views differ. `sample` could miss a short
    // difference between two samples.
    this.#lastUnequalAtMs = Math.max(this.#lastUnequalAtMs, atMs);
  }

  /**
   * Restarts the counts and samples of views, so that the report covers only the time after this
   * call. The current views are kept.
   */
  reset(): void {
    this.#distinctSizes.clear();
    for (const { distinct, digest } of this.#views) {
      distinct.clear();
      distinct.add(digest);
    }
    this.#sizes.length = 0;
  }

  sample(atMs: number): void {
    const watched = this.#watched();
    this.#isEqual = new Set(watched.map(({ digest }) => digest)).size <= 1;
    if (!this.#isEqual) this.#lastUnequalAtMs = atMs;
    const sizes = watched.map(({ size }) => size);
    this.#sizes.push([atMs, Math.min(...sizes), mean(sizes), Math.max(...sizes)]);
  }

  log(): ViewLog {
    const watched = this.#watched();
    const counts = watched.map(({ distinct }) => distinct.size);
    const sizes = watched.map(({ size }) => size);
    return {
      distinctSizeCount: this.#distinctSizes.size,
      viewsPerMemberMean: mean(counts),
      viewsPerMemberMax: Math.max(...counts),
      lastUnequalAtMs: this.#isEqual ? this.#lastUnequalAtMs : Number.NaN,
      sizes: this.#sizes,
      finalSizes: [Math.min(...sizes), Math.max(...sizes)],
    };
  }
  #watched(): readonly View[] {
    return this.#views.filter((_, index) => this.#isWatched(index));
  }
}
