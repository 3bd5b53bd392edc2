import { Buffer } from 'node:buffer';
import { decodeText } from '@konsul/runtime/internal';
import { AgentError } from '../errors.js';
import type { CliHost } from './command.js';

const SHOWN_LENGTH_MAX = 60;

/**
 * Reads data that an argument contains: the text itself, `@file` for a file, or `-` for standard
 * input.
 */
export async function readData(text: string, host: CliHost): Promise<Uint8Array> {
  if (text === '-') return host.readStdin();
  if (!text.startsWith('@')) return Buffer.from(text);
  try {
    return await host.readFile(text.slice(1));
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new AgentError('INVALID_USAGE', `Error! Failed to read file: ${reason}`, { cause });
  }
}

/**
 * Reads a text file that the user names, or standard input for `-`.
 *
 * @throws AgentError `INVALID_USAGE` that names the file.
 */
export async function readText(path: string, host: CliHost): Promise<string> {
  const source = path === '-' ? 'standard input' : path;
  try {
    return decodeText(await (path === '-' ? host.readStdin() : host.readFile(path)));
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new AgentError('INVALID_USAGE', `${source} cannot be read: ${reason}`, { cause });
  }
}

/**
 * Refuses text that contains the replacement character U+FFFD. That character means that the
 * terminal's encoding is not UTF-8, so corrupted text would be stored.
 */
export function refuseReplaced(what: string, word: string): void {
  if (!word.includes('\uFFFD')) return;
  const detail = `Error! ${what} has characters that are not UTF-8: ${JSON.stringify(word)}. Set the terminal to UTF-8, or give the data as @FILE`;
  throw new AgentError('INVALID_USAGE', detail);
}

/**
 * Decodes the data of an argument as text.
 *
 * @throws AgentError `INVALID_USAGE` that names the file, unless the data is UTF-8.
 */
export function textOf(data: Uint8Array, argument: string): string {
  try {
    return decodeText(data);
  } catch (cause) {
    const source = argument.startsWith('@') ? argument.slice(1) : 'The data';
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new AgentError('INVALID_USAGE', `Error! ${source} cannot be read: ${reason}`, { cause });
  }
}

/** Like {@link readData}, for text. */
export async function readDataText(argument: string, host: CliHost): Promise<string> {
  return textOf(await readData(argument, host), argument);
}

/**
 * Matches base64. Four characters stand for three bytes, and only the last group is padded. Source: RFC
 * 4648, section 4.
 */
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/**
 * Decodes base64. Line ends are ignored.
 *
 * @param what - what the text is, for error messages.
 * @throws AgentError `INVALID_USAGE` for text that is not base64.
 */
export function decodeBase64(text: string, what: string): Buffer {
  const bare = text.replace(/[\r\n]/g, '');
  if (BASE64.test(bare)) return Buffer.from(bare, 'base64');
  const shown = bare.length > SHOWN_LENGTH_MAX ? `${bare.slice(0, SHOWN_LENGTH_MAX)}...` : bare;
  throw new AgentError('INVALID_USAGE', `Error! ${what} is not base64: ${JSON.stringify(shown)}`);
}
