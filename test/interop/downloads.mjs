// Builds the downloads of a release, and uses them as an operator does. It needs root on x64.
//   node test/interop/downloads.mjs [--full]
// Without --full, it tests the packages for x64, the list of components, the chart and the workflows.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { findPrograms } from '../support/processes/programs.mjs';
import { createBridge, lastOutputs, ROOT } from './deploy/containers.mjs';
import { checkAdvisories } from './downloads/advisories.mjs';
import { checkArm } from './downloads/arm.mjs';
import { checkChart, checkComponents, checkSums, IMAGE, WORKFLOW } from './downloads/files.mjs';
import { checkDeb, checkRpm } from './downloads/packages.mjs';
import { installPrograms, writeBaseImages, writeDebianRoot } from './downloads/preparation.mjs';
import { checkPublishing } from './downloads/publishing.mjs';
import { step } from './peers/peer-test.mjs';
import { run } from './publish/programs.mjs';

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const { values } = parseArgs({ options: { full: { type: 'boolean' }, in: { type: 'string' } } });

if (values.in !== undefined) await checkAll(values.in);
else if (process.getuid?.() !== 0 || process.arch !== 'x64') {
  console.log('SKIPPED: the downloads are tested as root on x64');
} else if (spawnSync('unshare', [...NAMESPACES, 'true']).status !== 0) {
  console.log('SKIPPED: this machine allows no namespaces');
} else await prepareAndCheck();

/** Fetches and builds everything, and then starts this program again, without a network. */
async function prepareAndCheck() {
  const programs = findPrograms('actionlint', 'helm');
  if (programs === undefined || !(await installPrograms(values.full))) return;
  process.env.PATH += delimiter + dirname(programs.helm);
  await step('actionlint passes', () => run([programs.actionlint], ROOT).then(() => {}));
  const work = mkdtempSync(join(tmpdir(), 'konsul-downloads-test-'));
  try {
    const results = await Promise.allSettled([
      step('mmdebstrap makes a Debian root', () => writeDebianRoot(`${work}/debian`)),
      step('the downloads are built', () => build(work)),
    ]);
    for (const { status, reason } of results) if (status === 'rejected') throw reason;
    const words = [...NAMESPACES, process.execPath, ...process.argv.slice(1), '--in', work];
    process.exitCode = spawnSync('unshare', words, { stdio: 'inherit' }).status ?? 1;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function build(work) {
  const choice = values.full
    ? await writeBaseImages(work)
    : ['--arch=x64', '--only=deb,rpm,sbom,chart'];
  const flags = [...choice, `--image=${IMAGE}`, `--out=${work}/downloads`];
  const env = { ...WORKFLOW, PATH: process.env.PATH };
  await run([process.execPath, 'tools/downloads/build.mjs', ...flags], ROOT, env);
}

async function checkAll(work) {
  // This program runs as PID 1, which receives only those signals for which it has a handler.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
  await createBridge();
  const quick = {
    'the checksums cover all downloads': checkSums,
    'the chart names the published image': checkChart,
    'the list of components is valid, and describes the executable': checkComponents,
    'the .deb is installed, serves a key, and is upgraded and removed': checkDeb,
    'the .rpm is installed, verified, upgraded and removed': checkRpm,
  };
  const long = {
    'the executable for arm64 joins servers on x64': checkArm,
    'a release that fails halfway is repeated, and its image serves a key': checkPublishing,
    'advisories and a security release of Node are reported': checkAdvisories,
  };
  let failedCount = 0;
  for (const [name, check] of Object.entries(values.full ? { ...quick, ...long } : quick)) {
    await step(name, () => check(work)).catch((error) => {
      console.error(`${lastOutputs()}\nNOT OK: ${name}:`, error);
      failedCount += 1;
    });
  }
  process.exit(failedCount === 0 ? 0 : 1);
}
