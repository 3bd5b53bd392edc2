import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Clock, Logger } from '@konsul/runtime';
import type { DataDirectory } from '../../../config/data-directory.js';
import { FileWriter } from '../../../config/file-writer.js';
import type { PartCondition } from '../../../telemetry/conditions.js';
import type { Question, Result } from './question.js';
import type { SavedRights } from './result-rights.js';
import { type KnownResult, TABLE_WEIGHT_MAX } from './result-table.js';

export const RESULT_FILE = 'dns-answers.json';
const FORMAT = 1;
/** Room for the fields around the results. */
const FRAME_BYTES = 1024;

/** The time at which the token behind a binding expires; 0: never. */
export interface TokenExpiry {
  readonly binding: string;
  readonly wallMs: number;
}

export interface FileContent {
  /** The least valuable result comes first. */
  readonly known: readonly KnownResult[];
  readonly expiry: TokenExpiry | undefined;
  readonly rights?: SavedRights | undefined;
}

/** Times count back from `savedAtWallMs`, so only a step of the clock between two runs changes them. */
type Row = [Question, binding: string, ageMs: number, firstUseMs: number, idleMs: number, Result];

interface Stored {
  readonly format: number;
  readonly savedAtWallMs: number;
  readonly expiry?: TokenExpiry;
  readonly rights?: SavedRights;
  readonly rows: readonly Row[];
}

export interface ResultFileOptions {
  readonly directory: Pick<DataDirectory, 'path' | 'disk'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Raised while the file cannot be written. */
  readonly condition: PartCondition;
}

/** The last results on disk. No method rejects: without the file, only a restart loses answers. */
export class ResultFile {
  readonly #options: ResultFileOptions;
  readonly #writer: FileWriter;
  readonly #path: string;
  readonly #texts = new WeakMap<Result, string>();
  #next: (() => FileContent) | undefined;
  #writing: Promise<void> | undefined;
  #hasFailed = false;

  constructor(options: ResultFileOptions) {
    this.#options = options;
    this.#writer = new FileWriter(options.directory.disk);
    this.#path = `${options.directory.path}/${RESULT_FILE}`;
  }

  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** @returns undefined if there is no file. A damaged one counts as empty. */
  async read(): Promise<FileContent | undefined> {
    const { directory, clock, logger } = this.#options;
    try {
      if (!(await directory.disk.list(directory.path)).includes(RESULT_FILE)) return undefined;
      const text = Buffer.from(await directory.disk.readFile(this.#path)).toString();
      const body = text.slice(text.indexOf('\n') + 1, -1);
      if (text !== framed(body)) throw new Error('its checksum is wrong');
      const { format, savedAtWallMs, expiry, rights, rows } = JSON.parse(body) as Stored;
      if (format !== FORMAT) throw new Error(`it has the format ${format}, not ${FORMAT}`);
      // A clock that was set back makes no answer younger than it was.
      const savedAtMs = clock.nowMs() - Math.max(0, clock.wallMs() - savedAtWallMs);
      const known = rows.map(([question, binding, ageMs, firstUseMs, idleMs, result]) => ({
        question,
        result,
        binding,
        confirmedAtMs: savedAtMs - ageMs,
        firstUsedAtMs: savedAtMs - firstUseMs,
        usedAtMs: savedAtMs - idleMs,
      }));
      return { known, expiry, rights };
    } catch (error) {
      logger.warn('the last known DNS answers cannot be read', { file: this.#path, error });
      return { known: [], expiry: undefined };
    }
  }

  /** Replaces the file. `content` is called when the write begins, so a burst of changes needs two. */
  write(content: () => FileContent): void {
    this.#next = content;
    this.#writing ??= Promise.resolve().then(() => this.#writeAll());
  }

  async settled(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    const { condition } = this.#options;
    for (let next = this.#next; next !== undefined; next = this.#next) {
      this.#next = undefined;
      const content = next();
      try {
        await this.#replace(content.known.length === 0 ? undefined : this.#encode(content));
        this.#hasFailed = false;
        condition.clear();
      } catch (error) {
        this.#hasFailed = true;
        condition.raise(error);
        // The former file may hold a removed answer. Deleting works on a full disk, too.
        await this.#replace(undefined).catch(() => undefined);
      }
    }
    this.#writing = undefined;
  }

  #replace(bytes: Uint8Array | undefined): Promise<void> {
    return this.#writer.replace({ path: this.#path, bytes, after: [] });
  }

  #encode({ known, expiry, rights }: FileContent): Uint8Array {
    const { clock } = this.#options;
    const nowMs = clock.nowMs();
    const rows: string[] = [];
    const head = JSON.stringify({ format: FORMAT, savedAtWallMs: clock.wallMs(), expiry, rights });
    let byteCount = FRAME_BYTES + Buffer.byteLength(head);
    for (const one of [...known].reverse()) {
      const result = this.#texts.get(one.result) ?? JSON.stringify(one.result);
      this.#texts.set(one.result, result);
      const agesMs = [one.confirmedAtMs, one.firstUsedAtMs, one.usedAtMs].map((atMs) =>
        Math.ceil(nowMs - atMs),
      );
      const row = `[${JSON.stringify(one.question)},"${one.binding}",${agesMs},${result}]`;
      byteCount += Buffer.byteLength(row) + 2;
      if (byteCount > TABLE_WEIGHT_MAX) break;
      rows.push(row);
    }
    return Buffer.from(framed(`${head.slice(0, -1)},"rows":[\n${rows.reverse().join(',\n')}]}`));
  }
}

function framed(body: string): string {
  return `{"sha256":"${createHash('sha256').update(body).digest('hex')}","content":\n${body}}`;
}
