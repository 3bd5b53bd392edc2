import { appendFile, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import type { Clock } from '@konsul/runtime';
import type { PartCondition } from './conditions.js';

/** When to start a new file, and how many old files to keep. */
export interface RotationOptions {
  readonly path: string;
  /** Permissions of new files. */
  readonly mode: number;
  /** Size at which a new file is started; 0: no limit. */
  readonly bytesMax: number;
  /** Age at which a new file is started; 0: no limit. */
  readonly ageMsMax: number;
  /** How many old files to keep; 0: all, -1: none. */
  readonly keptCountMax: number;
  readonly clock: Clock;
  /** Called when lines are lost. It is not called again until a write has succeeded in between. */
  readonly onFailure: (error: unknown) => void;
  /** Raised while lines are lost. */
  readonly condition?: PartCondition;
}

/** Maximum number of bytes that wait for the disk. Further lines are lost. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
const FOLDER_MODE = 0o750;

/** Appends to a file. Creates the file and its folder if they are missing. */
export async function appendToFile(path: string, text: string, mode: number): Promise<void> {
  try {
    await appendFile(path, text, { mode });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    await mkdir(dirname(path), { recursive: true, mode: FOLDER_MODE });
    await appendFile(path, text, { mode });
  }
}

/**
 * Writes lines to a file in order. If the file is too large or too old, it is renamed with the time
 * in its name, and a new one is started.
 */
export class RotatingFile {
  readonly #options: RotationOptions;
  #waiting = '';
  #writing: Promise<void> | undefined;
  #begun: { readonly atWallMs: number; bytes: number } | undefined;
  #putAwayAtMs = 0;
  #hasFailed = false;

  constructor(options: RotationOptions) {
    this.#options = options;
  }

  write(line: string): void {
    if (this.#waiting.length + line.length > WAITING_BYTES_MAX) {
      this.#fail(new Error('the disk does not keep up'));
      return;
    }
    this.#waiting += line;
    this.#writing ??= this.#writeAll();
  }

  /** Resolves once no line is waiting to be written. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    // Wait until the running synchronous code has finished, so that all lines that it logs are
    // written together.
    await Promise.resolve();
    while (this.#waiting !== '') {
      const lines = this.#waiting;
      this.#waiting = '';
      try {
        await this.#append(lines);
        this.#hasFailed = false;
        this.#options.condition?.clear();
      } catch (error) {
        this.#fail(error);
      }
    }
    this.#writing = undefined;
  }

  async #append(lines: string): Promise<void> {
    const { path, mode, clock } = this.#options;
    let begun = this.#begun ?? (await this.#found());
    if (this.#isFull(begun)) {
      // If the file cannot be renamed, continue to write to it. The next attempt comes when it has
      // grown or aged by the same amount again.
      await this.#putAway().catch(this.#options.onFailure);
      begun = { atWallMs: clock.wallMs(), bytes: 0 };
    }
    this.#begun = begun;
    await appendToFile(path, lines, mode);
    begun.bytes += Buffer.byteLength(lines);
  }

  /**
   * The creation time and size of the file that an earlier run has left. If there is no such file,
   * returns the present time and size 0.
   */
  async #found(): Promise<{ readonly atWallMs: number; bytes: number }> {
    const { path, clock } = this.#options;
    try {
      const { size, birthtimeMs } = await stat(path);
      return { atWallMs: birthtimeMs, bytes: size };
    } catch {
      return { atWallMs: clock.wallMs(), bytes: 0 };
    }
  }

  #isFull({ atWallMs, bytes }: { readonly atWallMs: number; readonly bytes: number }): boolean {
    const { bytesMax, ageMsMax, clock } = this.#options;
    if (bytes === 0) return false;
    return (
      (bytesMax > 0 && bytes >= bytesMax) || (ageMsMax > 0 && clock.wallMs() - atWallMs >= ageMsMax)
    );
  }

  async #putAway(): Promise<void> {
    const { path, clock, keptCountMax } = this.#options;
    const directory = dirname(path);
    const end = extname(path);
    const stem = basename(path, end);
    // Make each timestamp unique: a second file with the same name would overwrite the first.
    this.#putAwayAtMs = Math.max(clock.wallMs(), this.#putAwayAtMs + 1);
    const time = new Date(this.#putAwayAtMs).toISOString().replaceAll(':', '');
    await rename(path, join(directory, `${stem}-${time}${end}`));
    if (keptCountMax === 0) return;
    const isOld = (name: string): boolean =>
      name.startsWith(`${stem}-`) &&
      /^\d{4}-\d\d-\d\dT\d{6}\.\d{3}Z$/.test(name.slice(stem.length + 1, name.length - end.length));
    const old = (await readdir(directory)).filter(isOld).sort();
    const gone = old.slice(0, Math.max(0, old.length - Math.max(0, keptCountMax)));
    await Promise.all(gone.map((name) => rm(join(directory, name))));
  }

  #fail(error: unknown): void {
    if (!this.#hasFailed) this.#options.onFailure(error);
    this.#hasFailed = true;
    this.#options.condition?.raise(error);
  }
}
