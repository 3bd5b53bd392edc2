import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import {
  applyFaultPlan,
  type CrashType,
  generateFaultPlan,
  runWorld,
  type World,
} from '../../src/index.js';

const folder = `${rootDirectory}packages/simulation/test/applications`;
const jsonServer = dirname(createRequire(`${folder}/`).resolve('json-server/package.json'));
const SERVERS = {
  'json-server': { file: `${jsonServer}/lib/cli/bin.js`, args: ['db.json', '--host', '0.0.0.0'] },
  lowdb: { file: `${folder}/lowdb.mjs`, args: [] },
  NeDB: { file: `${folder}/nedb.mjs`, args: [] },
  syncing: { file: `${folder}/syncing.mjs`, args: [] },
};
type Server = keyof typeof SERVERS;

const ITEMS = 'http://server:3000/items';
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);
const FAULTS_MS = 2000;

/** Posts items until the faults are over, and returns the ids of those that the server has acknowledged. */
async function postItems(): Promise<number[]> {
  const saved: number[] = [];
  for (let id = 1; performance.now() < FAULTS_MS + 500 || saved.length === 0; id += 1) {
    const response = await fetch(ITEMS, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ id }),
      signal: AbortSignal.timeout(300),
    }).catch(() => undefined);
    if (response?.status === 201) saved.push(id);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  return saved;
}

/** Ends with a crash, so that each seed has one. Returns the acknowledged items that the server has lost. */
async function lostItems(world: World, name: Server, crash: CrashType): Promise<number[]> {
  const { file, args } = SERVERS[name];
  world.addProgram('server', file, { args, cwd: folder, files: { 'db.json': '{"items":[]}' } });
  world.addNode('client', () => undefined);
  const plan = generateFaultPlan(world.rng('plan'), {
    nodes: ['server', 'client'],
    types: ['crash', 'partition', 'pause', 'reset', 'slow-disk'],
    durationMs: FAULTS_MS,
    faultCountMax: 6,
  }).map((planned) =>
    planned.fault.type === 'crash'
      ? { ...planned, fault: { type: 'crash' as const, node: 'server', how: crash } }
      : planned,
  );
  applyFaultPlan(world, plan);
  const saved = await world.complete(world.runIn('client', postItems));
  world.crash('server', { type: crash });
  world.restart('server');
  await world.runAsync(world.clock.nowMs() + 10_000);
  const list = async () => (await (await fetch(ITEMS)).json()) as { id: number }[];
  const items = await world.complete(world.runIn('client', list));
  return saved.filter((id) => !items.some((item) => item.id === id));
}

function run(name: Server, crash: CrashType, seed: number, checksRepeat = true) {
  return runWorld({ seed, interceptsNodeApis: true, checksRepeat }, (world) =>
    lostItems(world, name, crash),
  );
}

it.each(['json-server', 'lowdb', 'NeDB'] as const)(
  '%s keeps its items when its process is killed, repeats its seeds, and writes no real file',
  async (name) => {
    const before = readdirSync(folder);
    for (const seed of SEEDS) expect(await run(name, 'process', seed), `seed ${seed}`).toEqual([]);
    expect(readdirSync(folder)).toEqual(before);
  },
);

it('lowdb loses items at power failures, or cannot read its file afterwards', async () => {
  const hasLost = (seed: number) =>
    run('lowdb', 'power', seed, false).then(
      (lost) => lost.length > 0,
      (error) => {
        expect(error.message).toMatch(/server threw: .*JSON.*file lost db\.json/s);
        return true;
      },
    );
  const results: boolean[] = [];
  for (const seed of SEEDS) results.push(await hasLost(seed));
  expect(results).toContain(true);
});

it('a server that syncs its file and its directory loses nothing at power failures', async () => {
  for (const seed of SEEDS) expect(await run('syncing', 'power', seed), `seed ${seed}`).toEqual([]);
});
