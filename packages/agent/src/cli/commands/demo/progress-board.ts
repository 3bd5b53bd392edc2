import type { Clock } from '@konsul/runtime';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { formatSeconds, type Screen } from './screen.js';

/** The state of a starting process. */
export interface StartProgress {
  readonly label: string;
  /** The URL of its HTTP API. */
  readonly address: string;
  readonly pid: number;
  /** The next thing that the process is waiting for, or `ready`. */
  readonly state: string;
}

/**
 * Shows one line for each starting process. On a terminal, all lines are updated with every change.
 * Other outputs get each line once, without the state.
 */
export class ProgressBoard {
  readonly #screen: Screen;
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  readonly #rows = new Map<string, StartProgress & { readonly sinceMs: number }>();
  #drawnCount = 0;

  constructor(screen: Screen, clock: Clock) {
    this.#screen = screen;
    this.#clock = clock;
    this.#startedAtMs = clock.nowMs();
  }

  update(progress: StartProgress): void {
    const former = this.#rows.get(progress.label);
    if (former?.state === progress.state) return;
    const sinceMs = this.#clock.nowMs() - this.#startedAtMs;
    this.#rows.set(progress.label, { ...progress, sinceMs });
    if (this.#screen.isTerminal) {
      const lines = this.#lines();
      this.#screen.redraw(lines, this.#drawnCount);
      this.#drawnCount = lines.length;
    } else if (former === undefined) {
      this.#screen.line(`   ${progress.label}  pid ${progress.pid}  ${progress.address}`);
    }
  }

  #lines(): string[] {
    const { colors } = this.#screen;
    const rows = [...this.#rows.values()].map(({ label, address, pid, state, sinceMs }) => [
      `   ${label}`,
      `pid ${pid}`,
      address,
      formatSeconds(sinceMs).padStart('10.0 s'.length),
      state === READY ? colors.green(state) : state,
    ]);
    return formatTable(rows).split('\n');
  }
}

/** The state of a process that has started. */
export const READY = 'ready';
