import { isError } from './core/is-error.js';

/**
 * Explains to the user why a program could not be started: it was not found, or may not be run. For
 * any other error, returns the error's own message.
 */
export function startReason(program: string, cause: unknown): string {
  const name = JSON.stringify(program);
  const code = isError(cause) && 'code' in cause ? cause.code : undefined;
  if (code === 'EACCES') return `program ${name} may not be run: permission denied`;
  if (code !== 'ENOENT') return isError(cause) ? cause.message : String(cause);
  // If the first line of a script names a missing interpreter, the system reports the same error as
  // for a missing script.
  return program.includes('/')
    ? `program ${name} was not found, or the interpreter that its first line names`
    : `program ${name} was not found in PATH`;
}
