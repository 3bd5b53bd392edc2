import type { MsgpackReader, MsgpackWriter } from '@konsul/swim/internal';
import type { Tags } from '../core/messages.js';

/**
 * The first byte of member metadata that contains tags. Metadata without this byte is read as the
 * value of the tag `role`.
 */
const TAGS_MAGIC = 0xff;
/** The only tag of protocol 2. */
const ROLE = 'role';
/** First protocol with any number of tags. */
const TAGS_PROTOCOL = 3;

const decoder = new TextDecoder();

/** Writes tags in ascending order of their names, so that equal tags give equal bytes. */
export function writeTags(writer: MsgpackWriter, tags: Tags, protocolVersion: number): Uint8Array {
  if (protocolVersion < TAGS_PROTOCOL) return Buffer.from(tags[ROLE] ?? '');
  const names = Object.keys(tags).sort();
  writer.writeByte(TAGS_MAGIC);
  writer.writeMapHeader(names.length);
  for (const name of names) {
    writer.writeString(name);
    writer.writeString(tags[name] ?? '');
  }
  return writer.finish();
}

/**
 * Reads the tags from a member's metadata, in the format of any protocol version. Returns no tags
 * when they cannot be read.
 */
export function readTags(reader: MsgpackReader, meta: Uint8Array): Tags {
  if (meta[0] !== TAGS_MAGIC) return meta.length === 0 ? {} : { [ROLE]: decoder.decode(meta) };
  const tags = readTagMap(reader.reset(meta, 1));
  return reader.failure === undefined ? tags : {};
}

/** Reads a map of names to texts. A name such as `__proto__` is a normal key. */
function readTagMap(reader: MsgpackReader): Tags {
  const pairs: [string, string][] = [];
  const count = reader.readMapHeader();
  for (let index = 0; index < count && reader.failure === undefined; index += 1) {
    pairs.push([reader.readString(), reader.readString()]);
  }
  return Object.fromEntries(pairs);
}
