import type { AgentSettings } from './settings.js';

/** The setting that an error or warning is about. */
type Blamed = keyof AgentSettings;

/** Collects all errors and warnings of a configuration, so that they are reported together. */
export class Findings {
  readonly problems: string[] = [];
  readonly warnings: string[] = [];
  readonly #origins: ReadonlyMap<string, string>;

  /** `origins` maps settings to the file or flag that set them. */
  constructor(origins: ReadonlyMap<string, string>) {
    this.#origins = origins;
  }

  /**
   * Records an error. `key` is the setting as files spell it, and `text` says which rule it
   * violates.
   */
  problem(blamed: Blamed, key: string, text: string): void {
    add(this.problems, this.#line(blamed, key, text));
  }

  warning(blamed: Blamed, key: string, text: string): void {
    add(this.warnings, this.#line(blamed, key, text));
  }

  #line(blamed: Blamed, key: string, text: string): string {
    const origin = this.#origins.get(blamed);
    return origin === undefined ? `${key}: ${text}` : `${origin}: ${key}: ${text}`;
  }
}

/** Adds a line once, since several checks may find the same mistake. */
function add(lines: string[], line: string): void {
  if (!lines.includes(line)) lines.push(line);
}
