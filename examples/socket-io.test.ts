import { createServer } from 'node:http';
import { silentLogger, startCluster, startPrivateCluster } from '@konsul/cluster';
import { type ClusterAdapterOptions, clusterAdapter } from '@konsul/cluster/socket.io';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  type ClusterProgram,
  clusterPrograms,
  hasSignals,
} from '../test-support/cluster-programs.js';
import { freePort } from '../test-support/free-port.js';

async function connect({ url }: Pick<ClusterProgram, 'url'>, user: string, room: string) {
  const socket = io(url, { auth: { user, room }, transports: ['websocket'], forceNew: true });
  onTestFinished(() => void socket.close());
  const heard: unknown[] = [];
  socket.on('said', (...values) => heard.push(values));
  socket.on('disconnect', (reason) => heard.push(reason));
  socket.on('vote', (reply) => reply(`${user} agrees`));
  await new Promise<void>((resolve) => socket.once('connect', resolve));
  const ask = async (event: string) => (await socket.emitWithAck(event))?.sort();
  return { socket, heard, ask };
}

test.runIf(hasSignals)('rooms, broadcasts, acks and fetchSockets span three servers', async () => {
  const start = await clusterPrograms(new URL('socket-io/chat.js', import.meta.url));
  const [a, b, c] = [await start(0), await start(1), await start(2)];
  const ann = await connect(a, 'ann', 'red');
  const bob = await connect(b, 'bob', 'red');
  const cat = await connect(c, 'cat', 'red');
  const dan = await connect(c, 'dan', 'blue');
  await expect.poll(() => ann.ask('who')).toEqual(['bob', 'cat']);

  const messages = [...Array(100).keys(), { picture: Buffer.from([0, 255]) }];
  for (const message of messages) ann.socket.emit('say', message);
  ann.socket.emit('shout', 'to all');
  const inRoom = [...messages, 'to all'].map((message) => ['ann', message]);
  for (const { heard } of [bob, cat]) await expect.poll(() => heard).toEqual(inRoom);
  for (const { heard } of [ann, dan]) await expect.poll(() => heard).toEqual([['ann', 'to all']]);
  expect(await ann.ask('poll')).toEqual(['bob agrees', 'cat agrees']);

  expect(await c.end('SIGTERM')).toEqual([0, null]);
  await expect.poll(() => ann.ask('who')).toEqual(['bob']);
  expect(await ann.ask('poll')).toEqual(['bob agrees']);
});

test('a namespace may have a longer name than a topic', async () => {
  const secret = crypto.randomUUID();
  const cluster = await startCluster({ name: 'long names', secret, port: 0 });
  const [here, there] = [0, 1].map(() =>
    new Server({ adapter: clusterAdapter(cluster) }).of(`/${'x'.repeat(260)}`),
  );
  onTestFinished(async () => {
    for (const namespace of [here, there]) {
      await namespace?.adapter.close();
      await namespace?.server.sockets.adapter.close();
    }
    await cluster.close();
  });
  const heard = new Promise((resolve) => there?.once('news', resolve));
  here?.serverSideEmit('news', 'hello');
  expect(await heard).toBe('hello');
});

/** Two servers that share a topic, with a client each. The first one broadcasts. */
async function twoServers(options?: ClusterAdapterOptions) {
  const cluster = await startPrivateCluster();
  onTestFinished(() => cluster.close());
  const start = async () => {
    const port = await freePort();
    const http = createServer();
    const server = new Server(http, { adapter: clusterAdapter(cluster, options) });
    onTestFinished(() => server.close());
    await new Promise<void>((resolve) => http.listen(port, '127.0.0.1', resolve));
    const { heard } = await connect({ url: `http://127.0.0.1:${port}` }, 'ann', 'red');
    return { server, heard };
  };
  const [here, there] = [await start(), await start()];
  return { say: (value: unknown) => here.server.emit('said', value), here, there };
}

test('binary data of every kind, and toJSON, reach a distant client as they reach a near one', async () => {
  const { say, here, there } = await twoServers();
  class Money {
    readonly secret = 'not sent';
    toJSON = () => '5 EUR';
  }
  class Point {
    readonly x = 1;
  }
  const bytes = Uint8Array.of(1, 2, 3, 4);
  const cases = [
    [Buffer.from(bytes), Buffer.from(bytes)],
    [bytes.subarray(1, 3), Buffer.of(2, 3)],
    [bytes.buffer, Buffer.from(bytes)],
    [new DataView(bytes.buffer, 2), Buffer.of(3, 4)],
    [Uint16Array.of(0x0101, 0x0202), Buffer.of(1, 1, 2, 2)],
    [{ files: [{ bytes }] }, { files: [{ bytes: Buffer.from(bytes) }] }],
    [new Date(0), '1970-01-01T00:00:00.000Z'],
    [{ price: new Money() }, { price: '5 EUR' }],
    [new URL('https://example.org/a'), 'https://example.org/a'],
    [new Point(), { x: 1 }],
    [{ absent: undefined, call: () => 1, list: [undefined, Number.NaN] }, { list: [null, null] }],
    [new Map([[1, 2]]), {}],
  ];
  for (const [value] of cases) say(value);
  for (const { heard } of [here, there]) {
    await expect.poll(() => heard.length).toBe(cases.length);
    expect(heard).toEqual(cases.map(([, expected]) => [expected]));
  }
});

test('a broadcast that is too large is logged, and the next one arrives', async () => {
  const warn = vi.fn();
  const { say, there } = await twoServers({ logger: { ...silentLogger, warn } });
  for (const size of [800, 750]) say(Buffer.alloc(size * 1024));
  await expect.poll(() => there.heard.length).toBe(1);
  expect((there.heard[0] as Buffer[])[0]?.length).toBe(750 * 1024);
  expect(warn).toHaveBeenCalledExactlyOnceWith('a message has not reached the other servers', {
    reason: expect.stringContaining('1048576'),
  });
});
