import type { RolloutJson } from '../../rollouts/rollout-json.js';
import type { Call, Pair } from '../call.js';
import { type Disturbance, LOSSES, TAKEOVERS, type Timeline } from '../timeline.js';
import type { WorkloadContext } from '../workload.js';
import type { Observers } from './observers.js';
import { keyOf, NEW, type Trial } from './trial.js';

/** The time that an election may take after a fault of a server. */
const ELECTION_MS = 5000;

/** The keys of one rollout in one answer. */
export interface Sighting {
  readonly call: Call;
  readonly a: Pair | undefined;
  /** No client but the rollout writes this key, so it exists just where the new values show. */
  readonly b: Pair | undefined;
}

/** A decision of the primary to open a further wave, or to finish. */
export interface Advance {
  /** The number of waves that were open before. */
  readonly waveCount: number;
  /** When the last of them opened. */
  readonly sinceMs: number;
  readonly atMs: number;
  /** The hold time, or 0 after a wave in which no datacenter is watched. */
  readonly holdMs: number;
  readonly watched: readonly string[];
  readonly call: Call;
}

/** A rollout's record in one answer. */
export interface Entry {
  readonly call: Call;
  readonly record: RolloutJson;
}

/** The observers' answers, and the primary at the end. The last list of rollouts is from the end. */
type Seen = Pick<Observers, 'keyViews' | 'rolloutViews'> & { readonly lastPrimary: string };

/** The course of one rollout, as all observers together saw it. Times are those of the world's clock. */
export class Course {
  readonly trial: Trial;
  readonly timeline: Timeline;
  readonly sightings: readonly Sighting[];
  /** After a promotion or a restore these may come from different histories. */
  readonly entries: readonly Entry[];
  /** The record at the end; undefined if the rollout never started, or was lost. */
  readonly final: Entry | undefined;
  readonly lastPrimary: string;
  readonly context: WorkloadContext;

  constructor(context: WorkloadContext, trial: Trial, seen: Seen) {
    this.lastPrimary = seen.lastPrimary;
    this.context = context;
    this.trial = trial;
    this.timeline = context.timeline;
    const [a, b] = [keyOf(trial, 'a'), keyOf(trial, 'b')];
    this.sightings = seen.keyViews.map(({ call, items }) => ({
      call,
      a: items.find(({ key }) => key === a),
      b: items.find(({ key, value }) => key === b && value === NEW),
    }));
    this.entries = seen.rolloutViews.flatMap(({ call, items }) =>
      items
        .filter(({ Changes }) => Changes.some(({ Name }) => Name === b))
        .map((record) => ({ call, record })),
    );
    this.final = this.entries.find(({ call }) => call === seen.rolloutViews.at(-1)?.call);
  }

  /** The time of a record's field on the world's clock; Infinity for null. */
  timeOf(text: string | null | undefined): number {
    const { clock } = this.context.federation.world;
    if (text === null || text === undefined) return Number.POSITIVE_INFINITY;
    return Date.parse(text) - (clock.wallMs() - clock.nowMs());
  }

  /** The sightings of the new values in a datacenter. */
  shownIn(datacenter: string): readonly Sighting[] {
    return this.sightings.filter(
      ({ call, b }) => call.datacenter === datacenter && b !== undefined,
    );
  }

  /** The earliest time at which any primary opened a wave; Infinity if nobody saw it open. */
  openedAtMs(wave: number): number {
    return Math.min(
      ...this.entries.map(({ record }) => this.timeOf(record.Waves[wave - 1]?.OpenedAt)),
    );
  }

  /** A time before which the rollout was not done; Infinity if it never was. */
  get doneAtMs(): number {
    const times = this.entries.map(({ record: { State, Waves, EndedAt } }) => {
      // A revert replaces the time of the end.
      if (State === 'reverted') return this.timeOf(Waves.at(-1)?.OpenedAt);
      return this.timeOf(State === 'done' ? EndedAt : null);
    });
    const exact = this.entries.find(({ record }) => record.State === 'done');
    return exact && !this.mayHaveForked ? this.timeOf(exact.record.EndedAt) : Math.min(...times);
  }

  /** A time before which the rollout had not ended. */
  get endedAtMs(): number {
    const ends = this.entries.map(({ record }) => this.timeOf(record.EndedAt));
    return Math.min(this.doneAtMs, ...ends);
  }

  get advances(): readonly Advance[] {
    const all = new Map<string, Advance>();
    for (const { call, record } of this.entries) {
      const { State, Waves, EndedAt } = record;
      const ends = [
        ...Waves.slice(1).map(({ OpenedAt }) => OpenedAt),
        State === 'done' ? EndedAt : null,
      ];
      Waves.forEach(({ OpenedAt, Watched }, at) => {
        const name = `${at} ${ends[at]}`;
        if (ends[at] === null || all.has(name)) return;
        all.set(name, {
          waveCount: at + 1,
          sinceMs: this.timeOf(OpenedAt),
          atMs: this.timeOf(ends[at]),
          holdMs: Watched.length === 0 ? 0 : this.trial.holdMs,
          watched: Waves.slice(0, at + 1).flatMap((wave) => wave.Watched),
          call,
        });
      });
    }
    return [...all.values()];
  }

  /** Whether a promotion or a restore may have undone steps of the rollout that somebody had seen. */
  get mayHaveForked(): boolean {
    const untilMs = this.timeOf(this.final?.record.EndedAt);
    const steps = [...this.trial.preparation, this.trial.start];
    const { timeline } = this;
    const fromMs = this.trial.start.calledAtMs;
    const isAmidst = timeline.of([...TAKEOVERS, ...LOSSES, 'remove'], fromMs, untilMs);
    return isAmidst.length > 0 || steps.some((call) => timeline.mayBeUndone(call));
  }

  /** Whether a datacenter's agents ran without a fault or a restore, and had time to elect a leader. */
  isSound(datacenter: string, fromMs: number, untilMs: number): boolean {
    const own = [datacenter, ...this.context.federation.namesIn(datacenter)];
    return this.timeline.disturbances.every(
      (one) =>
        one.fromMs > untilMs ||
        one.untilMs + ELECTION_MS < fromMs ||
        !agentsHitBy(one).some((name) => own.includes(name)),
    );
  }

  /** Whether a datacenter was the primary at some time, or an operator tried to make it so. */
  mayBePrimary(datacenter: string): boolean {
    const moves = this.timeline.of(['switch', ...TAKEOVERS]);
    return (
      datacenter === this.context.datacenters[0] ||
      moves.some(({ targets }) => targets.includes(datacenter))
    );
  }
}

/** A cut between whole datacenters leaves each of them in working order. */
function agentsHitBy({ type, targets, fault }: Disturbance): readonly string[] {
  if (type === 'switch' || type === 'promote' || type === 'election') return [];
  const isAgent = (name: string): boolean => name.includes('-');
  if (fault?.type === 'partition') return fault.groups.flat().filter(isAgent);
  return fault?.type === 'block' ? [...fault.from, ...fault.to].filter(isAgent) : targets;
}
