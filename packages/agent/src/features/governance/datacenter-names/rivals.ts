import type { Cluster } from './record.js';
import type { TimedReport } from './report.js';

/** A cluster is asked for this long after its last sign of life. Joins are repeated sooner. */
const WATCH_MS = 45_000;
const COUNT_MAX = 32;

/** A cluster that does not hold its name, and may be running. */
export interface Rival {
  untilMs: number;
  /** Undefined until it has been asked, or has shown itself. */
  isRunning: boolean | undefined;
  /** Set while the record does not list it, since it may be unrelated to this federation. */
  unrecorded?: Cluster | undefined;
  /** Whether it has said that it belongs to another federation. */
  isForeign?: boolean;
  /** Its last report in a question of its own. It may be unable to take a dial. */
  report?: TimedReport;
}

/** The clusters of one name that are worth asking. Nothing of this is stored. */
export class Rivals {
  readonly #all = new Map<string, Rival>();

  get(clusterId: string): Rival | undefined {
    return this.#all.get(clusterId);
  }

  get entries(): readonly (readonly [clusterId: string, rival: Rival])[] {
    return [...this.#all];
  }

  /** @returns undefined if too many clusters are watched. */
  watch(clusterId: string, isRunning: boolean | undefined, nowMs: number): Rival | undefined {
    if (this.#all.size >= COUNT_MAX && !this.#all.has(clusterId)) return undefined;
    const rival = this.#all.get(clusterId) ?? { untilMs: 0, isRunning };
    rival.untilMs = nowMs + WATCH_MS;
    rival.isRunning = rival.isRunning || isRunning;
    this.#all.set(clusterId, rival);
    return rival;
  }

  /** Forgets the holder, and the clusters without a recent sign of life. */
  prune(holderId: string | undefined, nowMs: number): void {
    for (const [id, { untilMs }] of this.#all) {
      if (id === holderId || untilMs <= nowMs) this.#all.delete(id);
    }
  }
}
