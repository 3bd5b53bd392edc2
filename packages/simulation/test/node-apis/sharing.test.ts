import dgram from 'node:dgram';
import http2 from 'node:http2';
import net from 'node:net';
import { expect, it } from 'vitest';
import { expectWarning } from '../../../../test/support/warnings.js';
import { inNode, openWorld } from './open-world.js';

/** Each case creates something in one node, and returns its use. */
const CASES: [string, () => () => unknown][] = [
  ['a socket', () => net.Socket.prototype.write.bind(net.connect(1).on('error', String), 'x')],
  [
    'a timer',
    () =>
      (
        (timer) => () =>
          timer.refresh()
      )(setTimeout(String, 1000)),
  ],
  ['a timer', () => clearTimeout.bind(undefined, setTimeout(String, 1000))],
  [
    'a UDP socket',
    () =>
      (
        (socket) => () =>
          socket.send('x', 1)
      )(dgram.createSocket('udp4').bind(1)),
  ],
  [
    'an HTTP/2 session',
    () => {
      const session = http2.connect('http://localhost:1');
      return () => session.request();
    },
  ],
  [
    'a BroadcastChannel',
    () => {
      const channel = new BroadcastChannel('room');
      return () => channel && new BroadcastChannel('room').postMessage('x');
    },
  ],
];

it.each(CASES)(
  'a node that uses %s of another gets a warning with both names',
  async (thing, create) => {
    const world = openWorld();
    world.runIn('a', () =>
      (thing.includes('HTTP') ? http2.createServer() : net.createServer()).listen(1),
    );
    const use = world.runIn('a', create);
    await world.runAsync(10);
    expectWarning(`node b used ${thing} of node a. `);
    world.runIn('b', use);
    await world.runAsync(20);
  },
);

it('the warning names an earlier start and an earlier world', async () => {
  const [first, second] = [openWorld(), openWorld()];
  const timer = first.runIn('a', () => setTimeout(String, 1));
  const refresh = (): unknown => timer.refresh();
  first.crash('a');
  first.restart('a');
  expectWarning('node a used a timer of an earlier start of node a');
  first.runIn('a', refresh);
  expectWarning('node a used a timer of node a of another world');
  second.runIn('a', refresh);
  await first.close();
  expectWarning('node b used a timer of node a of an earlier world');
  await inNode(second, 'b', async () => refresh());
});

it('the test may use a node’s timer, and a node may clear one of a crashed process', async () => {
  const world = openWorld();
  const fired: number[] = [];
  const timer = world.runIn('a', () => setInterval(() => fired.push(performance.now()), 10));
  await world.runAsync(5);
  timer.refresh();
  await world.runAsync(20);
  world.crash('a');
  world.restart('a');
  await inNode(world, 'a', async () => clearInterval(timer));
  expect(fired).toEqual([15]);
});
