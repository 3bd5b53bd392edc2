import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger, startPrivateCluster } from '../../src/index.js';
import { clusterAdapter } from '../../src/socket.io/index.js';
import { receiveParts, sendInParts } from '../../src/socket.io/large-answers.js';

const cluster = await startPrivateCluster();
afterAll(() => cluster.close());

/** Two servers that share a topic, with a client each. The first one broadcasts. */
async function twoServers(options?, serverOptions?) {
  const start = async () => {
    const http = createServer();
    const server = new Server(http, {
      adapter: clusterAdapter(cluster, options),
      ...serverOptions,
    });
    onTestFinished(() => server.close());
    await once(http.listen(0, '127.0.0.1'), 'listening');
    const socket = io(`http://127.0.0.1:${http.address().port}`, {
      transports: ['websocket'],
      forceNew: true,
    });
    onTestFinished(() => void socket.close());
    const heard: unknown[] = [];
    socket.on('said', (...values) => heard.push(values));
    await once(socket, 'connect');
    return { server, heard, socket: server.sockets.sockets.get(socket.id) };
  };
  const [here, there] = [await start(), await start()];
  await expect.poll(() => here.server.sockets.adapter.serverCount()).toBe(2);
  return { say: (value: unknown) => here.server.emit('said', value), here, there };
}

test('a namespace may have a longer name than a topic', async () => {
  const { here, there } = await twoServers();
  const [near, far] = [here, there].map(({ server }) => server.of(`/${'x'.repeat(260)}`));
  const heard = new Promise((resolve) => far.once('news', resolve));
  near.serverSideEmit('news', 'hello');
  expect(await heard).toBe('hello');
});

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

test('fetchSockets and acknowledgements get answers of any size up to their limit', async () => {
  const { here, there } = await twoServers();
  for (const text of ['small', '"é😀'.repeat(200_000)]) {
    there.socket.data = { text };
    const sockets = await here.server.fetchSockets();
    expect(sockets.map(({ id }) => id)).toEqual([here.socket.id, there.socket.id]);
    expect(sockets[1].data.text === text).toBe(true);
  }
  there.server.on('ask', (reply) => reply(Buffer.alloc(2 ** 20, 7)));
  const [answer] = await here.server.serverSideEmitWithAck('ask');
  expect(answer.equals(Buffer.alloc(2 ** 20, 7))).toBe(true);
  expect(() => sendInParts(cluster, 'uid', 'x'.repeat(2 ** 25 + 1))).toThrow(
    'the limit is 33554432',
  );
});

/** A cluster whose subscriptions the test feeds. */
function fedCluster() {
  const subscriptions = [];
  const subscribe = (listener, { onGap }) => {
    const subscription = { listener, onGap };
    subscriptions.push(subscription);
    return () => subscriptions.splice(subscriptions.indexOf(subscription), 1);
  };
  return { topic: () => ({ publish() {}, subscribe }), subscriptions };
}

test('the parts of two senders stay apart, and an answer that has lost one is dropped', () => {
  const [fed, answers] = [fedCluster(), []];
  receiveParts(fed, 'uid', (text) => answers.push(text));
  const [{ listener, onGap }] = fed.subscriptions;
  const feed = (sender, ...parts) => {
    for (const index of parts) listener([index, 3, sender + index], { sender });
  };
  feed('a', 0, 1);
  feed('b', 0, 0, 1, 2);
  feed('a', 2, 0, 2, 2, 0, 1);
  onGap({ sender: 'a' });
  feed('a', 2);
  expect(answers).toEqual(['b0b1b2', 'a0a1a2']);
});

test('a gap goes to onGap or to the log, and a closed server has no subscription', async () => {
  const [fed, onGap, warn] = [fedCluster(), vi.fn(), vi.fn()];
  for (const options of [{ onGap }, { logger: { ...silentLogger, warn } }]) {
    const { adapter } = new Server({ adapter: clusterAdapter(fed, options) }).sockets;
    for (const subscription of fed.subscriptions) subscription.onGap({ sender: 'a' });
    await adapter.close();
    expect(fed.subscriptions).toEqual([]);
  }
  const source = { sender: 'a', namespace: '/' };
  expect(onGap).toHaveBeenCalledExactlyOnceWith(source);
  expect(warn).toHaveBeenCalledExactlyOnceWith('broadcasts may have been lost', source);
});

test('connectionStateRecovery gets one warning for each server', async () => {
  const warn = vi.fn();
  const options = { logger: { ...silentLogger, warn } };
  const { here } = await twoServers(options, { connectionStateRecovery: {} });
  here.server.of('/other');
  const warning = [expect.stringContaining('connectionStateRecovery has no effect')];
  expect(warn.mock.calls).toEqual([warning, warning]);
});
