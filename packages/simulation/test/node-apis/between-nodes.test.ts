import dgram from 'node:dgram';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import type { World } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const codeOf = (work: Promise<unknown>): Promise<unknown> => work.catch(({ code }) => code);

function tellPeer(world: World, name: string, host?: string): void {
  world.runIn(name, () =>
    net
      .createServer((socket) => socket.end(`${socket.remoteAddress} at ${socket.localAddress}`))
      .listen(7, host),
  );
}

describe('addresses', () => {
  const ask = (world: World, name: string, host: string): Promise<unknown> =>
    codeOf(inNode(world, name, () => text(net.connect(7, host))));

  it('a server on the loopback address refuses other nodes, and leaves the port free on other addresses', async () => {
    const world = openWorld();
    tellPeer(world, 'b', 'localhost');
    expect([await ask(world, 'a', 'b'), await ask(world, 'b', 'b')]).toEqual(
      Array(2).fill('ECONNREFUSED'),
    );
    tellPeer(world, 'b', 'b');
    expect(await ask(world, 'a', 'b')).toBe('10.0.0.1 at 10.0.0.2');
    expect(await ask(world, 'b', '0.0.0.0')).toBe('127.0.0.1 at 127.0.0.1');
  });

  it('a server on :: sees mapped addresses', async () => {
    const world = openWorld();
    tellPeer(world, 'b', '::');
    expect(await ask(world, 'a', 'b')).toBe('::ffff:10.0.0.1 at ::ffff:10.0.0.2');
  });

  it.each(['fd00::3', 'warehouse'])('a node can have the address %s', async (address) => {
    const world = openWorld();
    world.addNode('c', () => undefined, { address });
    tellPeer(world, 'c');
    expect(await ask(world, 'a', 'c')).toContain(`10.0.0.1 at ${address}`);
    const { eth0 } = world.runIn('c', () => os.networkInterfaces());
    expect(await ask(world, 'c', String(eth0?.[0]?.address))).toBe(`${address} at ${address}`);
  });

  it('a client goes on to the second address of a name, if the first is silent', async () => {
    const world = openWorld();
    world.addNode('c', () => undefined);
    world.dns.set('both.test', ['c', 'b']);
    world.block(['a'], ['c']);
    tellPeer(world, 'b');
    expect(await ask(world, 'a', 'both.test')).toBe('10.0.0.1 at 10.0.0.2');
    expect(world.clock.nowMs()).toBeCloseTo(net.getDefaultAutoSelectFamilyAttemptTimeout() + 10);
  });

  it('a client keeps its localPort', async () => {
    const world = openWorld();
    const server = world.runIn('b', () => net.createServer().listen(7));
    world.runIn('a', () => net.connect({ port: 7, host: 'b', localPort: 1234 }));
    expect((await world.complete(once(server, 'connection')))[0].remotePort).toBe(1234);
  });

  it('a UDP socket reaches a transport of its own host', async () => {
    const world = openWorld();
    const heard: string[] = [];
    world.addNode('c', (node) => {
      node.openDatagrams(53, (_, bytes) => void heard.push(String(Buffer.from(bytes))));
      dgram.createSocket('udp4').send('x', 53);
    });
    await world.runAsync(10);
    expect(heard).toEqual(['x']);
  });

  it('the name server has address records and reverse records', async () => {
    const world = openWorld();
    world.dns.set('all.test', ['a', 'b']);
    const answers = await inNode(world, 'a', () =>
      Promise.all(
        [
          dns.resolve4('all.test.'),
          dns.resolveAny('b'),
          dns.reverse('10.0.0.2'),
          dns.resolve6('b'),
          dns.resolveTxt('b'),
          dns.resolveSrv('nobody.invalid'),
          dns.reverse('10.9.9.9'),
          dns.lookup('b', 6),
        ].map(codeOf),
      ),
    );
    expect(answers).toEqual([
      ['10.0.0.1', '10.0.0.2'],
      [{ address: '10.0.0.2', ttl: 0, type: 'A' }],
      ['b'],
      ...['ENODATA', 'ENODATA', 'ENOTFOUND', 'ENOTFOUND', 'ENOTFOUND'],
    ]);
  });
});

describe('keepalive', () => {
  async function idleConnection(world: World): Promise<{ errors: unknown[] }> {
    const errors: unknown[] = [];
    world.runIn('b', () => net.createServer().listen(7));
    await inNode(world, 'a', () => {
      const socket = net.connect({
        port: 7,
        host: 'b',
        keepAlive: true,
        keepAliveInitialDelay: 30_000,
      });
      socket.on('error', ({ code }: NodeJS.ErrnoException) =>
        errors.push(code, Math.round(performance.now() / 1000)),
      );
      return once(socket, 'connect');
    });
    // A healthy connection has no events.
    expect(await world.runUntilAsync(() => false, Infinity)).toBe(false);
    await world.runAsync(100_000);
    return { errors };
  }

  it('finds a dead peer after ten probes', async () => {
    const world = openWorld();
    const { errors } = await idleConnection(world);
    world.crash('b');
    await world.runAsync(1e6);
    expect(errors).toEqual(['ETIMEDOUT', 130]);
  });

  it('finds a peer that has started again', async () => {
    const world = openWorld();
    const { errors } = await idleConnection(world);
    world.crash('b');
    world.restart('b');
    await world.runAsync(1e6);
    expect(errors).toEqual(['ECONNRESET', 120]);
  });

  it('sends no probes after it is turned off', async () => {
    const world = openWorld();
    world.runIn('b', () => net.createServer().listen(7));
    const socket = world.runIn('a', () => net.connect(7, 'b'));
    await world.complete(once(socket, 'connect'));
    socket.setKeepAlive(true, 1000).setKeepAlive(false);
    world.crash('b');
    await world.runAsync(1e8);
    expect(socket.destroyed).toBe(false);
  });

  it('survives a cut that ends before the last probe', async () => {
    const world = openWorld();
    const { errors } = await idleConnection(world);
    world.clock.schedule(129_000, world.partition([['a'], ['b']]));
    await world.runAsync(1e6);
    expect(errors).toEqual([]);
  });
});

describe('HTTP', () => {
  it('a server enforces its default headersTimeout, and has no events when idle', async () => {
    const world = openWorld();
    world.runIn('b', () => http.createServer().listen(80));
    const answer = await inNode(world, 'a', () => {
      const socket = net.connect(80, 'b');
      socket.write('GET / HTTP/1.1\r\n');
      return text(socket);
    });
    expect([answer.split('\r')[0], world.clock.nowMs()]).toEqual([
      'HTTP/1.1 408 Request Timeout',
      90_005,
    ]);
    expect(await world.runUntilAsync(() => false, Infinity)).toBe(false);
  });

  it.each([
    ['UND_ERR_HEADERS_TIMEOUT', () => undefined],
    ['UND_ERR_BODY_TIMEOUT', (_: unknown, response: http.ServerResponse) => response.write('x')],
  ])('fetch gives up after five minutes with %s', async (code, answer) => {
    const world = openWorld();
    world.runIn('b', () => http.createServer(answer).listen(80));
    const body = inNode(world, 'a', async () => (await fetch('http://b')).text());
    await expect(body).rejects.toMatchObject({ cause: { code } });
    expect(Math.round(world.clock.nowMs() / 1000)).toBe(300);
  });

  it('each node has its own global agent, and can replace it', async () => {
    const world = openWorld();
    const real = http.globalAgent;
    world.runIn('b', () => http.createServer((_, response) => response.end()).listen(80));
    const agent = new http.Agent();
    const used = await inNode(world, 'a', async () => {
      http.globalAgent.maxSockets = 1;
      http.globalAgent = agent;
      const request = http.get('http://b');
      await once(request, 'response');
      return Reflect.get(request, 'agent');
    });
    expect(used).toBe(agent);
    expect(http.globalAgent).toBe(real);
    expect([real.maxSockets, world.runIn('b', () => http.globalAgent.maxSockets)]).toEqual([
      Infinity,
      Infinity,
    ]);
  });
});
