import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText, systemClock } from '@konsul/runtime/internal';
import type { NamedValue } from '../calls/agent-settings.js';
import { ApiError } from '../errors.js';

/** A folder of authorities may have hundreds of files, and connections often open together. */
const FOLDER_AGE_MS_MAX = 1000;

/**
 * Reads a file now, and again whenever the result is called. A file that is being replaced may be
 * missing or incomplete, so the last text stays until there is one that fits. A pipe is read only
 * once, because a second read would find nothing or block.
 *
 * @throws ApiError `INVALID_ARGUMENT` if the first read fails.
 */
export function followFile(path: NamedValue, fits: (text: string) => boolean): () => string {
  const read = (): string => decodeText(readFileSync(path.value));
  let text = firstRead(path, read);
  return () => {
    try {
      const newest = statSync(path.value).isFile() ? read() : text;
      if (fits(newest)) text = newest;
    } catch {
      // The agent refuses the last text if that has ended, and the refusal is reported.
    }
    return text;
  };
}

/** Like {@link followFile}, for the joined files of a folder. Subfolders and dead links are skipped. */
export function followFolder(path: NamedValue): () => string {
  const read = (): string =>
    readdirSync(path.value)
      .map((name) => textOrNothing(() => decodeText(readFileSync(join(path.value, name)))))
      .join('\n');
  let text = firstRead(path, read);
  let readAtMs = systemClock.nowMs();
  return () => {
    if (systemClock.nowMs() - readAtMs < FOLDER_AGE_MS_MAX) return text;
    readAtMs = systemClock.nowMs();
    text = textOrNothing(read).trim() || text;
    return text;
  };
}

function textOrNothing(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}

function firstRead({ name }: NamedValue, read: () => string): string {
  try {
    return read();
  } catch (cause) {
    // The system's message quotes the path, which may be a secret that was given by mistake.
    const { message } = cause as Error;
    if (!/-----BEGIN|'[0-9a-f-]{36}'/.test(message))
      throw new ApiError('INVALID_ARGUMENT', `${name}: ${message}`, { cause });
    throw new ApiError('INVALID_ARGUMENT', `${name} must be the path of a file, not its content`);
  }
}
