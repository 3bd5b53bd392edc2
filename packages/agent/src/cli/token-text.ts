import { decodeText } from '@konsul/runtime/internal';
import { AgentError } from '../errors.js';

/** Characters that are often copied by mistake together with a token. */
export const PASTED_ALONG: RegExp = /["'`\s]/;

/** Characters that HTTP headers cannot contain. */
const UNSENDABLE = /[^\t\x20-\x7e\x80-\xff]/;

/**
 * Removes the white space around a token.
 *
 * @param origin - where the token comes from, for the error text, which does not show the token.
 * @throws AgentError `INVALID_USAGE` if the text has several lines or characters that no token has.
 */
export function bareToken(text: string, origin: string): string {
  const token = text.trim();
  const place = token.search(UNSENDABLE);
  if (place < 0) return token;
  const what = /[\r\n]/.test(token) ? 'more than one line' : 'a character that no token has';
  throw new AgentError('INVALID_USAGE', `${origin} has ${what}, after ${place} characters`);
}

/** Reads the token in a file. @throws the same errors as {@link bareToken}. */
export function readToken(bytes: Uint8Array, path: string): string {
  try {
    return bareToken(decodeText(bytes), path);
  } catch (cause) {
    if (cause instanceof AgentError) throw cause;
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new AgentError('INVALID_USAGE', `${path}: ${reason}`, { cause });
  }
}
