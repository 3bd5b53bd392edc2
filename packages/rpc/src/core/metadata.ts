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
  for (const [name, value] of Object.entries(metadata)) {
    bytes += utf8Bytes(name) + utf8Bytes(value) + METADATA_ENTRY_BYTES;
  }
  return bytes;
}

function utf8Bytes(text: string): number {
  let bytes = 0;
  for (const character of text) {
    if (character.length === 2) bytes += 4;
    else if (character >= '\u0800') bytes += 3;
    else bytes += character >= '\u0080' ? 2 : 1;
  }
  return bytes;
}
