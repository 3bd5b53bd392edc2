import os from 'node:os';
import { expect, it } from 'vitest';
import { emptyWorld } from '../programs/program-files.js';

it('the callbacks of a node’s clock and streams run inside that node', async () => {
  const world = emptyWorld();
  const seen = new Set<string>();
  const note = (event: string) => (): void => void seen.add(`${event} in ${os.hostname()}`);
  world.addNode('server', async ({ stream }) => {
    await stream(7).listen((accepted) => {
      const end = (): void => {
        note('end')();
        accepted.end();
      };
      accepted.setHandlers({ data: note('data'), end, close: note('close') });
    });
  });
  world.addNode('client', async ({ clock, stream }) => {
    clock.defer(note('defer'));
    clock.schedule(clock.nowMs() + 10, note('timer'));
    const connection = await stream(8).connect(
      { host: world.addressOf('server'), port: 7 },
      { timeoutMs: 50 },
    );
    connection.setHandlers({ data: note('data') });
    connection.write(new Uint8Array(1));
    connection.end();
  });
  await world.runAsync(100);
  expect([...seen].sort()).toEqual([
    'close in server',
    'data in server',
    'defer in client',
    'end in server',
    'timer in client',
  ]);
});
