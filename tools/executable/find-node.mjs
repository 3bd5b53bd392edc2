// Finds the Node that becomes part of the executable.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The release of Node in the downloads. Renovate proposes new ones, but cannot compute their checksums. */
export const PINNED_NODE = '26.15.1';
/** The SHA-256 of the binary in each of Node's npm packages for Linux. */
const CHECKSUMS = {
  x64: '6ed25b3b5f44fc7cc4802bd4e71535b0a55a0b693f4d60c7f134b0ee06042a33',
  arm64: '62ef2e996f2243b00e542354359321a1fad6325906847ae49f6df1db3c2b5f5b',
};
const MAJOR = Number.parseInt(PINNED_NODE, 10);

/**
 * @param {string | undefined} given - the path that the user has named.
 * @param {{ refusesOlder?: boolean }} options - whether it must be the pinned release or a later one.
 * @returns {string} the path of a Node 26: the given one, the running one, or one from npm.
 */
export function findNode(given, { refusesOlder = false } = {}) {
  const path = given ?? process.execPath;
  const version =
    given === undefined
      ? process.version
      : execFileSync(given, ['--version'], { encoding: 'utf8' }).trim();
  const isMajor = version.startsWith(`v${MAJOR}.`);
  if (isMajor && !(refusesOlder && isOlder(version.slice(1), PINNED_NODE))) return path;
  const canFetch = process.platform === 'linux' && process.arch === 'x64';
  if (given === undefined && canFetch) return fetchNode();
  if (isMajor) {
    throw new Error(
      `${path} is Node ${version}, and may lack security fixes of v${PINNED_NODE}. Name that release or a later one with --node PATH, or add --allow-older-node`,
    );
  }
  if (given !== undefined) {
    throw new Error(`--node must name Node ${MAJOR}, but ${given} is ${version}`);
  }
  throw new Error(`run this command with Node ${MAJOR}, or name one: --node PATH`);
}

/** A prerelease, such as `26.1.0-rc.1`, is older than its release. */
export function isOlder(version, release) {
  const [numbers, prerelease] = version.split('-');
  const order = numbers.localeCompare(release, 'en', { numeric: true });
  return order < 0 || (order === 0 && prerelease !== undefined);
}

/**
 * @param {'x64' | 'arm64'} arch
 * @returns {string} the path of the pinned Node for Linux.
 */
export function fetchNode(arch = 'x64') {
  const checksum = CHECKSUMS[arch];
  const name = `node-linux-${arch}@${PINNED_NODE}`;
  const folder = fileURLToPath(new URL(`../../node_modules/.cache/${name}`, import.meta.url));
  const path = `${folder}/node_modules/node-linux-${arch}/bin/node`;
  if (!existsSync(path)) {
    console.log(`Fetching ${name}`);
    mkdirSync(folder, { recursive: true });
    const options = ['--ignore-scripts', '--no-audit', '--no-fund', '--no-save', '--silent'];
    // npm refuses a package for another processor.
    if (arch !== process.arch) options.push('--force');
    execFileSync('npm', ['install', '--prefix', folder, ...options, name], { stdio: 'inherit' });
  }
  const found = createHash('sha256').update(readFileSync(path)).digest('hex');
  if (found === checksum) return path;
  throw new Error(
    `${path} has the checksum ${found}, not ${checksum}; remove ${folder} and try again`,
  );
}
