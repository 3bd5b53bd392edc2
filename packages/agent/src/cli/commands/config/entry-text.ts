import { parseConfigText } from '../../../config/document.js';
import { isJsonObjectText } from '../../../config/json-document.js';
import { entryOfHcl } from '../../../features/mesh/config-entries/read-entry.js';
import type { CliHost } from '../../command.js';
import { readText } from '../../given-data.js';

/**
 * Reads a configuration entry from a file, or from standard input for `-`.
 *
 * @throws AgentError `INVALID_CONFIG` or `INVALID_USAGE`.
 */
export async function readEntryFile(
  path: string,
  host: CliHost,
): Promise<Readonly<Record<string, unknown>>> {
  const text = await readText(path, host);
  const isJson = isJsonObjectText(text);
  const source = path === '-' ? 'standard input' : path;
  const parsed = await parseConfigText({ source, text, format: isJson ? 'json' : 'hcl' });
  return isJson ? parsed : entryOfHcl(parsed);
}
