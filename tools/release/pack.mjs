// Packs the built packages for a registry. Each is packed from a copy, which gets the address of
// the repository, so the checkout stays as it is.
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rewriteLinks } from '../markdown-links.mjs';
import { builtPackages } from '../package-entries.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const SCOPE = '@konsul/';

/**
 * Reads the repository and the commit from the variables of GitHub Actions. The registry refuses a
 * package whose `repository` differs from that in its provenance.
 */
export function repositoryOf(env) {
  const names = ['GITHUB_SERVER_URL', 'GITHUB_REPOSITORY', 'GITHUB_SHA'];
  const missing = names.filter((name) => !env[name]);
  if (missing.length > 0) {
    throw new Error(`The address of the repository is unknown: set ${missing.join(', ')}.`);
  }
  return { url: `${env.GITHUB_SERVER_URL}/${env.GITHUB_REPOSITORY}`, commit: env.GITHUB_SHA };
}

/** The folders and manifests of the packages for the registry, each after those that it needs. */
export function packagesInOrder() {
  const all = builtPackages()
    .map((directory) => ({
      folder: `packages/${basename(directory)}`,
      manifest: JSON.parse(readFileSync(`${directory}/package.json`, 'utf8')),
    }))
    .filter(({ manifest }) => manifest.name.startsWith(SCOPE) && manifest.private !== true);
  const ordered = new Set();
  const add = (one) => {
    const needed = one.manifest.dependencies ?? {};
    for (const other of all.filter(({ manifest }) => manifest.name in needed)) add(other);
    ordered.add(one);
  };
  for (const one of all) add(one);
  return [...ordered];
}

/** The manifest with the repository's addresses, and without the fields that need a checkout. */
export function manifestForRegistry({ folder, manifest }, { url, commit }) {
  const { scripts: _scripts, devDependencies: _tools, ...rest } = manifest;
  return {
    ...rest,
    repository: { type: 'git', url: `git+${url}.git`, directory: folder },
    homepage: `${url}/tree/${commit}/${folder}#readme`,
    bugs: { url: `${url}/issues` },
  };
}

/**
 * A package's document as the registry shows it: its links lead to the released commit, and it
 * installs the package by name.
 */
export function documentForRegistry(path, { url, commit }) {
  const name = SCOPE + path.split('/')[1];
  const text = readFileSync(root + path, 'utf8').replace(
    /^npm run install-into .*\n([^`]*```\n\n)Run `install-into` in a checkout, after `npm install`\.\s+/m,
    (_, rest) => `npm install ${name}\n${rest.replace('--prefix ../my-service ', '')}`,
  );
  return rewriteLinks(path, text, ({ written, target, hash, isImage }) => {
    if (written === hash) return hash;
    const view = statSync(root + target).isDirectory() ? 'tree' : 'blob';
    return `${url}/${isImage ? 'raw' : view}/${commit}/${target}${hash}`;
  });
}

/**
 * Writes the tarballs into `destination`.
 *
 * @returns {{ name: string, version: string, tarball: string }[]} in the order of `packagesInOrder`.
 */
export function packPackages(repository, destination) {
  const packages = packagesInOrder();
  const copies = packages.map((one) => {
    const copy = join(destination, one.folder);
    for (const file of [...one.manifest.files, 'LICENSE']) {
      cpSync(join(root, one.folder, file), join(copy, file), { recursive: true });
    }
    for (const file of ['README.md', 'CHANGELOG.md']) {
      writeFileSync(join(copy, file), documentForRegistry(`${one.folder}/${file}`, repository));
    }
    const manifest = manifestForRegistry(one, repository);
    writeFileSync(join(copy, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    return copy;
  });
  const options = { cwd: destination, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 };
  const printed = execFileSync('npm', ['pack', '--json', ...copies], options);
  // npm 11 prints a list, and npm 12 an object.
  const packed = Object.values(JSON.parse(printed));
  return packages.map(({ manifest: { name, version } }) => ({
    name,
    version,
    tarball: join(destination, packed.find((one) => one.name === name).filename),
  }));
}
