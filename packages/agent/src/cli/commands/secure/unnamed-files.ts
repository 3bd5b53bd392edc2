import { dirname, join } from 'node:path';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import type { CliHost } from '../../command.js';
import { type OpenedFile, openFile } from './operator-files.js';

/**
 * Finds the files of datacenters that a change has missed, in the current folder and beside the
 * named files. Call it after the change, since it reads the named files, too.
 */
export function missedFiles(
  host: CliHost,
  named: readonly OpenedFile[],
  isMissed: (file: SecurityFile) => boolean,
): readonly string[] {
  const folders = new Set(['.', ...named.map(({ path }) => dirname(path))]);
  const paths = [...folders].flatMap((folder) =>
    (ifReadable(() => host.configHost.list(folder)) ?? []).map((name) => join(folder, name)),
  );
  return paths
    .filter((path) => path.endsWith('.json'))
    .filter((path) => {
      const file = ifReadable(() => openFile(host, path).file);
      return file?.format === 2 && isMissed(file);
    });
}

/** A folder may hold any other files, and those of other users. */
function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
