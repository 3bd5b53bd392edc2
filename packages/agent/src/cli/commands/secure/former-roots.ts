import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import { neededRoot, type OpenedFile, ROOT_FILE, trusts } from './operator-files.js';

/**
 * Leaves only the root of the root file in the files.
 *
 * @throws AgentError `INVALID_USAGE` before any change, if a file does not have that root yet.
 */
export async function dropFormerRoots(
  { host, say }: CommandContext,
  files: readonly OpenedFile[],
): Promise<void> {
  const root = await neededRoot(host);
  for (const { path, file } of files) {
    if (!trusts(file, root))
      refuse(`${path} does not have the root of ${ROOT_FILE}; nothing was written`);
  }
  for (const { path, change } of files) {
    await change({ roots: [root.certificate], bridges: [] });
    say(`==> Saved ${path}, which trusts only the root of ${ROOT_FILE}`);
  }
}
