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
    bytes += utf8Bytes(name) + utf8Bytes(metadata[name] ?? '') + METADATA_ENTRY_BYTES;
  }
  return bytes;
}

function utf8Bytes(text: string): number {
  let bytes = 0;
  for (let at = 0; at < text.length; at += 1) {
    const point = text.codePointAt(at) ?? 0;
    if (point < 0x800) bytes += point < 0x80 ? 1 : 2;
    else if (point < 0x10000) bytes += 3;
    else [bytes, at] = [bytes + 4, at + 1];
  }
  return bytes;
}
