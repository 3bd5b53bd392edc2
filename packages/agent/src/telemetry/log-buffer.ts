import type { LogLevel } from '../config/settings.js';

/** A finished log line and its level. */
export interface BufferedLine {
  readonly level: LogLevel;
  /** The line without a line end. */
  readonly text: string;
  /** The same line as JSON, without a line end. It is only computed if needed. */
  readonly json: () => string;
}

/** The log levels, least severe first. */
const LEVELS: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error'];

/** Whether a line is at least as severe as the given level. */
export function isAtLeast(level: LogLevel, least: LogLevel): boolean {
  return LEVELS.indexOf(level) >= LEVELS.indexOf(least);
}

/** Default number of lines to keep. A new listener gets them first. */
const DEFAULT_LINE_COUNT_MAX = 512;

/** Keeps the last log lines, and passes new lines to listeners. */
export class LogBuffer {
  readonly #lineCountMax: number;
  readonly #lines: BufferedLine[] = [];
  readonly #listeners = new Set<(line: BufferedLine) => void>();
  /** Position of the oldest line, once the buffer is full. */
  #start = 0;

  constructor(lineCountMax: number = DEFAULT_LINE_COUNT_MAX) {
    this.#lineCountMax = lineCountMax;
  }

  /** Whether there are listeners. Lines below the log's own level are only created for them. */
  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  push(line: BufferedLine): void {
    if (this.#lines.length < this.#lineCountMax) {
      this.#lines.push(line);
    } else {
      this.#lines[this.#start] = line;
      this.#start = (this.#start + 1) % this.#lineCountMax;
    }
    for (const listener of this.#listeners) listener(line);
  }

  /**
   * Passes a line to the listeners without keeping it. Used for lines below the log's own level.
   */
  announce(line: BufferedLine): void {
    for (const listener of this.#listeners) listener(line);
  }

  /** The last lines, oldest first. */
  recent(): readonly BufferedLine[] {
    return [...this.#lines.slice(this.#start), ...this.#lines.slice(0, this.#start)];
  }

  /**
   * Calls `listener` for each new line. It must not throw. @returns a function that stops the
   * calls.
   */
  subscribe(listener: (line: BufferedLine) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
