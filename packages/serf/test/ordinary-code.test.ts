import { World } from '@konsul/simulation';
import { expect, it, onTestFinished } from 'vitest';
import { rootDirectory } from '../../../test/support/checkout.js';
import { createSerf, type Serf } from '../src/index.js';

const NAMES = ['a', 'b', 'c'];

/** Starts three members with their default clock and sockets, and crashes the last one. */
async function run<Member>(add: (world: World, name: string) => Member) {
  const world = new World({ seed: 1, interceptsNodeApis: true });
  onTestFinished(() => world.close());
  const members: Member[] = [];
  for (const name of NAMES) {
    members.push(add(world, name));
    await world.runAsync(world.clock.nowMs() + 1000);
  }
  world.crash('c');
  await world.runAsync(60_000);
  return { world, members };
}

it('runs in program files of a simulated world', async () => {
  const file = `${rootDirectory}packages/serf/test/fixtures/member-program.mjs`;
  const { world, members } = await run((at, name) => at.addProgram(name, file, { args: [name] }));
  members[0]?.kill();
  await world.runAsync(60_001);
  expect(members[0]?.stdout).toBe('a alive,b alive,c failed\n');
});

it('runs in nodes that are functions, without their clock or network', async () => {
  const serfs: Serf[] = [];
  await run((world, name) =>
    world.addNode(name, async () => {
      const serf = createSerf({
        name,
        bind: { host: '0.0.0.0', port: 7946 },
        wire: { label: 'test' },
      });
      serfs.push(serf);
      await serf.start();
      if (name !== 'a') await serf.join(['a:7946']);
    }),
  );
  const seen = serfs[0]?.members().map(({ name, status }) => `${name} ${status}`);
  expect(seen?.sort()).toEqual(['a alive', 'b alive', 'c failed']);
});
