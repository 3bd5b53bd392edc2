import type { CoreParts } from './core-parts.js';
import { syncedVersionOf } from './history.js';
import type { Pull } from './messages.js';
import { isPrimary } from './role-state.js';
import { isSameVersion, type Position, type Version } from './version.js';

/** How far a secondary is behind, as its primary sees it. */
export interface FollowerStatus {
  readonly datacenter: string;
  /**
   * The time since the secondary was last up to date. If it never was, the time since this leader
   * began to track it.
   */
  readonly lagMs: number;
}

/**
 * Tracks on the primary how far each secondary lags, because a secondary that is cut off cannot
 * report its own lag.
 */
export class Followers {
  readonly #parts: CoreParts;
  /** The last position up to which each secondary said that it has everything. */
  readonly #positions: Map<string, Position> = new Map();
  readonly #inSyncAtMs: Map<string, number> = new Map();
  /** For each secondary that is behind, a version that it lacks, and when that was the newest. */
  readonly #goals: Map<string, { readonly version: Version; readonly atMs: number }> = new Map();
  #sinceMs: number | undefined;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  /** Notes the position from which a secondary asks for changes. */
  notePull(datacenter: string, { position, by, isPreview, isRecovery }: Pull, nowMs: number): void {
    if (!this.#isMember(datacenter) || isPreview === true || isRecovery) return;
    if (position === undefined || by !== undefined) this.#positions.delete(datacenter);
    else this.#positions.set(datacenter, position);
    this.noteSign(datacenter, nowMs);
  }

  /**
   * Records that a message came from a secondary. If its last reported position is still the newest
   * one, it counts as up to date now. Under steady writes it never is, so the secondary also counts
   * as up to date at an earlier time, once it holds the version that was the newest then.
   */
  noteSign(datacenter: string, nowMs: number): void {
    const position = this.#positions.get(datacenter);
    const { line } = this.#parts.state;
    const last = line.at(-1);
    if (position === undefined || position.key !== undefined || last === undefined) return;
    const top = syncedVersionOf(line) ?? { run: last.run, index: last.end };
    const goal = this.#goals.get(datacenter);
    if (isSameVersion(position, top)) {
      this.#inSyncAtMs.set(datacenter, nowMs);
      this.#goals.delete(datacenter);
    } else if (position.run === top.run) {
      const isOfRun = goal?.version.run === top.run;
      if (isOfRun && position.index < goal.version.index) return;
      if (isOfRun) this.#inSyncAtMs.set(datacenter, goal.atMs);
      this.#goals.set(datacenter, { version: top, atMs: nowMs });
    }
  }

  /** Records the time from which lag is counted for secondaries that have not pulled yet. */
  begin(nowMs: number): void {
    this.#sinceMs ??= nowMs;
  }

  /**
   * Returns the lag of each other member while this datacenter is the primary; otherwise an empty
   * list.
   */
  status(nowMs: number): readonly FollowerStatus[] {
    const { state, datacenter: own } = this.#parts;
    if (!isPrimary(state, own)) return [];
    const others = (state.record?.members ?? []).filter((datacenter) => datacenter !== own);
    return others.map((datacenter) => {
      const inSyncAtMs = this.#inSyncAtMs.get(datacenter) ?? this.#sinceMs ?? nowMs;
      return { datacenter, lagMs: nowMs - inSyncAtMs };
    });
  }

  #isMember(datacenter: string): boolean {
    return this.#parts.state.record?.members.includes(datacenter) === true;
  }
}
