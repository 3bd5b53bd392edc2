import { isDeepStrictEqual } from 'node:util';
import { type Clock, invariant } from '@konsul/runtime/internal';
import { ClusterError } from '../../errors.js';
import type { TransactionView } from '../access/store-access.js';
import type { Page } from '../api/pages.js';
import type { Reads } from '../core/map-operations.js';
import type { Row } from '../core/rows.js';
import type { FetchedVersion } from './fetched-version.js';
import type { Query } from './protocol.js';

/** A function that looks for a key which exists would never end on the empty store. */
const GUESS_COUNT_MAX = 1_000;

/**
 * Runs a client's transaction on the part of a version that it has asked for, and again until nothing is
 * missing. The first run sees the empty store, which was once true, and so names many keys at once. Later a
 * missing key ends the run, since an answer of undefined would show a state that never was.
 *
 * A run counts if its guesses of absent keys prove right. A function that draws random keys would miss one
 * in every run, so it may guess in later runs, too.
 */
export class FetchedView implements TransactionView {
  isIncomplete = false;
  loadMs = 0;
  readonly #clock: Clock;
  readonly #newVersion: () => FetchedVersion;
  #version: FetchedVersion;
  /** All that the last run has asked for. */
  #queries: Set<Query>;
  /** The loads of the present run, one after the other. Never rejects. */
  #loading: Promise<unknown> = Promise.resolve();
  /** The keys and pages that the present run has taken for absent, until they are checked. */
  #guesses: Query[] = [];
  /** The first miss of the present run, and that of the run before on the same version. */
  #miss: Query | undefined;
  #formerMiss: Query | undefined;
  /** Two runs on one version have asked for different keys. */
  #isRandom = false;

  constructor(clock: Clock, newVersion: () => FetchedVersion, knownKeys: readonly string[]) {
    this.#clock = clock;
    this.#newVersion = newVersion;
    this.#version = newVersion();
    this.#queries = new Set(knownKeys);
  }

  begin(hasLost: boolean): Promise<void> | undefined {
    return this.#queries.size === 0 ? undefined : this.#fetchAll(hasLost);
  }

  row(key: string): Row | undefined {
    this.#need(key);
    return this.#version.rows.get(key);
  }

  rows(page: Page): Iterable<Row> {
    this.#need(page);
    return this.#version.page(page) ?? [];
  }

  range(prefix: string): Reads['ranges'][number] {
    const range = this.#version.ranges.get(prefix);
    invariant(range !== undefined, 'a complete run has listed a prefix that was not fetched');
    return { prefix, ...range };
  }

  async load(keys: readonly string[]): Promise<void> {
    const version = this.#version;
    for (const key of keys) this.#queries.add(key);
    const loading = this.#loading.then(() => !this.isIncomplete && this.#fetchInRun(version, keys));
    this.#loading = loading.catch(() => undefined);
    if (!(await loading)) throw runAgain();
  }

  async checkGuesses(): Promise<void> {
    if (this.#guesses.length === 0) return;
    await this.#loading;
    if (!this.isIncomplete) await this.#fetchInRun(this.#version, []);
  }

  /** The version was the newest at a moment of the call. */
  async confirm(): Promise<boolean> {
    return true;
  }

  /** Also checks the guesses. @returns false if the run is void. */
  async #fetchInRun(version: FetchedVersion, keys: readonly string[]): Promise<boolean> {
    const startMs = this.#clock.nowMs();
    let isRight: boolean;
    do {
      const guesses = [...this.#guesses];
      const isHeld = await version.fetch(new Set([...guesses, ...keys]));
      isRight = isHeld && guesses.every((query) => version.isAbsent(query));
      if (isRight) this.#guesses.splice(0, guesses.length);
    } while (isRight && this.#guesses.length > 0);
    this.loadMs += this.#clock.nowMs() - startMs;
    if (!isRight && version === this.#version) this.isIncomplete = true;
    return isRight;
  }

  async #fetchAll(hasLost: boolean): Promise<void> {
    await this.#loading;
    const former = this.#version;
    if (hasLost) this.#version = this.#newVersion();
    while (!(await this.#version.fetch(this.#queries))) this.#version = this.#newVersion();
    this.#formerMiss = this.#version === former ? this.#miss : undefined;
    this.#miss = undefined;
    this.#queries = new Set();
    this.#guesses = [];
    this.loadMs = 0;
    this.isIncomplete = false;
  }

  #need(query: Query): void {
    this.#queries.add(query);
    if (this.#formerMiss !== undefined && isDeepStrictEqual(query, this.#formerMiss))
      this.#formerMiss = undefined;
    if (this.#version.has(query) && (this.#guesses.length === 0 || this.#isRandom)) return;
    this.#isRandom ||= this.#formerMiss !== undefined;
    const mayGuess = this.#version.isEmpty || this.#isRandom;
    if (mayGuess && this.#guesses.length < GUESS_COUNT_MAX) this.#guesses.push(query);
    else {
      if (this.#guesses.length === 0) this.#miss ??= query;
      // The flag also voids a run that catches the error.
      this.isIncomplete = true;
      throw runAgain();
    }
  }
}

function runAgain(): ClusterError {
  return new ClusterError('ABORTED', 'the transaction fetches keys, and runs its function again');
}
