import { expect, test } from 'vitest';
import { oneWayCut } from './network-faults.js';
import { World } from './world.js';

test('the cut of a port stops its streams and datagrams, and leaves other ports open', async () => {
  const world = new World({ seed: 1 });
  const { network, clock } = world;
  const arrived: string[] = [];
  const ports = [1, 2];
  for (const port of ports) {
    const data = (): void => void arrived.push(`stream ${port}`);
    await network.stream({ host: 'b', port }).listen((stream) => stream.setHandlers({ data }));
    await network.datagram({ host: 'b', port }).listen(() => arrived.push(`datagram ${port}`));
  }
  const sender = network.datagram({ host: 'a', port: 0 });
  await sender.listen(() => {});
  const dial = (port: number) =>
    network.stream({ host: 'a', port: 0 }).connect({ host: 'b', port }, { timeoutMs: 1000 });
  const streams = await world.complete(Promise.all(ports.map(dial)));

  const undo = network.cut(oneWayCut(['a'], ['b']), 1);
  for (const stream of streams) stream.write(Uint8Array.of(0));
  for (const port of ports) sender.send({ host: 'b', port }, Uint8Array.of(0));
  await expect(world.complete(dial(1))).rejects.toMatchObject({ code: 'ETIMEDOUT' });
  expect(arrived.splice(0).sort()).toEqual(['datagram 2', 'stream 2']);

  undo();
  await world.runAsync(clock.nowMs() + 1000);
  expect(arrived).toEqual(['stream 1']);
});
