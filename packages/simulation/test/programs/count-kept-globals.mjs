// Runs a program in 20 worlds, and prints the number of its starts and of the globals that stay in memory.
import { setImmediate } from 'node:timers/promises';
import { World } from '../../src/world.ts';

const starts = [];
Object.assign(Math, { starts });
for (let seed = 1; seed <= 20; seed += 1) {
  const world = new World({ seed, interceptsNodeApis: true });
  world.addProgram('a', process.argv[2]);
  await world.runAsync(25).finally(() => world.close());
}
for (let count = 0; count < 5; count += 1) {
  await setImmediate();
  globalThis.gc();
}
const kept = starts.filter((start) => start.deref() !== undefined);
console.log(JSON.stringify({ startCount: starts.length, keptCount: kept.length }));
