import picocolors from 'picocolors';

/** Functions that colour text. They return it unchanged if colours are off. */
export type Colors = ReturnType<typeof picocolors.createColors>;

export interface ScreenOptions {
  readonly write: (text: string) => void;
  /** Whether the output is a terminal, on which printed lines can be overwritten. */
  readonly isTerminal: boolean;
  /** Whether to use colours. Default: depends on the terminal and the variable `NO_COLOR`. */
  readonly hasColors?: boolean;
}

/** The output of the demo. */
export class Screen {
  readonly colors: Colors;
  readonly isTerminal: boolean;
  readonly #write: (text: string) => void;
  #isMuted = false;

  constructor({ write, isTerminal, hasColors }: ScreenOptions) {
    this.#write = write;
    this.isTerminal = isTerminal;
    this.colors = picocolors.createColors(hasColors ?? (isTerminal && picocolors.isColorSupported));
  }

  /** Prints a line. */
  line(text = ''): void {
    if (!this.#isMuted) this.#write(`${text}\n`);
  }

  /** Replaces the last `coveredCount` printed lines. Only for terminals. */
  redraw(lines: readonly string[], coveredCount: number): void {
    if (this.#isMuted) return;
    const up = coveredCount === 0 ? '' : `\u001b[${coveredCount}A`;
    this.#write(`${up}${lines.map((line) => `\u001b[2K${line}\n`).join('')}`);
  }

  /**
   * Suppresses all output until `unmute` is called. Used if the demo ends while a step is still
   * running.
   */
  mute(): void {
    this.#isMuted = true;
  }

  unmute(): void {
    this.#isMuted = false;
  }
}

/** Writes a duration as text, such as `1.3 s`. */
export function formatSeconds(durationMs: number, digits = 1): string {
  return `${(durationMs / 1000).toFixed(digits)} s`;
}
