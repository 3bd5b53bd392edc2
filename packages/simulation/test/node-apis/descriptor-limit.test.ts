import { hasDescriptorFor } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { runWorld } from '../../src/index.js';

test("a node's listeners accept connections after the test has read its own limit of open files", async () => {
  expect(hasDescriptorFor('client')).toBe(true);
  await runWorld({ seed: 1, interceptsNodeApis: true }, async (world) => {
    world.addNode('a', () => {});
    expect(world.runIn('a', () => hasDescriptorFor('client'))).toBe(true);
  });
});
