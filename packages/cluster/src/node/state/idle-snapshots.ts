import type { Clock } from '@konsul/runtime';
import type { ServerStatus } from '../group/group-server.js';
import { takeFreshSnapshot } from './fresh-snapshot.js';
import type { ReplicatedState } from './replicated-state.js';

const IDLE_MS = 5_000;
/** The pause after a snapshot, as a multiple of its duration. */
const PAUSE_FACTOR = 100;

/** Saves a state in memory when its commands pause, so that a program that starts after a kill replays none. */
export class IdleSnapshots {
  readonly #state: ReplicatedState;
  readonly #clock: Clock;
  #command = { index: 0, seenAtMs: 0 };
  /** A snapshot that fails is not tried again before the next command. */
  #triedIndex = 0;
  #restedAtMs = 0;

  constructor(state: ReplicatedState, clock: Clock) {
    this.#state = state;
    this.#clock = clock;
  }

  follow({ raft, view }: ServerStatus): void {
    const state = this.#state;
    const nowMs = this.#clock.nowMs();
    const index = state.commandIndex;
    if (index !== this.#command.index) this.#command = { index, seenAtMs: nowMs };
    if (raft === undefined || view === undefined || index === this.#triedIndex) return;
    if (nowMs - this.#command.seenAtMs < IDLE_MS || nowMs < this.#restedAtMs) return;
    // A replica that differs gets a snapshot after its repair.
    if (state.hash.differs || state.withholdsSnapshots) return;
    this.#triedIndex = index;
    if (raft.status().snapshotIndex >= index) return;
    const rest = (): void => {
      const endMs = this.#clock.nowMs();
      this.#restedAtMs = endMs + PAUSE_FACTOR * (endMs - nowMs);
    };
    this.#restedAtMs = Number.POSITIVE_INFINITY;
    // Raft's own schedule logs a machine whose snapshots fail.
    takeFreshSnapshot(raft).then(rest, rest);
  }
}
