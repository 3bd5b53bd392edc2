// Builds the packages that tests install on the machines, each into a folder of its own.
import * as fs from 'node:fs';
import { builtRelease, LAST_RELEASE } from '../../support/processes/build-release.mjs';
import { ROOT } from '../deploy/containers.mjs';
import { run } from '../publish/programs.mjs';

const MANIFESTS = ['package.json', 'packages/agent/package.json'];

/** Builds the .deb of this checkout, if need be as another version. */
export async function buildDeb(folder, version) {
  fs.mkdirSync(folder, { recursive: true });
  const mounts = (version === undefined ? [] : MANIFESTS).map((path, at) => {
    const manifest = JSON.parse(fs.readFileSync(ROOT + path, 'utf8'));
    fs.writeFileSync(`${folder}/${at}.json`, JSON.stringify({ ...manifest, version }));
    return [`${folder}/${at}.json`, ROOT + path];
  });
  await build(ROOT, folder, mounts);
}

/** Builds the .deb of the last release. */
export async function buildReleasedDeb(folder) {
  // Vite reads no tsconfig.json below a folder `node_modules`, where the release is kept.
  const checkout = `${folder}/checkout`;
  fs.mkdirSync(checkout, { recursive: true });
  await build(checkout, folder, [[await builtRelease(LAST_RELEASE, console.log), checkout]]);
}

/** @returns the path of the .deb that was built into a folder. */
export function debIn(folder) {
  return `${folder}/${fs.readdirSync(folder).find((name) => name.endsWith('.deb'))}`;
}

/** @param mounts - pairs of a path, and the place at which only the build sees it. */
function build(checkout, folder, mounts) {
  const script = `
    checkout=$1 folder=$2 node=$3
    shift 3
    while [ $# -gt 0 ]; do mount --bind "$1" "$2"; shift 2; done
    cd "$checkout"
    exec "$node" tools/downloads/build.mjs --arch=x64 --only=deb --out="$folder"`;
  const words = [checkout, folder, process.execPath, ...mounts.flat()];
  return run(['unshare', '--mount', 'sh', '-ec', script, 'sh', ...words]);
}
