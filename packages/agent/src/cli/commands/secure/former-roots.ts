import { X509Certificate } from 'node:crypto';
import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import { type OpenedFile, ROOT_FILE, readRootFile, trusts } from './operator-files.js';
import { refuseFormerRootsInUse } from './root-readiness.js';
import { missedFiles } from './unnamed-files.js';

/**
 * Leaves only the new root in the files. A tenant must never get the root file, so without it the
 * files themselves tell which root that is.
 *
 * @throws AgentError `INVALID_USAGE` before any change, if a file does not have that root yet, or a
 * running agent needs another.
 */
export async function dropFormerRoots(
  context: CommandContext,
  files: readonly OpenedFile[],
): Promise<void> {
  const { host, say, complain } = context;
  const ofFile = await readRootFile(host);
  const root = ofFile ?? { certificate: newRootOf(files) };
  const name = ofFile === undefined ? 'the new root' : `the root of ${ROOT_FILE}`;
  for (const { path, file } of files) {
    if (!trusts(file, root)) refuse(`${path} does not have ${name}; nothing was written`);
  }
  const datacenters = [...new Set(files.map(({ file }) => file.datacenter ?? ''))];
  await refuseFormerRootsInUse(context, root.certificate, datacenters);
  for (const { path, change } of files) {
    await change({ roots: [root.certificate], bridges: [] });
    say(`==> Saved ${path}, which trusts only ${name}`);
  }
  const dropped = files
    .flatMap(({ file }) => file.roots)
    .filter((one) => one.trim() !== root.certificate.trim());
  const missed = missedFiles(host, files, (file) =>
    dropped.some((certificate) => trusts(file, { certificate })),
  );
  if (missed.length > 0)
    complain(
      `Warning: these files were not named, and still trust the old root: ${missed.join(' ')}`,
    );
}

/** A renewal puts the new root first, and signs a server's authority with it. */
function newRootOf(files: readonly OpenedFile[]): string {
  const [root] = files.find(({ file }) => file.roots.length > 1)?.file.roots ?? [];
  if (root === undefined) {
    return refuse(
      'These files have one root only: they are finished, or lack the new root; nothing was written',
    );
  }
  const { publicKey } = new X509Certificate(root);
  for (const { path, file } of files) {
    const isSigned =
      file.role !== 'server' || new X509Certificate(file.certificate).verify(publicKey);
    if (!isSigned || file.roots[0]?.trim() !== root.trim())
      refuse(
        `${path} is not from the same "secure renew -new-root", or was edited; nothing was written`,
      );
  }
  return root;
}
