// Builds dist/konsul, a single file that runs without Node, and dist/LICENSES beside it:
//   npm run executable -- [--node PATH] [--allow-older-node] [--out FOLDER]
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { writeChunks, writeLoader } from './bundle.mjs';
import { findNode } from './find-node.mjs';

/** The mark in Node's binary that says whether a program is embedded. Source: Node's manual. */
const FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';
const root = fileURLToPath(new URL('../../', import.meta.url));
const isMac = process.platform === 'darwin';

const { values } = parseArgs({
  options: {
    node: { type: 'string' },
    'allow-older-node': { type: 'boolean' },
    out: { type: 'string' },
  },
});
const folder = resolve(values.out ?? `${root}dist`);
const name = process.platform === 'win32' ? 'konsul.exe' : 'konsul';
const work = fs.mkdtempSync(join(tmpdir(), 'konsul-executable-'));
try {
  const node = findNode(values.node, { refusesOlder: !values['allow-older-node'] });
  const licences = await writeChunks(join(work, 'chunks'));
  await writeLoader(join(work, 'konsul.cjs'));
  embed(node, join(work, name));
  fs.mkdirSync(folder, { recursive: true });
  const executable = join(folder, name);
  // Remove the old file first: Linux refuses to overwrite a program that is running.
  fs.rmSync(executable, { force: true });
  fs.copyFileSync(join(work, name), executable);
  const own = `== Konsul\n\n${fs.readFileSync(`${root}LICENSE`, 'utf8')}`;
  fs.writeFileSync(join(folder, 'LICENSES'), [own, licenceOfNode(node), licences].join('\n'));
  const [version] = execFileSync(executable, ['version'], { encoding: 'utf8' }).split('\n');
  console.log(`${executable}: ${version}, ${Math.round(fs.statSync(executable).size / 1e6)} MB`);
} catch (error) {
  console.error(`The executable was not built: ${error.message}`);
  process.exitCode = 1;
} finally {
  fs.rmSync(work, { recursive: true, force: true });
}

/** Copies Node, and embeds the loader, the chunks and their compiled code. */
function embed(node, executable) {
  // V8 accepts compiled code only with the flags that it was made with, so make it with none.
  const run = { cwd: work, env: { ...process.env, NODE_OPTIONS: '' }, stdio: 'pipe' };
  execFileSync(node, [`${root}tools/executable/compile-chunks.cjs`, 'chunks'], run);
  const assets = fs.readdirSync(join(work, 'chunks')).map((file) => [file, join('chunks', file)]);
  const settings = {
    main: 'konsul.cjs',
    output: 'blob',
    assets: Object.fromEntries(assets),
    useCodeCache: true,
    disableExperimentalSEAWarning: true,
  };
  fs.writeFileSync(join(work, 'sea.json'), JSON.stringify(settings));
  execFileSync(node, ['--experimental-sea-config', 'sea.json'], run);
  fs.copyFileSync(node, executable);
  fs.chmodSync(executable, 0o755);
  if (isMac) execFileSync('codesign', ['--remove-signature', executable]);
  // Without `strip` the file only stays larger, so ignore its failure.
  else spawnSync('strip', ['--strip-unneeded', executable]);
  // Show the output of postject only if it fails: it always warns about names of sections.
  const postject = fileURLToPath(import.meta.resolve('postject/dist/cli.js'));
  const place = ['--sentinel-fuse', FUSE, '--macho-segment-name', 'NODE_SEA'];
  const words = [postject, executable, 'NODE_SEA_BLOB', 'blob', ...place];
  execFileSync(process.execPath, words, { cwd: work, stdio: 'pipe' });
  if (isMac) execFileSync('codesign', ['--sign', '-', executable]);
}

function licenceOfNode(node) {
  const path = join(dirname(fs.realpathSync(node)), '..', 'LICENSE');
  const elsewhere = 'https://github.com/nodejs/node/blob/v24.x/LICENSE\n';
  return `== Node.js\n\n${fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : elsewhere}`;
}
