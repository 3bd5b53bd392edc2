// Makes the container image for several processors, as one OCI archive. Its Containerfile runs no
// command, so it needs no emulator.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { run } from './programs.mjs';

const CONTAINERFILE = fileURLToPath(new URL('../../deploy/image/Containerfile', import.meta.url));
const LIST = 'localhost/konsul';

/**
 * @param {{ folder: string, target: { debian: string } }[]} executables
 * @param {{ version: string, work: string, base?: string, libatomicFrom?: string, url?: string, commit?: string }} release
 * @param {string} file
 */
export function writeImage(executables, { version, work, base, libatomicFrom, url, commit }, file) {
  // A storage of its own keeps the user's images out of the build, and the build out of them.
  const storage = [`--root=${join(work, 'images')}`, `--runroot=${join(work, 'run')}`];
  const buildah = (...words) => run(['buildah', '--storage-driver=vfs', ...storage, ...words]);
  const labels = Object.entries({ version, source: url, revision: commit })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--label=org.opencontainers.image.${name}=${value}`);
  try {
    for (const { folder, target } of executables) {
      buildah(
        ...['build', '--isolation=chroot', `--file=${CONTAINERFILE}`, `--manifest=${LIST}`],
        ...(base === undefined ? [] : [`--build-arg=BASE=${base}`]),
        ...(libatomicFrom === undefined ? [] : [`--build-arg=LIBATOMIC_FROM=${libatomicFrom}`]),
        ...[`--platform=linux/${target.debian}`, ...labels, folder],
      );
    }
    buildah('manifest', 'push', '--all', LIST, `oci-archive:${file}`);
  } finally {
    // Without root, only buildah may remove the files of the image's other users.
    buildah('rmi', '--all', '--force');
  }
}
