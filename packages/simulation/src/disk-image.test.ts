import { expect, it } from 'vitest';
import type { SimulatedNode } from './simulated-node.js';
import { World } from './world.js';

/** Each start locks the directory, and appends the node's name to a file without a sync. */
async function boot({ name, disk }: SimulatedNode) {
  await disk.makeDirectory('/d');
  await disk.lock('/d/lock');
  const file = await disk.open('/d/f', { create: true });
  await file.write(await file.size(), new TextEncoder().encode(name));
}

async function textAt(world: World, name: string) {
  await world.settle();
  return new TextDecoder().decode(await world.disk(name).readFile('/d/f'));
}

async function savedWorld(seed = 1) {
  const world = new World({ seed });
  world.addNode('a', boot);
  await world.settle();
  return { world, image: world.disk('a').save() };
}

it('clones share neither content nor locks with the original or each other', async () => {
  const { world, image } = await savedWorld();
  expect(image.paths).toEqual(['/d/f', '/d/lock']);
  world.addNode('b', boot, { diskImage: image });
  expect(await textAt(world, 'b')).toBe('ab');
  world.addNode('c', boot, { diskImage: image });
  expect(await textAt(world, 'c')).toBe('ac');
  expect(await textAt(world, 'a')).toBe('a');
});

it('a restored disk lacks later writes, and keeps the saved ones through a power failure', async () => {
  for (let seed = 0; seed < 10; seed += 1) {
    const { world, image } = await savedWorld(seed);
    world.crash('a', { type: 'process' });
    world.restart('a');
    expect(await textAt(world, 'a')).toBe('aa');
    world.restoreDisk('a', image);
    expect(world.isRunning('a')).toBe(false);
    world.disk('a').crash();
    expect(await textAt(world, 'a')).toBe('a');
  }
});

it.each([undefined, 'b', { paths: [] }])('%j is refused as an image', async (image) => {
  const { world } = await savedWorld();
  expect(() => world.restoreDisk('a', image as never)).toThrow(/save\(\) of a disk/);
  expect(world.isRunning('a')).toBe(true);
});
