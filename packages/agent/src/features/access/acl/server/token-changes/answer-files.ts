import { covers, type RunHistory, type Version } from '@konsul/replicator/core/internal';
import { type Logger, writeFileAtomically } from '@konsul/runtime';
import type { DataDirectory } from '../../../../../config/data-directory.js';
import { isMalformed } from '../../../../../store/codec.js';
import { count, messageCodec, nested, text } from '../../../../../store/message.js';
import { type TokenChanges, tokenChangesCodec, versionCodec } from '../../token-changes.js';

const FOLDER = 'token-changes';
/** A write that has not ended leaves the suffix. */
const NAME = /^\d{12}(\.new)?$/;
/** Over two hours of answers that all bring changes. Beyond that, the oldest ones are dropped. */
const FILE_COUNT_MAX = 4096;

/** An answer of the primary, with the circumstances in which it counts. */
export interface StoredAnswer {
  readonly federationId: string;
  readonly epoch: number;
  readonly primary: string;
  /** The version of the copy at the question. */
  readonly held: Version;
  readonly answer: TokenChanges;
}

const codec = messageCodec<StoredAnswer>({
  federationId: text(1),
  epoch: count(2),
  primary: text(3),
  held: nested(4, versionCodec),
  answer: nested(5, tokenChangesCodec),
});

interface Entry {
  readonly name: string;
  readonly asOf: Version;
  readonly epoch: number;
  /** The content, until it is on disk. */
  unwritten?: Uint8Array | undefined;
}

/**
 * Keeps the primary's answers about tokens across restarts, one file each, until the copy is as new.
 * Files are written in order and in the background, so that a slow disk delays no refusal.
 */
export class AnswerFiles {
  readonly #directory: Pick<DataDirectory, 'disk' | 'path'>;
  readonly #logger: Logger;
  /** Oldest first. */
  readonly #entries: Entry[] = [];
  readonly #obsolete = new Set<string>();
  #lastNumber = 0;
  #writing: Promise<void> | undefined;
  #isFailing = false;

  constructor({ disk, path }: Pick<DataDirectory, 'disk' | 'path'>, logger: Logger) {
    this.#directory = { disk, path: `${path}/${FOLDER}` };
    this.#logger = logger;
  }

  /** The epoch of the newest answer; undefined: there is none. */
  get epoch(): number | undefined {
    return this.#entries.at(-1)?.epoch;
  }

  /** Reads the answers, oldest first. Never rejects. */
  async load(): Promise<readonly StoredAnswer[]> {
    const { disk, path } = this.#directory;
    let answers: StoredAnswer[] = [];
    const names = await disk.list(path).catch((error: unknown) => {
      this.#logger.warn('cannot list the stored changes of tokens', { path, error });
      return [];
    });
    for (const name of names) {
      if (!NAME.test(name)) continue;
      this.#lastNumber = Number.parseInt(name, 10);
      const stored = await this.#read(name);
      // The lost answer may have deleted a token that an earlier one brought.
      if (stored === undefined) answers = answers.map(withoutTokens);
      else answers.push(stored);
      // A damaged file stays as long as the answers before it.
      const known = stored ?? answers.at(-1);
      if (known === undefined) this.#obsolete.add(name);
      else this.#entries.push({ name, asOf: known.answer.cursors.asOf, epoch: known.epoch });
    }
    return answers;
  }

  add(stored: StoredAnswer): void {
    this.#lastNumber += 1;
    const name = String(this.#lastNumber).padStart(12, '0');
    const { epoch, answer } = stored;
    this.#entries.push({ name, asOf: answer.cursors.asOf, epoch, unwritten: codec.encode(stored) });
    this.#drop(Math.max(0, this.#entries.length - FILE_COUNT_MAX));
  }

  /** Removes the answers that the copy has reached, and repeats a write that has failed. */
  prune(line: RunHistory): void {
    const keptAt = this.#entries.findIndex(({ asOf }) => !covers(line, asOf));
    this.#drop(keptAt < 0 ? this.#entries.length : keptAt);
  }

  clear(): void {
    this.#drop(this.#entries.length);
  }

  /** Resolves when the disk has all changes, or has failed. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #read(name: string): Promise<StoredAnswer | undefined> {
    const file = `${this.#directory.path}/${name}`;
    try {
      if (name.endsWith('.new')) throw new Error('the file is incomplete');
      const stored = codec.decode(await this.#directory.disk.readFile(file));
      if (isMalformed(stored) || stored.primary === '') throw new Error('the file is damaged');
      return stored;
    } catch (error) {
      this.#logger.warn('cannot read stored changes of tokens; asking the primary', {
        file,
        error,
      });
      return undefined;
    }
  }

  #drop(oldestCount: number): void {
    for (const { name } of this.#entries.splice(0, oldestCount)) this.#obsolete.add(name);
    if (this.#hasWork) this.#writing ??= this.#write();
  }

  get #hasWork(): boolean {
    return this.#obsolete.size > 0 || this.#entries.at(-1)?.unwritten !== undefined;
  }

  async #write(): Promise<void> {
    const { disk, path } = this.#directory;
    try {
      await disk.makeDirectory(path);
      while (this.#hasWork) await (this.#obsolete.size > 0 ? this.#remove() : this.#writeOldest());
      this.#isFailing = false;
    } catch (error) {
      const message = 'cannot store changes of tokens; a restart would forget them';
      if (!this.#isFailing) this.#logger.warn(message, { path, error });
      this.#isFailing = true;
    }
    this.#writing = undefined;
  }

  async #remove(): Promise<void> {
    const { disk, path } = this.#directory;
    for (const name of this.#obsolete) {
      await disk.remove(`${path}/${name}`);
      this.#obsolete.delete(name);
    }
    await disk.syncDirectory(path);
  }

  async #writeOldest(): Promise<void> {
    const { disk, path } = this.#directory;
    const entry = this.#entries.find(({ unwritten }) => unwritten !== undefined);
    if (entry?.unwritten === undefined) return;
    await writeFileAtomically(disk, path, entry.name, entry.unwritten, { isSecret: true });
    entry.unwritten = undefined;
  }
}

function withoutTokens(stored: StoredAnswer): StoredAnswer {
  return { ...stored, answer: { ...stored.answer, items: [] } };
}
