import type { Clock } from '@konsul/runtime';

/** The line appears once a command has printed nothing for this long. */
const QUIET_MS = 2000;
const FRAME_MS = 120;
const FRAMES = '|/-\\';
const ERASE_LINE = '\r\u001b[K';

/** The terminal on which progress is drawn. */
export interface ProgressTerminal {
  readonly write: (text: string) => void;
  readonly columns: () => number;
}

/** One line at the end of a terminal that shows that a command is still working, and for how long. */
export class ProgressLine {
  readonly #terminal: ProgressTerminal;
  readonly #clock: Clock;
  readonly #describe: () => string;
  readonly #beganAtMs: number;
  #cancel: (() => void) | undefined;
  #isDrawn = false;

  /** @param describe - gives the text of the line, each time that it is drawn. */
  constructor(terminal: ProgressTerminal, clock: Clock, describe: () => string) {
    this.#terminal = terminal;
    this.#clock = clock;
    this.#describe = describe;
    this.#beganAtMs = clock.nowMs();
  }

  /** Draws the line after two seconds, unless {@link hide} is called before. */
  showSoon(): void {
    if (this.#cancel === undefined) this.#drawIn(QUIET_MS);
  }

  /** Erases the line, so that other output can take its place. */
  hide(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    if (this.#isDrawn) this.#terminal.write(ERASE_LINE);
    this.#isDrawn = false;
  }

  #drawIn(delayMs: number): void {
    this.#cancel = this.#clock.schedule(this.#clock.nowMs() + delayMs, () => {
      const elapsedMs = this.#clock.nowMs() - this.#beganAtMs;
      const frame = FRAMES[Math.floor(elapsedMs / FRAME_MS) % FRAMES.length];
      const text = `${frame} ${Math.floor(elapsedMs / 1000)}s ${this.#describe()}`;
      // Cut the line to the terminal's width, because a wrapped line cannot be erased. Replace
      // non-ASCII characters first, since they may be two columns wide.
      const fitting = text.replace(/[^ -~]/g, '?').slice(0, this.#terminal.columns() - 1);
      this.#terminal.write(`${ERASE_LINE}${fitting}`);
      this.#isDrawn = true;
      this.#drawIn(FRAME_MS);
    });
  }
}
