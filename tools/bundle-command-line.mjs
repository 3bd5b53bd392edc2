// Bundles the program `konsul` into packages/agent/dist/cli.chunks, from which cli.cjs loads the
// chunks that a command needs.
//
// Scripts run the program thousands of times, so it must start fast. The bundle therefore includes
// the code that it uses from other packages, and is CommonJS: Node takes about three times as
// long to load an ES module, and an ES import of a built-in module loads all its lazy parts.
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { bundleSmallChunks } from './bundle-chunks.mjs';
import { licencesOf } from './bundle-licences.mjs';

const root = fileURLToPath(new URL('../', import.meta.url));
const agent = `${root}packages/agent`;

const manifest = JSON.parse(readFileSync(`${agent}/package.json`, 'utf8'));
/**
 * Only these optional packages stay outside, and the agent loads them at its start. A package that it
 * loaded later might be gone after an upgrade, or belong to another release.
 */
const installed = Object.keys(manifest.peerDependencies);

const output = await bundleSmallChunks({
  input: { 'cli-main': `${agent}/src/cli/main.ts` },
  platform: 'node',
  tsconfig: `${root}tsconfig.base.json`,
  transform: { target: 'node26' },
  external: (id) => installed.some((name) => id === name || id.startsWith(`${name}/`)),
  onLog(level, log, report) {
    report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log);
  },
});
const places = {};
let offset = 0;
for (const { fileName, code } of output) {
  places[fileName] = [offset, code.length];
  offset += code.length;
}
const index = JSON.stringify(places);
const parts = [String(index.length).padStart(8, '0'), index, ...output.map(({ code }) => code)];
// Replace the file instead of rewriting it, since running agents have it open.
const fresh = `${agent}/dist/cli.chunks.${process.pid}`;
writeFileSync(fresh, parts.join(''));
renameSync(fresh, `${agent}/dist/cli.chunks`);
copyFileSync(`${root}tools/load-packed-chunks.cjs`, `${agent}/dist/cli.cjs`);
const paths = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
writeFileSync(`${agent}/dist/cli-licences.txt`, licencesOf(paths));
