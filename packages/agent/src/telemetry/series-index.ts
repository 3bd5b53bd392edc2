import type { MetricLabels } from '@konsul/runtime';

/** A metric with one set of labels. */
export interface Series {
  readonly key: string;
  readonly name: string;
  readonly labels: MetricLabels;
}

interface Branch {
  series: Series | undefined;
  children: Map<string | undefined, Branch> | undefined;
}

/**
 * Finds a series by its name and labels, one string at a time. Building and hashing its key for each
 * measured value would cost more than the rest of counting.
 */
export class SeriesIndex {
  readonly #prefix: string;
  readonly #countMax: number;
  #root = emptyBranch();
  #count = 0;

  /** @param countMax - past this number of series, the index starts empty again. */
  constructor(prefix: string, countMax: number) {
    this.#prefix = prefix;
    this.#countMax = countMax;
  }

  find(name: string, labels: MetricLabels): Series {
    if (this.#count > this.#countMax) [this.#root, this.#count] = [emptyBranch(), 0];
    let branch = childOf(this.#root, name);
    for (const label in labels) branch = childOf(childOf(branch, label), labels[label]);
    if (branch.series === undefined) {
      const fullName = this.#prefix + name;
      branch.series = { key: seriesKey(fullName, labels), name: fullName, labels: { ...labels } };
      this.#count += 1;
    }
    return branch.series;
  }
}

/** The key of a metric. Without labels, as for most metrics, it is the name itself. */
export function seriesKey(name: string, labels: MetricLabels): string {
  let key = name;
  for (const label in labels) key += `;${label}=${labels[label]}`;
  return key;
}

function emptyBranch(): Branch {
  return { series: undefined, children: undefined };
}

function childOf(parent: Branch, part: string | undefined): Branch {
  const known = parent.children?.get(part);
  if (known !== undefined) return known;
  const child = emptyBranch();
  parent.children ??= new Map();
  parent.children.set(part, child);
  return child;
}
