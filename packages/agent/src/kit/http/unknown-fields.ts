import type { HttpHeaders } from './http-error.js';

/** Clients refuse answers with long headers. */
const NOTICE_LENGTH_MAX = 256;

/** The header that names the fields of a body that were ignored; no header if there are none. */
export function unknownFieldsNotice(names: readonly string[]): HttpHeaders {
  if (names.length === 0) return {};
  // Encode through `URLSearchParams`, which also takes lone surrogates.
  const encoded = names.map((name) => String(new URLSearchParams({ '': name })).slice(1));
  const notice = `unknown fields: ${encoded.join(', ')}`;
  return { 'X-Konsul-No-Effect': notice.slice(0, NOTICE_LENGTH_MAX) };
}
