import { isSwimError } from '@konsul/swim';
import { isSerfError } from '../errors.js';

/** The message of an error without its code. */
export function reasonOf(error: unknown): string {
  if (isSerfError(error) || isSwimError(error)) return error.detail;
  return error instanceof Error ? error.message : String(error);
}

/** Like {@link reasonOf}, but without the piece of the text that `JSON.parse` quotes: it may be a key. */
export function unquotedReasonOf(error: unknown): string {
  const isQuoting = error instanceof SyntaxError && error.message.includes('"');
  return isQuoting ? 'the text is not valid JSON' : reasonOf(error);
}
