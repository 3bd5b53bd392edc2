import { checksum } from '../trace.js';
import { printableLine } from './printable.js';

const CONTEXT_LINE_COUNT = 5;
const LINE_LENGTH_MAX = 1000;
/** Beyond this many characters, only the checksums of the first run's lines are kept. */
const KEPT_CHARACTERS_MAX = 64_000_000;

export interface Difference {
  /** Counted from the start of the trace, from 0. */
  readonly line: number;
  readonly text: string;
}

/** Compares the lines of two runs as they are written, so the length of the trace does not matter. */
export class RepeatCheck {
  readonly #first: (string | number)[] = [];
  readonly #before: string[] = [];
  #keptCharacters = 0;
  #equalCount = 0;
  #differing: string | undefined;

  readonly addFirst = (line: string): void => {
    this.#keptCharacters += line.length;
    this.#first.push(this.#keptCharacters > KEPT_CHARACTERS_MAX ? checksum(line) : line);
  };

  readonly addSecond = (line: string): void => {
    if (this.#differing !== undefined) return;
    const first = this.#first[this.#equalCount];
    if (first !== (typeof first === 'number' ? checksum(line) : line)) {
      this.#differing = line;
      return;
    }
    this.#equalCount += 1;
    this.#before.push(line);
    if (this.#before.length > CONTEXT_LINE_COUNT) this.#before.shift();
  };

  /** Call it after both runs. */
  difference(): Difference | undefined {
    const line = this.#equalCount;
    const first = this.#first[line];
    if (first === undefined && this.#differing === undefined) return undefined;
    const show = (text: string | number | undefined): string =>
      typeof text === 'number'
        ? '(another event; the trace is too long to keep it)'
        : printableLine(text ?? '(no further event)', LINE_LENGTH_MAX);
    const text = [
      `event ${line + 1} is the first that differs`,
      ...this.#before.map((same) => `both runs:  ${show(same)}`),
      `first run:  ${show(first)}`,
      `second run: ${show(this.#differing)}`,
    ].join('\n');
    return { line, text };
  }
}
