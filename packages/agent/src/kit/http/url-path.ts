import type { ByteString } from '../../store/byte-string.js';

/**
 * Decodes percent-encoding, byte by byte. The result need not be UTF-8.
 *
 * @returns undefined if a percent sign is not followed by two hexadecimal digits.
 */
export function percentDecode(encoded: string): ByteString | undefined {
  if (!encoded.includes('%')) return encoded;
  if (/%(?![0-9A-Fa-f]{2})/.test(encoded)) return undefined;
  return encoded.replace(/%(..)/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
}

/** The target of an HTTP request, split at the question mark. */
export interface UrlTarget {
  /** The path, still percent-encoded. */
  readonly path: string;
  readonly query: URLSearchParams;
}

/** Splits the target of an HTTP request. If it is a whole URL, scheme and host are dropped. */
export function splitTarget(target: string): UrlTarget {
  const relative = target.replace(/^[a-z]+:\/\/[^/?]*/i, '');
  const at = relative.indexOf('?');
  return {
    path: at < 0 ? relative : relative.slice(0, at),
    query: new URLSearchParams(at < 0 ? '' : relative.slice(at + 1)),
  };
}

/** Finds an empty segment, `.` or `..` in a path. */
const UNCLEAN = /\/(?:\/|\.\.?(?:\/|$))/;

export function isCleanPath(path: string): boolean {
  return !UNCLEAN.test(path);
}

/**
 * Removes empty segments, `.` and `..` from a path, and keeps a slash at its end, as Go's HTTP server
 * does. Escaped slashes and dots are part of a name.
 */
export function cleanPath(path: string): string {
  const segments: string[] = [];
  for (const segment of path.split('/')) {
    if (segment === '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  if (path.endsWith('/')) segments.push('');
  return `/${segments.join('/')}`;
}
