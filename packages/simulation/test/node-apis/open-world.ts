import { onTestFinished } from 'vitest';
import { World, type WorldOptions } from '../../src/index.js';
import { emptyWorld } from '../programs/program-files.js';

/** A world with the idle nodes `a` and `b`, 5 ms apart. It closes with the test. */
export function openWorld(seed = 1, options: Partial<WorldOptions> = {}): World {
  const world = new World({
    seed,
    interceptsNodeApis: true,
    link: { latency: { type: 'fixed', ms: 5 } },
    ...options,
  });
  onTestFinished(() => world.close());
  for (const name of ['a', 'b']) world.addNode(name, () => undefined);
  return world;
}

/** A world whose node `a` works in `/app`, which only its own disk has. */
export function worldWith(
  files: Record<string, string> = {},
  options: Partial<WorldOptions> = {},
): World {
  const world = emptyWorld(options);
  world.addNode('a', () => undefined, { cwd: '/app', files });
  return world;
}

export function inNode<Value>(
  world: World,
  name: string,
  work: () => Promise<Value>,
): Promise<Value> {
  return world.complete(world.runIn(name, work), 600_000);
}
