import fs from 'node:fs';
import { expect, it } from 'vitest';
import type { DiskSession } from '../../src/disk-session.js';
import { applyFaultPlan, generateFaultPlan, World } from '../../src/index.js';
import { emptyWorld } from '../programs/program-files.js';
import { STYLES } from './files/saving-styles.js';
import { inNode, worldWith } from './open-world.js';

const MB = 2 ** 20;

function keptBytes(world: World): number {
  const { names } = (world.disk('a').session() as DiskSession).state;
  return [...names.inodes()].reduce((sum, inode) => sum + inode.keptBytes, 0);
}

it.each(Object.entries(STYLES))('100 saves of 1 MB keep a few versions: %s', async (_, save) => {
  const world = worldWith({ db: 'old' });
  await inNode(world, 'a', async () => {
    for (let count = 1; count <= 100; count += 1)
      await save(Buffer.alloc(MB, count), count, world.disk('a'));
  });
  expect(keptBytes(world)).toBeLessThan(60 * MB);
});

it('a world without interception keeps a few versions, too', async () => {
  const world = new World({ seed: 1, warnsOfRealIo: false });
  world.addNode('a', () => undefined);
  for (let count = 1; count <= 100; count += 1)
    await STYLES['node.disk: write and rename']?.(Buffer.alloc(MB, count), count, world.disk('a'));
  expect(keptBytes(world)).toBeLessThan(60 * MB);
});

it('small appends and tiny files take little more than their bytes', () => {
  const world = worldWith();
  world.runIn('a', () => {
    for (let count = 0; count < 5000; count += 1) fs.appendFileSync('log', 'ten bytes\n');
    for (let count = 0; count < 200; count += 1) fs.writeFileSync(`f${count}`, 'ten bytes\n');
  });
  expect(keptBytes(world)).toBeLessThan(MB / 2);
});

it('a power failure leaves the synced version, the newest, or one between, and names in their order', () => {
  const world = emptyWorld();
  const found = new Set<number>();
  for (let seed = 0; seed < 40; seed += 1) {
    const name = `n${seed}`;
    world.addNode(name, () => undefined, { cwd: '/app', files: { 'a/db': '0', 'b/db': '0' } });
    world.runIn(name, () => {
      for (let count = 1; count <= 134; count += 1) {
        for (const directory of ['a', 'b']) {
          fs.writeFileSync(`tmp${count}`, `${count}`, { flush: true });
          fs.renameSync(`tmp${count}`, `${directory}/db`);
        }
      }
    });
    world.crash(name);
    const [a = 0, b = 0] = ['a/db', 'b/db'].map((path) => +world.disk(name).readFile(path, 'utf8'));
    expect([a, a - 1]).toContain(b);
    found.add(a);
  }
  const between = [...found].filter((count) => count > 0 && count < 120);
  expect([found.has(0), between.length > 0, found.has(134)]).toEqual([true, true, true]);
});

it.each([
  [1, '58f29e3e83f96843'],
  [2, '29a729a600c42975'],
  [3, 'b8212c6b49f4cb9c'],
])('seed %i gives the recorded trace', async (seed, hash) => {
  const world = emptyWorld({ seed });
  world.addProgram('a', new URL('files/saving.mjs', import.meta.url), { cwd: '/app' });
  const options = { nodes: ['a'], durationMs: 3000, faultDurationMsMax: 50 };
  applyFaultPlan(world, generateFaultPlan(world.rng('plan'), { ...options, types: ['crash'] }));
  await world.runAsync(3000);
  expect(world.traceHash()).toBe(hash);
});
