import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { report } from './pairs.mjs';

const folder = (path) => fileURLToPath(new URL(path, import.meta.url));

/**
 * Builds the Go peer in `bench/peers/<name>`, whose own `go.mod` names its dependencies. Go
 * downloads them the first time.
 *
 * @returns the command that starts the peer. Without a successful build: undefined, with the reason
 * on stderr.
 */
export function goModulePeer(name) {
  const built = folder(`../node_modules/.cache/${name}`);
  mkdirSync(folder('../node_modules/.cache/'), { recursive: true });
  report(`building ${name}`);
  const { status, error, stderr } = spawnSync('go', ['build', '-o', built, '.'], {
    cwd: folder(`../peers/${name}/`),
    encoding: 'utf8',
  });
  if (status === 0) return built;
  report(`without ${name}: ${error?.message ?? stderr.trim()}`);
  return undefined;
}

/** The version of a Go library, as the `go.mod` of the peer `name` lists it. */
export function moduleVersion(name, library) {
  const text = readFileSync(folder(`../peers/${name}/go.mod`), 'utf8');
  const line = text.split('\n').find((one) => one.trim().split(' ')[0] === library);
  return line?.trim().split(' ')[1] ?? 'unknown';
}
