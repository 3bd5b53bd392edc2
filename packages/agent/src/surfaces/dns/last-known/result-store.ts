import type { Clock } from '@konsul/runtime';
import { type Item, identityOf } from './question.js';
import type { ResultFile, TokenExpiry } from './result-file.js';
import type { SavedRights } from './result-rights.js';
import { type KnownResult, ResultTable } from './result-table.js';

/** Additions wait this long for further ones. */
const GATHER_MS = 2000;
/** The shortest time between two writes of additions. */
const SAVE_INTERVAL_MS = 60_000;
/** The longest time for which results that were only confirmed again keep their former age on disk. */
const CONFIRMATION_INTERVAL_MS_MAX = 3_600_000;

export interface ResultStoreOptions {
  readonly datacenter: string;
  /** Undefined if the agent has no data directory. */
  readonly file: ResultFile | undefined;
  readonly clock: Clock;
  readonly ageMsMax: () => number;
}

/**
 * The last results, in memory and on disk. A second table mirrors the file. Removals apply to both and
 * are written at once, and additions reach the second one rarely. So a name that comes and goes causes
 * one extra write between two saves.
 */
export class ResultStore {
  readonly #options: ResultStoreOptions;
  #table: ResultTable;
  #saved: ResultTable;
  #expiry: TokenExpiry | undefined;
  #rights: SavedRights | undefined;
  #savedAtMs = -Infinity;
  #dueAtMs = Infinity;

  constructor(options: ResultStoreOptions) {
    this.#options = options;
    this.#table = new ResultTable(options.datacenter);
    this.#saved = new ResultTable(options.datacenter);
  }

  /** For reading, and for the times of use. */
  get table(): Pick<
    ResultTable,
    'size' | 'entries' | 'get' | 'ofName' | 'standIns' | 'related' | 'use'
  > {
    return this.#table;
  }

  get expiry(): TokenExpiry | undefined {
    return this.#expiry;
  }

  set expiry(expiry: TokenExpiry) {
    this.#expiry = expiry;
    if (expiry.wallMs > 0) this.#write();
  }

  get rights(): SavedRights | undefined {
    return this.#rights;
  }

  set rights(rights: SavedRights) {
    this.#rights = rights;
    this.#saveAfter(GATHER_MS);
  }

  async load(): Promise<void> {
    const { file, datacenter } = this.#options;
    const content = await file?.read();
    if (content === undefined) return;
    this.#table = new ResultTable(datacenter, content.known);
    this.#saved = new ResultTable(datacenter, content.known);
    this.#expiry = content.expiry;
    this.#rights = content.rights;
    if (this.#table.size === 0) this.#write();
  }

  /** @returns whether the result lacks an item that the former one had. */
  keep(known: KnownResult): boolean {
    const { question, result, binding } = known;
    const present = new Set(result.items.map(identityOf));
    const isGone = (item: Item): boolean => !present.has(identityOf(item));
    const hasShrunk = this.#table.get(question)?.result.items.some(isGone) === true;
    this.#table.keep(known);
    if (this.#saved.removeFrom(question, isGone)) this.#write();
    const saved = this.#saved.get(question);
    const isSame =
      saved?.binding === binding &&
      saved.result.isDirect === result.isDirect &&
      saved.result.items.length === this.#table.get(question)?.result.items.length;
    const confirmationMs = Math.min(CONFIRMATION_INTERVAL_MS_MAX, this.#options.ageMsMax() / 16);
    this.#saveAfter(isSame ? confirmationMs : GATHER_MS);
    return hasShrunk;
  }

  /** @param removal - returns whether it has changed the table. */
  remove(removal: (table: ResultTable) => boolean): void {
    removal(this.#table);
    if (removal(this.#saved)) this.#write();
  }

  /** Writes the additions if their time has come, and repeats a write that has failed. */
  saveIfDue(): void {
    const { clock, file } = this.#options;
    if (file?.hasFailed === true) this.#saveAfter(0);
    if (clock.nowMs() >= this.#dueAtMs) this.#save();
  }

  async close(): Promise<void> {
    const { file } = this.#options;
    if (this.#dueAtMs < Infinity || file?.hasFailed === true) this.#save();
    await file?.settled();
  }

  #saveAfter(delayMs: number): void {
    const atMs = this.#options.clock.nowMs() + delayMs;
    this.#dueAtMs = Math.min(this.#dueAtMs, Math.max(atMs, this.#savedAtMs + SAVE_INTERVAL_MS));
  }

  #save(): void {
    const { datacenter, clock, file } = this.#options;
    this.#savedAtMs = clock.nowMs();
    this.#dueAtMs = Infinity;
    if (file === undefined) return;
    this.#saved = new ResultTable(datacenter, this.#table.entries());
    this.#write();
  }

  #write(): void {
    this.#options.file?.write(() => ({
      known: this.#saved.entries(),
      expiry: this.#expiry,
      rights: this.#rights,
    }));
  }
}
