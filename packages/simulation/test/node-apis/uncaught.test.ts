import { EventEmitter, once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import os from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import type { ResolvingHost } from '../../src/index.js';
import { openWorld } from './open-world.js';

const fail = (): never => {
  throw new Error('forgotten');
};

it.each<[string, (node: ResolvingHost) => unknown, string?]>([
  ['a socket without an error listener', () => net.connect(9, 'b'), 'ECONNREFUSED'],
  ['a throw in a timer', () => setTimeout(fail, 1)],
  ['a throw in nextTick', () => process.nextTick(fail)],
  ['a throw in a microtask', () => queueMicrotask(fail)],
  ['an unhandled rejection', () => Promise.resolve().then(fail)],
  ['a rejection that is no error', () => Promise.reject('forgotten')],
  ['a rejected offload', ({ offload }) => offload(async () => fail())],
  ['a rejected lookup', ({ lookup }) => lookup('nobody.invalid'), 'ENOTFOUND'],
  [
    'a throw in a listener of an EventTarget',
    () => AbortSignal.timeout(1).addEventListener('abort', fail),
  ],
  [
    'a throw in a listener of data',
    () => {
      net.createServer((socket) => socket.on('data', fail)).listen(1);
      net.connect(1).end('x');
    },
  ],
  [
    'an error event in a tick',
    () => process.nextTick(() => new EventEmitter().emit('error', 'forgotten')),
  ],
])('%s fails the run, and not the process', async (_, mistake, message = 'forgotten') => {
  const world = openWorld();
  world.addNode('c', (node) => void mistake(node));
  await expect(world.runAsync(100)).rejects.toMatchObject({
    code: 'NODE_FAULT',
    message: expect.stringMatching(new RegExp(`node c threw: .*${message}`)),
  });
});

it.each(['unhandledRejection', 'uncaughtException'])(
  'a listener of %s handles the errors of its own node',
  async (event) => {
    const world = openWorld();
    const seen: unknown[] = [];
    const listener = (error: Error): number => seen.push(error.message);
    onTestFinished(() => void process.off(event, listener));
    world.runIn('a', () => process.on(event, listener));
    world.runIn('a', () => void Promise.resolve().then(fail));
    await world.runAsync(100);
    world.runIn('b', () => void Promise.resolve().then(fail));
    await expect(world.runAsync(200)).rejects.toThrow('node b threw');
    expect(seen).toEqual(['forgotten']);
  },
);

it('the errors of a crashed process are ignored', async () => {
  const world = openWorld();
  world.runIn('a', () => {
    process.nextTick(fail);
    void Promise.resolve().then(fail);
  });
  world.crash('a');
  world.restart('a');
  await expect(world.runAsync(100)).resolves.toBeUndefined();
});

it('a fault of the simulator in fetch does not pass for a network error', async () => {
  const world = openWorld();
  const dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.2'));
  const request = { origin: 'http://b', path: '/', method: 'GET' };
  void world
    .runIn('a', async () => dispatcher.dispatch(request, { onFuture: String }))
    .catch(String);
  await expect(world.runAsync(100)).rejects.toThrow('the fetch of this version of Node is not');
});

it('a throw in nextTick leaves no later connection of the test inside the node', async () => {
  const failed = openWorld();
  failed.addNode('c', () => process.nextTick(fail));
  await expect(failed.runAsync(1)).rejects.toThrow('forgotten');

  const server = net.createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  net.connect((server.address() as AddressInfo).port, '127.0.0.1').end('x');
  const [socket] = await once(server, 'connection');
  const name = await new Promise((resolve) => socket.on('data', () => resolve(os.hostname())));
  expect(name).toBe(os.hostname());
});

it('a node that emits uncaughtException itself goes on inside its node', async () => {
  const world = openWorld();
  const name = world.runIn('a', () => {
    process.once('uncaughtException', String);
    process.emit('uncaughtException', new Error('reported'));
    return os.hostname();
  });
  expect(name).toBe('a');
});
