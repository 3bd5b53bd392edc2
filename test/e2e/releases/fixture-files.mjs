// Reads and writes the files of recordings.
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { ownCheckout } from '../../support/processes/agent-process.mjs';

/** Members hold nearly the same files. Brotli's window of 16 MiB sees that, and gzip's 32 KiB does not. */
const BROTLI = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };

function compress(path, content) {
  if (path.endsWith('.br')) return brotliCompressSync(content, { params: BROTLI });
  return path.endsWith('.gz') ? gzipSync(content, { level: 9 }) : content;
}

/**
 * Writes a fixture of a package: text and bytes unchanged, any other value as JSON. The file is
 * compressed if its name ends in `.gz` or `.br`.
 */
export async function writeFixture(path, value) {
  const file = join(ownCheckout, 'packages', path);
  await mkdir(dirname(file), { recursive: true });
  const isReady = typeof value === 'string' || value instanceof Uint8Array;
  const content = isReady ? value : `${JSON.stringify(value, undefined, 2)}\n`;
  await writeFile(file, compress(path, content));
}

/**
 * Every file in a directory, by its relative path: its length, and its bytes in base64 without the
 * zeros at the end, of which a log has many. Lock files of running agents are left out.
 */
export async function filesOf(directory) {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && !entry.name.endsWith('lock'));
  const pairs = files.map(async (entry) => {
    const path = join(entry.parentPath ?? entry.path, entry.name);
    const bytes = await readFile(path);
    let end = bytes.length;
    while (end > 0 && bytes[end - 1] === 0) end -= 1;
    const content = bytes.subarray(0, end).toString('base64');
    return [path.slice(directory.length + 1), { length: bytes.length, content }];
  });
  return Object.fromEntries((await Promise.all(pairs)).sort());
}
