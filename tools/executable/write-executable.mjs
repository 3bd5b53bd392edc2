// Makes the single executable from a Node and the bundled program.
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { licencesOf } from '../bundle-licences.mjs';
import { writeChunks, writeLoader } from './bundle.mjs';

const NAME = process.platform === 'win32' ? 'konsul.exe' : 'konsul';
const root = fileURLToPath(new URL('../../', import.meta.url));
const isMac = process.platform === 'darwin';

/**
 * @typedef {{ folder: string, modules: string[] }} Program
 * @typedef {object} Target
 * @property {string} node the path of the Node to embed.
 * @property {string[]} [emulator] the command that runs programs of another processor.
 * @property {string} [strip] the `strip` for that processor.
 */

/**
 * @param {string} folder an empty one.
 * @returns {Promise<Program>} the same for every processor.
 */
export async function bundleProgram(folder) {
  const modules = await writeChunks(join(folder, 'chunks'));
  await writeLoader(join(folder, 'konsul.cjs'));
  return { folder, modules };
}

/**
 * Writes the executable and `LICENSES` into a folder, and runs the executable once.
 *
 * @param {Program} program
 * @param {Target} target
 * @param {string} folder
 * @returns {{ path: string, title: string }} with the first line of `konsul version`.
 */
export function writeExecutable(program, target, folder) {
  const work = fs.mkdtempSync(join(program.folder, 'embed-'));
  for (const name of ['chunks', 'konsul.cjs']) {
    fs.cpSync(join(program.folder, name), join(work, name), { recursive: true });
  }
  embed(target, work);
  fs.mkdirSync(folder, { recursive: true });
  const path = join(folder, NAME);
  // Remove the old file first: Linux refuses to overwrite a program that is running.
  fs.rmSync(path, { force: true });
  fs.copyFileSync(join(work, NAME), path);
  const own = `== Konsul\n\n${fs.readFileSync(`${root}LICENSE`, 'utf8')}`;
  const licences = [own, licenceOfNode(target.node), licencesOf(program.modules)];
  fs.writeFileSync(join(folder, 'LICENSES'), licences.join('\n'));
  const [title] = runOn(target, [path, 'version']).split('\n');
  return { path, title };
}

/**
 * Runs a program of the target's processor. V8 accepts compiled code only with the flags that it
 * was made with, so the program gets none.
 *
 * @param {Target} target
 * @param {string[]} command
 * @param {string} [cwd]
 * @returns {string} the standard output.
 */
export function runOn({ emulator = [] }, command, cwd) {
  const [program, ...words] = [...emulator, ...command];
  const env = { ...process.env, NODE_OPTIONS: '' };
  return execFileSync(program, words, { cwd, env, stdio: 'pipe', encoding: 'utf8' });
}

/** Copies Node, and embeds the loader, the chunks and their compiled code. */
function embed(target, work) {
  const { node, strip = 'strip' } = target;
  const executable = join(work, NAME);
  // Compiled code is specific to the processor, so the embedded Node makes it, if need be emulated.
  runOn(target, [node, `${root}tools/executable/compile-chunks.cjs`, 'chunks'], work);
  const assets = fs.readdirSync(join(work, 'chunks')).map((file) => [file, join('chunks', file)]);
  const bare = join(work, 'node');
  fs.copyFileSync(node, bare);
  fs.chmodSync(bare, 0o755);
  if (isMac) execFileSync('codesign', ['--remove-signature', bare]);
  // Without `strip` the file only stays larger, so ignore its failure.
  else spawnSync(strip, ['--strip-unneeded', bare]);
  const settings = {
    main: 'konsul.cjs',
    executable: bare,
    output: executable,
    assets: Object.fromEntries(assets),
    useCodeCache: true,
    disableExperimentalSEAWarning: true,
  };
  fs.writeFileSync(join(work, 'sea.json'), JSON.stringify(settings));
  runOn(target, [node, '--build-sea', 'sea.json'], work);
  if (isMac) execFileSync('codesign', ['--sign', '-', executable]);
}

function licenceOfNode(node) {
  const path = join(dirname(fs.realpathSync(node)), '..', 'LICENSE');
  const elsewhere = 'https://github.com/nodejs/node/blob/v26.x/LICENSE\n';
  return `== Node.js\n\n${fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : elsewhere}`;
}
