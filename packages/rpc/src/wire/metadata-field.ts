import type { CallMetadata } from '../core/index.js';
import { METADATA_BYTES_MAX, METADATA_ENTRY_BYTES, metadataBytes } from '../core/metadata.js';
import { mappedField } from '../protobuf/field-modifiers.js';
import { type Field, many, maybe, messageCodec, text } from '../protobuf/index.js';

interface Entry {
  readonly name: string;
  readonly value: string;
}

const ENTRY_COUNT_MAX = METADATA_BYTES_MAX / METADATA_ENTRY_BYTES;

/**
 * A `map<string, string>` that is refused beyond the bound of metadata. Entries are counted while
 * they are read, because a frame has room for millions of them.
 */
export function metadataField(number: number): Field<CallMetadata | undefined> {
  const entries = many(number, messageCodec<Entry>({ name: text(1), value: text(2) }));
  const counted: Field<readonly Entry[]> = {
    ...entries,
    read(reader, before) {
      if (before.length >= ENTRY_COUNT_MAX) throw new RangeError('metadata has too many entries');
      return entries.read(reader, before);
    },
  };
  return maybe(mappedField(counted, { toInner: entriesOf, toOuter: metadataOf }));
}

function entriesOf(metadata: CallMetadata): readonly Entry[] {
  return Object.entries(metadata).map(([name, value]) => ({ name, value }));
}

function metadataOf(entries: readonly Entry[]): CallMetadata {
  const metadata = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
  if (metadataBytes(metadata) > METADATA_BYTES_MAX) throw new RangeError('metadata is too large');
  return metadata;
}
