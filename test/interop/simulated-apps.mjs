// Runs large applications from npm, unchanged, in the simulator under generated faults.
//   npm run e2e -- simulated-apps [--only node-red,nest,next,pglite,moleculer] [--seeds 5] [--heap 200]
import assert from 'node:assert/strict';
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { runWorld } from '@konsul/simulation';
import { step } from './peers/peer-test.mjs';
import { installPackages } from './publish/programs.mjs';
import { moleculer } from './simulated-apps/moleculer.mjs';
import { nest } from './simulated-apps/nest.mjs';
import { next } from './simulated-apps/next.mjs';
import { nodeRed } from './simulated-apps/node-red.mjs';
import { pglite } from './simulated-apps/pglite.mjs';

const APPS = { nest, moleculer, next, 'node-red': nodeRed, pglite };
const LINK = { latency: { type: 'uniform', minMs: 1, maxMs: 10 } };
/** The code of an application is compiled and optimized during its first worlds. */
const WARM_UP_RATIO = 0.25;
const KEPT_BYTES_PER_WORLD_MAX = 100_000;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: Object.keys(APPS).join() },
    seeds: { type: 'string', default: '5' },
    heap: { type: 'string', default: '200' },
  },
});
const [seedCount, worldCount] = [Number(values.seeds), Number(values.heap)];
assert.ok(seedCount >= 1 && worldCount >= 0, '--seeds must be at least 1, and --heap at least 0');

for (const name of values.only.split(',')) {
  assert.ok(Object.hasOwn(APPS, name), `--only takes ${Object.keys(APPS).join(', ')}, not ${name}`);
  await testApp(name, APPS[name]);
}

async function testApp(name, app) {
  const modules = installPackages(app.packages);
  const project = mkdtempSync(join(modules, '../project-'));
  try {
    for (const [file, text] of Object.entries(app.files)) {
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), text);
    }
    const place = { project, modules, data: join(project, 'data') };
    await app.build?.(place);
    const before = describeFiles(dirname(modules));
    for (let seed = 1; seed <= seedCount; seed += 1) {
      await step(`${name} works after the faults of seed ${seed}, and repeats`, async () => {
        const first = await run(seed, (world) => app.run(world, place));
        assert.deepEqual(await run(seed, (world) => app.run(world, place)), first);
        return first.summary;
      });
    }
    if (app.start !== undefined && worldCount > 0)
      await step(`${worldCount} worlds of ${name} leave the heap flat`, () => testHeap(app, place));
    await step(`${name} has changed no real file in its folders`, () => {
      assert.deepEqual(describeFiles(dirname(modules)), before);
    });
  } finally {
    rmSync(project, { recursive: true });
  }
}

function run(seed, work) {
  const options = { seed, interceptsNodeApis: true, link: LINK };
  return runWorld(options, async (world) => {
    const summary = await work(world);
    return { summary, hash: world.traceHash() };
  });
}

async function testHeap(app, place) {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const heapAfter = async (count) => {
    for (let seed = 1; seed <= count; seed += 1)
      await run(seed, (world) => app.start(world, place));
    for (let round = 0; round < 3; round += 1) {
      await setImmediate();
      collect();
    }
    return process.memoryUsage().heapUsed;
  };
  const warmUpCount = Math.floor(worldCount * WARM_UP_RATIO);
  const early = await heapAfter(warmUpCount);
  const late = await heapAfter(worldCount - warmUpCount);
  const megabytes = (bytes) => `${(bytes / 1e6).toFixed(1)} MB`;
  const summary = `${megabytes(early)} after ${warmUpCount}, ${megabytes(late)} at the end`;
  assert.ok(late - early < KEPT_BYTES_PER_WORLD_MAX * (worldCount - warmUpCount), summary);
  return summary;
}

function describeFiles(folder) {
  return readdirSync(folder, { recursive: true }).map((name) => {
    const { size, ctimeMs } = lstatSync(join(folder, name));
    return `${name} ${size} ${ctimeMs}`;
  });
}
