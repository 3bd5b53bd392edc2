const HEAD_BYTES_MAX = 160;
const REQUEST = /^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (\/[^\s?#;]*)(\?)?/;
const RESPONSE = /^HTTP\/1\.[01] (\d{3}[ \w-]{0,40})/;
/** A segment of a path that is as long as a token or a UUID. */
const LONG_SEGMENT = /[^/]{20,}/g;
const FIRST_LETTERS = new Set([...'GHPDO'].map((letter) => letter.charCodeAt(0)));

/**
 * The method and path, or the status, if the bytes begin a message of HTTP/1. The query and long
 * segments of the path are left out, since they may be secrets.
 */
export function httpSummary(bytes: Uint8Array): string | undefined {
  if (!FIRST_LETTERS.has(bytes[0] ?? 0)) return undefined;
  const length = Math.min(bytes.length, HEAD_BYTES_MAX);
  const head = Buffer.from(bytes.buffer, bytes.byteOffset, length).toString('latin1');
  const [, method, path, query] = REQUEST.exec(head) ?? [];
  if (path === undefined) return RESPONSE.exec(head)?.[1];
  // The last segment of a path that goes on may be the start of a long one.
  const known = head.endsWith(path) ? path.replace(/[^/]*$/, '…') : path;
  return `${method} ${known.replace(LONG_SEGMENT, '…')}${query === undefined ? '' : '?…'}`;
}
