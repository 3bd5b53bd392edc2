import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import { neededRoot, type OpenedFile, ROOT_FILE, trusts } from './operator-files.js';
import { refuseFormerRootsInUse } from './root-readiness.js';

/**
 * Leaves only the root of the root file in the files.
 *
 * @throws AgentError `INVALID_USAGE` before any change, if a file does not have that root yet, or a
 * running agent needs another.
 */
export async function dropFormerRoots(
  context: CommandContext,
  files: readonly OpenedFile[],
): Promise<void> {
  const { host, say } = context;
  const root = await neededRoot(host);
  for (const { path, file } of files) {
    if (!trusts(file, root))
      refuse(`${path} does not have the root of ${ROOT_FILE}; nothing was written`);
  }
  const datacenters = [...new Set(files.map(({ file }) => file.datacenter ?? ''))];
  await refuseFormerRootsInUse(context, root.certificate, datacenters);
  for (const { path, change } of files) {
    await change({ roots: [root.certificate], bridges: [] });
    say(`==> Saved ${path}, which trusts only the root of ${ROOT_FILE}`);
  }
}
