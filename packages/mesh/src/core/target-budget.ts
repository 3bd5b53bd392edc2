import type { Warn } from './envoy-bounds.js';
import { nameOf, type TargetRequest } from './plan-target.js';

/** Each target is a cluster in the caller's Envoy, and a list that its agent watches. */
const TARGET_COUNT_MAX = 1000;
/** Routes, splits and failover multiply, so a few small entries can make millions of uses. */
const USE_COUNT_MAX = 20_000;
const BOUNDS = `more than ${TARGET_COUNT_MAX} targets, or use them more than ${USE_COUNT_MAX} times`;

interface Share {
  readonly name: string;
  readonly targets: readonly TargetRequest[];
}

/** Bounds the targets of one upstream, so that its entries cannot exhaust its callers. */
export class TargetBudget {
  readonly #names = new Set<string>();
  readonly #warn: Warn;
  #useCount = 0;
  #isSpent = false;

  constructor(warn: Warn) {
    this.#warn = warn;
  }

  /** Whether something has been left out. Nothing more is taken then. */
  get isSpent(): boolean {
    return this.#isSpent;
  }

  /** The first shares and targets that are within the bounds. Later splits are not resolved. */
  take<Split, One extends Share>(splits: readonly Split[], shareOf: (split: Split) => One): One[] {
    const shares: One[] = [];
    for (const split of splits) {
      if (this.#isSpent) break;
      const share = shareOf(split);
      const targets = share.targets.filter(({ target }) =>
        this.#use(nameOf(target.service, target.subset, target.datacenter)),
      );
      // A share without targets is a cluster, too.
      if (targets.length > 0 || this.#use(share.name)) shares.push({ ...share, targets });
    }
    return shares;
  }

  #use(name: string): boolean {
    if (this.#isSpent) return false;
    this.#useCount += 1;
    this.#isSpent = this.#names.add(name).size > TARGET_COUNT_MAX || this.#useCount > USE_COUNT_MAX;
    if (this.#isSpent) this.#warn(`lead to ${BOUNDS}; the last ones are left out`);
    return !this.#isSpent;
  }
}
