import { utf8Length } from '@konsul/runtime/core/internal';

/** Texts that travel beside the body of a call, such as the context of a trace. */
export type CallMetadata = Readonly<Record<string, string>>;

/** The largest metadata of a call, as {@link metadataBytes} counts it: 16 KiB. */
export const METADATA_BYTES_MAX: number = 16 * 1024;

/** The cost of an entry in addition to its texts, so that empty entries are limited too. */
export const METADATA_ENTRY_BYTES = 32;

/** The names and values in UTF-8, plus 32 bytes for each entry. It is never less than on the wire. */
export function metadataBytes(metadata: CallMetadata | undefined): number {
  if (metadata === undefined) return 0;
  let bytes = 0;
  for (const name of Object.keys(metadata)) {
    bytes += utf8Length(name) + utf8Length(metadata[name] ?? '') + METADATA_ENTRY_BYTES;
  }
  return bytes;
}
