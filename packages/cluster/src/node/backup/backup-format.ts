import { createHash } from 'node:crypto';
import type { BackupInfo } from '../../group.js';

// A backup is the line "konsul-cluster backup 1", and then records. A record is a letter, the length of
// its content in four bytes, that length inverted, and the content:
//
//   H  the head of the file, as JSON
//   S  the head of a section, as JSON; a section holds the state of one Raft group
//   D  a piece of the section's snapshot
//   E  the SHA-256 of all bytes before this record

const MAGIC = 'konsul-cluster backup ';
const FORMAT = 1;
const LINE_BYTES = MAGIC.length + 2;
const PREFIX_BYTES = 9;
const CONTENT_BYTES_MAX = 1024 * 1024;
const STATE_SECTION = 'state';
const FIRST_LINE = Buffer.from(`${MAGIC}${FORMAT}\n`);
const GZIP = Buffer.from([0x1f, 0x8b]);

/** The facts that are known before the first byte of a backup is written. */
export type BackupHead = Omit<BackupInfo, 'bytes' | 'checksum'>;

/** The bytes are no whole backup that this release can read. The message is a clause about them. */
export class UnreadableBackup extends Error {}

export async function* encodeBackup(
  { cluster, takenAtMs, machine, index, fencingToken }: BackupHead,
  snapshot: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const hashed = (bytes: Uint8Array): Uint8Array => {
    hash.update(bytes);
    return bytes;
  };
  const section = { name: STATE_SECTION, machine, index, term: fencingToken };
  const heads = [
    recordOf('H', Buffer.from(JSON.stringify({ cluster, takenAtMs }))),
    recordOf('S', Buffer.from(JSON.stringify(section))),
  ];
  yield hashed(Buffer.concat([FIRST_LINE, ...heads]));
  for await (const chunk of snapshot) {
    for (let at = 0; at < chunk.length; at += CONTENT_BYTES_MAX)
      yield hashed(recordOf('D', chunk.subarray(at, at + CONTENT_BYTES_MAX)));
  }
  yield recordOf('E', hash.digest());
}

function recordOf(type: string, content: Uint8Array): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES, type);
  prefix.writeInt32BE(content.length, 1);
  prefix.writeInt32BE(~content.length, 5);
  return Buffer.concat([prefix, content]);
}

/** Reads a backup in pieces of any size. Nothing that it gives is sound before `end` has returned. */
export class BackupDecoder {
  readonly #hash = createHash('sha256');
  readonly #sections: string[] = [];
  #head = '';
  #rest: Buffer = Buffer.alloc(0);
  #position = 0;
  #checksum: string | undefined;

  /**
   * @returns the pieces of the snapshot that these bytes complete.
   * @throws UnreadableBackup
   */
  push(bytes: Uint8Array): Uint8Array[] {
    const pieces: Uint8Array[] = [];
    this.#rest = Buffer.concat([this.#rest, bytes]);
    if (this.#position === 0 && !this.#takeFirstLine()) return pieces;
    while (this.#rest.length > 0) {
      const rest = this.#rest;
      if (this.#checksum !== undefined) throw damaged('more bytes follow its end');
      if (rest.length < PREFIX_BYTES) break;
      const length = rest.readInt32BE(1);
      if (length !== ~rest.readInt32BE(5) || length < 0 || length > CONTENT_BYTES_MAX)
        throw damaged(`the record at byte ${this.#position} has no valid length`);
      if (rest.length < PREFIX_BYTES + length) break;
      const type = rest.toString('latin1', 0, 1);
      const content = rest.subarray(PREFIX_BYTES, PREFIX_BYTES + length);
      if (type === 'D') pieces.push(content);
      else this.#note(type, content);
      this.#consume(PREFIX_BYTES + length);
    }
    return pieces;
  }

  /** @throws UnreadableBackup */
  end(): BackupInfo {
    const bytes = this.#position + this.#rest.length;
    const checksum = this.#checksum;
    if (bytes === 0) throw new UnreadableBackup('it is empty');
    if (checksum === undefined) throw new UnreadableBackup(`it is cut off after ${bytes} bytes`);
    const { cluster, takenAtMs } = JSON.parse(this.#head);
    const [{ name, machine, index, term }, other] = this.#sections.map((text) => JSON.parse(text));
    // A restore that left out a section would lose data without a word.
    if (name !== STATE_SECTION || other !== undefined)
      throw newer(`it has the section "${other?.name ?? name}"`);
    return { cluster, takenAtMs, machine, index, fencingToken: term, bytes, checksum };
  }

  #takeFirstLine(): boolean {
    const start = this.#rest.toString('latin1', 0, LINE_BYTES + 8);
    if (start.length < GZIP.length) return false;
    if (GZIP.equals(this.#rest.subarray(0, GZIP.length)))
      throw new UnreadableBackup('it is compressed with gzip; unpack it first');
    if (!MAGIC.startsWith(start.slice(0, MAGIC.length)))
      throw new UnreadableBackup('it is no backup of @konsul/cluster');
    if (start.length < LINE_BYTES) return false;
    const format = Number.parseInt(start.slice(MAGIC.length), 10);
    if (FIRST_LINE.equals(this.#rest.subarray(0, LINE_BYTES))) this.#consume(LINE_BYTES);
    else if (format > FORMAT) throw newer(`it has the format ${format}, not ${FORMAT}`);
    else throw damaged('its first line has been changed');
    return true;
  }

  #note(type: string, content: Buffer): void {
    if (type === 'H') this.#head = content.toString();
    else if (type === 'S') this.#sections.push(content.toString());
    else if (type !== 'E') throw damaged(`the record at byte ${this.#position} has no valid type`);
    else if (!this.#hash.copy().digest().equals(content)) throw damaged('its checksum is wrong');
    else this.#checksum = content.toString('hex');
  }

  #consume(length: number): void {
    this.#hash.update(this.#rest.subarray(0, length));
    this.#rest = this.#rest.subarray(length);
    this.#position += length;
  }
}

function damaged(finding: string): UnreadableBackup {
  return new UnreadableBackup(`it is damaged: ${finding}`);
}

function newer(finding: string): UnreadableBackup {
  return new UnreadableBackup(`a newer release of @konsul/cluster wrote it: ${finding}`);
}
