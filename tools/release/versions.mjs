// Knows every place that names the version of Konsul. The programs read it from their package.json.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const VERSION = String.raw`\d+\.\d+\.\d+(?:-[a-z]+(?:\.\d+)?)?`;
/** The tag of the container image, the names of the tarball and the downloads, and the versions of the API's description and of the chart. */
const MENTION = new RegExp(
  String.raw`(?<=\bkonsul[:_-]|^ {2}"version": "|^version: |^appVersion: ")${VERSION}(?=\.tgz|_|[\s"\x60])`,
  'gm',
);

/** @param {string} text */
export function isVersion(text) {
  return new RegExp(`^${VERSION}$`).test(text);
}

/**
 * @param {string} root of a checkout.
 * @param {string} version
 * @returns {Map<string, string>} the new text of each file that names another version, by its path.
 */
export function filesWithVersion(root, version) {
  const list = (...patterns) =>
    execFileSync('git', ['ls-files', '-z', ...patterns], { cwd: root, encoding: 'utf8' })
      .split('\0')
      // Git still lists the changesets that were just deleted.
      .filter((path) => path !== '' && existsSync(join(root, path)));
  const changed = new Map();
  const rewrite = (path, change) => {
    const text = readFileSync(join(root, path), 'utf8');
    const next = change(text);
    if (next !== text) changed.set(path, next);
  };
  const rewriteJson = (path, change) =>
    rewrite(path, (text) => {
      const value = JSON.parse(text);
      change(value);
      return `${JSON.stringify(value, null, 2)}\n`;
    });

  for (const path of list('package.json', '*/package.json')) {
    const folder = path.slice(0, -'/package.json'.length);
    rewriteJson(path, (manifest) =>
      setVersion(manifest, path.includes('/') ? folder : '', version),
    );
  }
  rewriteJson('package-lock.json', (lock) => {
    lock.version = version;
    for (const [folder, entry] of Object.entries(lock.packages)) {
      if (!folder.includes('node_modules/')) setVersion(entry, folder, version);
    }
  });
  for (const path of list('*.md', 'deploy/*.yaml', 'docs/openapi.json', ':!*CHANGELOG.md')) {
    rewrite(path, (text) => text.replace(MENTION, version));
  }
  return changed;
}

/** Changes a manifest, or its entry in the lock file. Private workspaces have ranges, but no version. */
function setVersion(manifest, folder, version) {
  if (folder === '' || /^packages\/[^/]+$/.test(folder)) manifest.version = version;
  for (const ranges of [manifest.dependencies, manifest.devDependencies]) {
    for (const name of Object.keys(ranges ?? {})) {
      // Exact, since any release may change the `./internal` entries that the packages import.
      if (name.startsWith('@konsul/')) ranges[name] = version;
    }
  }
}
