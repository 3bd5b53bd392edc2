import { createHash } from 'node:crypto';
import { type GroupKind, OPENERS } from '../../core/group-kind.js';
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
const FIRST_LINE = Buffer.from(`${MAGIC}${FORMAT}\n`);
const GZIP = Buffer.from([0x1f, 0x8b]);

interface SectionHead {
  readonly name: GroupKind;
  readonly machine: BackupInfo['machine'];
  readonly index: number;
  readonly term: number;
}

/** The state of one Raft group. */
export interface Section extends SectionHead {
  readonly data: AsyncIterable<Uint8Array>;
}

/** The bytes are no whole backup that this release can read. The message is a clause about them. */
export class UnreadableBackup extends Error {}

export async function* encodeBackup(
  head: Pick<BackupInfo, 'cluster' | 'takenAtMs'>,
  sections: readonly Section[],
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const hashed = (bytes: Uint8Array): Uint8Array => {
    hash.update(bytes);
    return bytes;
  };
  yield hashed(Buffer.concat([FIRST_LINE, recordOf('H', Buffer.from(JSON.stringify(head)))]));
  for (const { data, ...section } of sections) {
    yield hashed(recordOf('S', Buffer.from(JSON.stringify(section))));
    for await (const chunk of data) {
      for (let at = 0; at < chunk.length; at += CONTENT_BYTES_MAX)
        yield hashed(recordOf('D', chunk.subarray(at, at + CONTENT_BYTES_MAX)));
    }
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
  readonly #wanted: GroupKind | undefined;
  readonly #sections: SectionHead[] = [];
  #head = '';
  #rest: Buffer = Buffer.alloc(0);
  #position = 0;
  #checksum: string | undefined;

  /** @param wanted - the section that `push` gives and `end` describes. Default: the first. */
  constructor(wanted?: GroupKind) {
    this.#wanted = wanted;
  }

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
      if (type !== 'D') this.#note(type, content);
      else if (this.#sections.at(-1) === this.#wantedSection()) pieces.push(content);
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
    const sections = this.#sections.map(({ name }) => name);
    // A restore that left out a section would lose data without a word.
    const unknown = sections.find((name) => !Object.hasOwn(OPENERS, name));
    if (unknown !== undefined) throw newer(`it has the section "${unknown}"`);
    const section = this.#wantedSection();
    if (section === undefined)
      throw new UnreadableBackup(`it holds no data of ${OPENERS[this.#wanted ?? 'state']}`);
    const { machine, index, term } = section;
    return { cluster, takenAtMs, sections, machine, index, fencingToken: term, bytes, checksum };
  }

  #wantedSection(): SectionHead | undefined {
    return this.#sections.find(({ name }) => name === (this.#wanted ?? name));
  }

  #takeFirstLine(): boolean {
    const start = this.#rest.toString('latin1', 0, LINE_BYTES + 8);
    if (start.length < GZIP.length) return false;
    if (GZIP.equals(this.#rest.subarray(0, GZIP.length)))
      throw new UnreadableBackup('it is compressed with gzip; unpack it first');
    if (!MAGIC.startsWith(start.slice(0, MAGIC.length)))
      throw new UnreadableBackup('it is not a backup of @konsul/cluster');
    if (start.length < LINE_BYTES) return false;
    const format = Number.parseInt(start.slice(MAGIC.length), 10);
    if (FIRST_LINE.equals(this.#rest.subarray(0, LINE_BYTES))) this.#consume(LINE_BYTES);
    else if (format > FORMAT) throw newer(`it has the format ${format}, not ${FORMAT}`);
    else throw damaged('its first line has been changed');
    return true;
  }

  #note(type: string, content: Buffer): void {
    if (type === 'H') this.#head = content.toString();
    else if (type === 'S') this.#sections.push(parseSection(content));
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

function parseSection(content: Buffer): SectionHead {
  try {
    return { ...JSON.parse(content.toString()) };
  } catch {
    throw damaged('the head of a section is not JSON');
  }
}

function damaged(finding: string): UnreadableBackup {
  return new UnreadableBackup(`it is damaged: ${finding}`);
}

function newer(finding: string): UnreadableBackup {
  return new UnreadableBackup(`a newer release of @konsul/cluster wrote it: ${finding}`);
}
