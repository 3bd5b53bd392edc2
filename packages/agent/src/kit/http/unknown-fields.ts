/** Clients refuse answers with long headers. */
const NOTICE_LENGTH_MAX = 256;

/** Names the fields of a body that were ignored, for a header. */
export function unknownFieldsNotice(names: Iterable<string>): string {
  // Encode through `URLSearchParams`, which also takes lone surrogates.
  const encoded = Array.from(names, (name) => String(new URLSearchParams({ '': name })).slice(1));
  return `unknown fields: ${encoded.join(', ')}`.slice(0, NOTICE_LENGTH_MAX);
}
