// Installs the programs that the test of the downloads needs, and makes its Debian root and base image.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { isInstalled } from '../../../tools/downloads/programs.mjs';
import { ROOT } from '../deploy/containers.mjs';
import { installPackages, run } from '../publish/programs.mjs';

/** Debian's packages, by a program or a file of each. */
const QUICK = {
  ip: 'iproute2',
  mmdebstrap: 'mmdebstrap',
  rpmbuild: 'rpm',
  '/usr/share/keyrings/debian-archive-keyring.gpg': 'debian-archive-keyring',
};
const FULL = {
  buildah: 'buildah',
  '/usr/lib/x86_64-linux-gnu/libatomic.so.1': 'libatomic1',
  skopeo: 'skopeo',
  openssl: 'openssl',
  'qemu-aarch64': 'qemu-user',
  'aarch64-linux-gnu-strip': 'binutils-aarch64-linux-gnu',
  '/usr/aarch64-linux-gnu/lib/libstdc++.so.6': 'libstdc++6-arm64-cross',
  '/usr/aarch64-linux-gnu/lib/libatomic.so.1': 'libatomic1-arm64-cross',
};
const UNPACKED = `${ROOT}node_modules/.cache/docker-registry`;

export const REGISTRY_PROGRAM = `${UNPACKED}/usr/bin/docker-registry`;

/** @returns the folder `node_modules` with CycloneDX's own validator. */
export const installValidator = () =>
  installPackages([
    '@cyclonedx/cyclonedx-library@10.5.1',
    'ajv@8.20.0',
    'ajv-formats@3.0.1',
    'ajv-formats-draft2019@1.6.1',
  ]);

const aptGet = (words, cwd) =>
  run(['apt-get', '-qq', '-y', ...words], cwd, { DEBIAN_FRONTEND: 'noninteractive' });

/**
 * Installs the programs that make the packages and a Debian root.
 *
 * @param others - further packages of Debian, by a program or a file of each.
 * @returns false after a line that begins with SKIPPED.
 */
export function installFromDebian(others) {
  const missing = Object.entries({ ...QUICK, ...others })
    .filter(([name]) => !(name.startsWith('/') ? existsSync(name) : isInstalled(name)))
    .map(([, from]) => from);
  return succeedsOrSkips(async () => {
    if (missing.length === 0) return;
    await aptGet(['update']);
    await aptGet(['install', '--no-install-recommends', ...missing]);
  });
}

/** @returns false after a line that begins with SKIPPED. */
export async function installPrograms(isFull) {
  if (!(await installFromDebian(isFull ? FULL : {}))) return false;
  if (isFull && !(await succeedsOrSkips(unpackRegistry))) return false;
  installValidator();
  return true;
}

/** The registry is not installed, because its package would start a service. */
async function unpackRegistry() {
  if (existsSync(REGISTRY_PROGRAM)) return;
  await aptGet(['update']);
  mkdirSync(UNPACKED, { recursive: true });
  await aptGet(['download', 'docker-registry'], UNPACKED);
  await run(['sh', '-c', 'dpkg -x docker-registry_*.deb .'], UNPACKED);
}

async function succeedsOrSkips(install) {
  try {
    await install();
    return true;
  } catch (error) {
    console.log(`SKIPPED: Debian's packages could not be installed: ${error.message}`);
    return false;
  }
}

/** The packages on which Konsul's package depends. */
export function declaredNeeds() {
  const control = readFileSync(`${ROOT}deploy/packages/debian/control`, 'utf8');
  const needs = /^Depends: (.+)/m.exec(control)[1];
  return needs.replace(/ [(|][^,]+/g, '').split(', ');
}

/** The root has apt and the declared needs of Konsul's package, so an undeclared need is missing. */
export async function writeDebianRoot(folder, packages = declaredNeeds()) {
  const words = ['--quiet', '--variant=apt', `--include=${packages}`, 'bookworm', folder];
  await run(['unshare', '--mount', 'mmdebstrap', ...words, 'http://deb.debian.org/debian']);
}

/**
 * Writes two images for both processors: a base that has only the shared libraries of Debian's, and
 * one that has only libatomic.
 *
 * @returns the options that make the build of the downloads use them.
 */
export async function writeBaseImages(work) {
  const script = `
    work=$1
    buildah() { command buildah --storage-driver=vfs --root="$work/storage" --runroot="$work/run" "$@"; }
    base() {
      mkdir "$1/lib"
      ln -s lib "$1/lib64"
      cp -L "$2"/{ld-linux*,lib{c.so.6,dl.so.2,m.so.6,pthread.so.0,gcc_s.so.1,stdc++.so.6}} "$1/lib"
    }
    libatomic() {
      mkdir -p "$1/usr/lib/$3"
      cp -P "$2"/libatomic.so.1* "$1/usr/lib/$3"
    }
    add() {
      local name
      name=$(buildah from --arch="$2" scratch)
      "$1" "$(buildah mount "$name")" "$3" "$4"
      buildah config --arch="$2" "$name"
      buildah commit --manifest="localhost/$1" "$name"
    }
    for image in base libatomic; do
      add "$image" amd64 /usr/lib/x86_64-linux-gnu x86_64-linux-gnu
      add "$image" arm64 /usr/aarch64-linux-gnu/lib aarch64-linux-gnu
      buildah manifest push --all "localhost/$image" "oci-archive:$work/$image.tar:localhost/$image:latest"
    done`;
  await run(['unshare', '--mount', 'bash', '-ec', script, 'bash', `${work}/base`]);
  const archiveOf = (image) => `oci-archive:${work}/base/${image}.tar`;
  return [`--base=${archiveOf('base')}`, `--libatomic-from=${archiveOf('libatomic')}`];
}
