import fs from 'node:fs';
import { expect, it } from 'vitest';
import { emptyWorld, writeProgram } from '../programs/program-files.js';
import { inNode, worldWith } from './open-world.js';

it('watchers see the changes of the node’s disk', async () => {
  const world = worldWith({ 'conf/a': 'old' });
  const seen: string[] = [];
  const watcher = world.runIn('a', () => {
    fs.watchFile('conf/a', { interval: 100 }, (now, before) =>
      seen.push(`${before.size} > ${now.size}`),
    );
    return fs.watch('.', { recursive: true }, (event, name) => seen.push(`${event} ${name}`));
  });
  world.runIn('a', () => fs.appendFileSync('conf/a', 'er'));
  await world.runAsync(150);
  world.runIn('a', () => fs.unlinkSync('conf/a'));
  await world.runAsync(250);
  watcher.close();
  world.disk('a').writeFile('conf/a', 'x');
  await world.runAsync(350);
  expect(seen).toEqual(['change conf/a', '3 > 5', 'rename conf/a', '5 > 0', '0 > 1']);
});

it('the watcher of fs.promises yields changes until its signal aborts', async () => {
  const world = worldWith({ a: '' });
  const seen: unknown[] = [];
  const watching = inNode(world, 'a', async () => {
    const stop = new AbortController();
    setTimeout(() => fs.writeFileSync('b', ''), 10);
    setTimeout(() => stop.abort(), 20);
    for await (const event of fs.promises.watch('.', { signal: stop.signal })) seen.push(event);
  });
  await expect(watching).rejects.toMatchObject({ code: 'ABORT_ERR' });
  expect(seen).toEqual([{ eventType: 'rename', filename: 'b' }]);
});

it('unwatchFile removes one listener, or all', async () => {
  const world = worldWith({ a: '' });
  const seen: string[] = [];
  const [first, second] = [() => seen.push('first'), () => seen.push('second')];
  const changeAfter = async (work: () => void): Promise<string[]> => {
    world.runIn('a', work);
    world.runIn('a', () => fs.appendFileSync('a', '+'));
    await world.runAsync(world.clock.nowMs() + 150);
    return seen.splice(0);
  };
  const watch = (): void => {
    for (const listener of [first, second]) fs.watchFile('a', { interval: 100 }, listener);
  };
  expect(await changeAfter(watch)).toEqual(['first', 'second']);
  expect(await changeAfter(() => fs.unwatchFile('a', first))).toEqual(['second']);
  expect(await changeAfter(() => fs.unwatchFile('a'))).toEqual([]);
  expect(await changeAfter(watch)).toEqual(['first', 'second']);
});

it.each([
  ["watch('.')", false],
  ["watch('.').unref()", true],
  ["watch('.').unref().ref()", false],
  ["watch('.').close()", true],
  ["watch('.', { persistent: false })", true],
  ["watchFile('a', () => {})", false],
  ["watchFile('a', () => {}).unref()", true],
  ["watchFile('a', () => {}).unref().ref()", false],
  ["watchFile('a', { persistent: false }, () => {})", true],
])('after fs.%s, a program ends: %s', async (call, ends) => {
  const world = emptyWorld();
  const program = world.addProgram('a', writeProgram({ 'main.js': `require('fs').${call}` }));
  await world.runAsync(1000);
  expect(program.exitCode === 0).toBe(ends);
});
