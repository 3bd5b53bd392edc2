import type { Buffer } from 'node:buffer';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { parseJsonDocument } from '../../../config/json-document.js';
import { AgentError, isAgentError } from '../../../errors.js';
import { copyInRefusal } from '../../../features/data/mirrors/refusal.js';
import { apiErrorOf, attempt, refuseMore } from '../../attempt.js';
import { writeFlags } from '../../client-flags.js';
import type { CliCommand, CliHost } from '../../command.js';
import { decodeBase64, readDataText } from '../../given-data.js';
import { oneLine } from '../../printable.js';
import { type KeyWrite, KeyWriter } from './key-writer.js';
import { letterCaseWarning, scopedKey } from './pair.js';

const SKIP_HINT = "To import all keys but those in mirrors' copies, add -skip-copies.";

/** `kv import`. Source: Consul's command of that name. */
export const kvImport: CliCommand = {
  usage: '[options] DATA',
  help: 'Writes the keys in the JSON that `kv export` prints. DATA is the JSON itself, @FILE to read it from a file, or - to read it from standard input. The keys are written in their order, in transactions of up to 128 keys. If a key cannot be written, the import stops, and the keys written before it stay.',
  flags: [
    ...writeFlags,
    ...booleanFlags({
      global: 'Put the keys below global/, unless they are there.',
      'skip-copies':
        "Leave out the keys in mirrors' copies, which are read-only, and list these copies.",
    }),
    ...valueFlags({ prefix: 'Directory that the keys are put into.' }),
  ],
  async run({ client, flags, host, positionals, say, complain }) {
    refuseMore(positionals, 1);
    const [data] = positionals;
    if (data === undefined) throw new AgentError('INVALID_USAGE', 'Error! Missing DATA argument');
    const text = await readDataText(data, host);
    if (!/^\s*[[{]/.test(text) && (await isFile(data, host))) {
      throw unusable(`it is the name of a file; to read the file, write @${data}`);
    }
    const prefix = (flags.text('prefix') ?? '').replace(/^\/|\/+$/g, '');
    const writes = parseEntries(text).map((entry) => ({
      ...entry,
      key: scopedKey(flags, prefix === '' ? entry.key : `${prefix}/${entry.key}`),
    }));
    const warning = letterCaseWarning(writes.map(({ key }) => key));
    if (warning !== undefined) complain(warning);
    await writeAll(writes, new KeyWriter(client), { say, isSkipping: flags.isOn('skip-copies') });
    return 0;
  },
};

/** Learns the copies from the servers' refusals, since the list of mirrors needs `operator:read`. */
async function writeAll(
  writes: readonly KeyWrite[],
  writer: KeyWriter,
  { say, isSkipping }: { readonly say: (line: string) => void; readonly isSkipping: boolean },
): Promise<void> {
  let [left, doneCount] = [writes, 0];
  while (left.length > 0) {
    const { writtenCount, error } = await writeUntilError(left, writer, say);
    if (error === undefined) return;
    doneCount += writtenCount;
    const open = left.slice(writtenCount);
    const folder = copyInRefusal(apiErrorOf(error)?.detail ?? '');
    left = open.filter(({ key }) => folder === undefined || !key.startsWith(folder));
    const skippedCount = open.length - left.length;
    if (!isSkipping || skippedCount === 0) {
      const progress = progressText({
        doneCount,
        openCount: writer.openCount,
        count: writes.length,
      });
      const hint = skippedCount > 0 ? [SKIP_HINT] : [];
      throw new AgentError(error.code, [error.detail, ...progress, ...hint].join('\n'), {
        cause: error,
      });
    }
    say(
      oneLine(
        `Skipped: ${folder} (a mirror's copy, ${skippedCount} ${skippedCount === 1 ? 'key' : 'keys'})`,
      ),
    );
  }
}

async function writeUntilError(
  writes: readonly KeyWrite[],
  writer: KeyWriter,
  say: (line: string) => void,
): Promise<{ readonly writtenCount: number; readonly error?: AgentError }> {
  const outcomes = writer.outcomes(writes);
  for (const [writtenCount, { key }] of writes.entries()) {
    try {
      await attempt(`Error! Failed writing data for key ${key}`, outcomes.next());
    } catch (error) {
      if (!isAgentError(error)) throw error;
      return { writtenCount, error };
    }
    say(`Imported: ${key}`);
  }
  return { writtenCount: writes.length };
}

/**
 * Returns the lines that report how many keys were imported before a failure, or no lines if there
 * is nothing to report.
 */
function progressText(counts: {
  readonly doneCount: number;
  readonly openCount: number;
  readonly count: number;
}): readonly string[] {
  const { doneCount, openCount, count } = counts;
  const done = `Imported before it: ${doneCount} of ${count} keys.`;
  const open = `Sent together with it: ${openCount - 1}. Either all of these are imported, or none.`;
  return [...(doneCount > 0 ? [done] : []), ...(openCount > 0 ? [open] : [])];
}

async function isFile(name: string, host: CliHost): Promise<boolean> {
  return await host.readFile(name).then(
    () => true,
    () => false,
  );
}

interface Entry {
  readonly key: string;
  readonly flags: bigint;
  readonly value: Buffer;
}

/**
 * Reads all entries before the first is written, so that an invalid one does not leave a
 * half-finished import.
 */
function parseEntries(text: string): Entry[] {
  const list = parseJson(text);
  if (Array.isArray(list)) return list.map((entry, index) => parseEntry(entry, `Entry ${index}`));
  throw unusable('it must be a list of entries with key, flags and value, as export prints it');
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/"flags":(\s*)(\d{16,})/g, '"flags":$1"$2"'));
  } catch (cause) {
    throw unusable(`it is not JSON: ${jsonProblem(text)}`, cause);
  }
}

/** Why a text is not valid JSON, with the line of the error. */
function jsonProblem(text: string): string {
  try {
    parseJsonDocument(text);
    return 'it cannot be read';
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function parseEntry(value: unknown, what: string): Entry {
  const key = fieldText(value, 'key');
  const data = fieldText(value, 'value');
  if (key === undefined || key === '') throw unusable(`${what} has no key`);
  if (/\p{Surrogate}/u.test(key)) {
    throw unusable(`${what} has a key with half a surrogate pair, which is not a character`);
  }
  if (data === undefined) throw unusable(`${what} ("${key}") has no value`);
  const flags = flagsText(value);
  if (!/^\d{1,20}$/.test(flags))
    throw unusable(`${what} ("${key}") has flags that are not a whole number`);
  return { key, flags: BigInt(flags), value: decodeBase64(data, `The value of "${key}"`) };
}

/** The flags of an exported entry, which may be a number or a text. */
function flagsText(entry: unknown): string {
  const flags = fieldOf(entry, 'flags');
  return (typeof flags === 'object' ? '' : String(flags ?? '')) || '0';
}

/** Returns a field of an exported entry, or undefined if it is not a string. */
function fieldText(entry: unknown, field: string): string | undefined {
  const text = fieldOf(entry, field);
  return typeof text === 'string' ? text : undefined;
}

function fieldOf(entry: unknown, field: string): unknown {
  if (typeof entry !== 'object' || entry === null || !Object.hasOwn(entry, field)) return undefined;
  return (entry as Readonly<Record<string, unknown>>)[field];
}

function unusable(reason: string, cause?: unknown): AgentError {
  return new AgentError('INVALID_USAGE', `Cannot unmarshal data: ${reason}`, { cause });
}
