// Bundles the program `konsul` into packages/agent/dist/cli.cjs, plus files that commands load on
// demand.
//
// Scripts run the program thousands of times, so it must start fast. The bundle therefore includes
// the code that it uses from our other packages, and is CommonJS: Node takes about three times as
// long to load an ES module, and an ES import of a built-in module loads all its lazy parts.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { writeSmallChunks } from './bundle-chunks.mjs';
import { licencesOf } from './bundle-licences.mjs';

const root = fileURLToPath(new URL('../', import.meta.url));
const agent = `${root}packages/agent`;
/** Dependencies that are bundled: zod has 95 files, and CommonJS cannot load jose on Node 20. */
const BUNDLED = /^(@konsul\/|zod$|jose$)/;

const manifest = JSON.parse(readFileSync(`${agent}/package.json`, 'utf8'));
const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }).filter(
  (name) => !BUNDLED.test(name),
);

const output = await writeSmallChunks(
  {
    input: { cli: `${agent}/src/cli/main.ts` },
    platform: 'node',
    tsconfig: `${root}tsconfig.base.json`,
    transform: { target: 'node20' },
    external: (id) => installed.some((name) => id === name || id.startsWith(`${name}/`)),
    onLog(level, log, report) {
      report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log);
    },
  },
  `${agent}/dist`,
);
const written = new Set(output.map(({ fileName }) => fileName));
for (const name of readdirSync(`${agent}/dist`)) {
  if (/^cli-.*\.cjs$/.test(name) && !written.has(name)) rmSync(`${agent}/dist/${name}`);
}
const paths = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
writeFileSync(`${agent}/dist/cli-licences.txt`, licencesOf(paths));
