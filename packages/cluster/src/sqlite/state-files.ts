import { fsync } from 'node:fs';
import { mkdir, open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { nodeDisk } from '@konsul/runtime';

const NAME = /^state-(\d+)\.sqlite/;
const MAGIC = 'SQLite format 3\0';
const HEADER_BYTES = 32;

/**
 * The databases of a directory. The one with the highest number is the state. A restore makes the
 * next number, so that its file can never meet the write-ahead log of another.
 */
export class StateFiles {
  readonly #directory: string;
  #number: number;

  private constructor(directory: string, number: number) {
    this.#directory = directory;
    this.#number = number;
  }

  static async open(directory: string): Promise<StateFiles> {
    await mkdir(directory, { recursive: true });
    const whole = (await readdir(directory)).filter((name) => name.endsWith('.sqlite'));
    const numbers = whole.map((name) => Number(NAME.exec(name)?.[1] ?? 1));
    return new StateFiles(directory, Math.max(1, ...numbers));
  }

  get path(): string {
    return this.#pathOf(this.#number);
  }

  /** Stores an image as the next state. After a failure or a crash the old one still counts. */
  async receive(data: AsyncIterable<Uint8Array>): Promise<void> {
    const path = this.#pathOf(this.#number + 1);
    const partial = `${path}.partial`;
    try {
      await writeImage(partial, data);
      await rename(partial, path);
    } finally {
      await rm(partial, { force: true });
    }
    this.#number += 1;
    await nodeDisk.syncDirectory(this.#directory);
  }

  /** Takes back the last `receive`, whose image the program cannot open. */
  async discard(): Promise<void> {
    this.#number -= 1;
    await this.removeOthers();
  }

  /** Removes earlier states and the remains of a crash. Windows keeps an open file until next time. */
  async removeOthers(): Promise<void> {
    const own = new RegExp(`^state-${this.#number}\\.sqlite(-wal|-shm|-journal)?$`);
    const others = (await readdir(this.#directory)).filter(
      (name) => NAME.test(name) && !own.test(name),
    );
    await Promise.allSettled(others.map((name) => rm(join(this.#directory, name))));
  }

  #pathOf(number: number): string {
    return join(this.#directory, `state-${number}.sqlite`);
  }
}

/** Source of the header's layout: "Database File Format" of SQLite, section 1.3. */
async function writeImage(path: string, data: AsyncIterable<Uint8Array>): Promise<void> {
  const file = await open(path, 'w+', 0o600);
  try {
    for await (const chunk of data) await file.appendFile(chunk);
    const header = Buffer.alloc(HEADER_BYTES);
    await file.read(header, 0, HEADER_BYTES, 0);
    if (header.toString('latin1', 0, MAGIC.length) !== MAGIC)
      throw new Error('the snapshot is not a SQLite database; all members need the same machine');
    const pageBytes = header.readUInt16BE(16) === 1 ? 65_536 : header.readUInt16BE(16);
    const dueBytes = pageBytes * header.readUInt32BE(28);
    const { size } = await file.stat();
    if (size < dueBytes) throw new Error(`the snapshot has ${size} of its ${dueBytes} bytes`);
    // The file handles of Yarn's Plug'n'Play cannot sync.
    await promisify(fsync)(file.fd);
  } finally {
    await file.close();
  }
}
