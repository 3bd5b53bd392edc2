import dgram from 'node:dgram';
import dns from 'node:dns';
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { World } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const errorOf = async (emitter: NodeJS.EventEmitter): Promise<string> =>
  (await once(emitter, 'error'))[0].code;

function echo(world: World): net.Server {
  return world.runIn('b', () =>
    net.createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(7),
  );
}

describe('node:net', () => {
  it('carries more than its buffers hold, also after the server stops listening', async () => {
    const world = openWorld();
    const server = echo(world);
    const closed = once(server, 'close');
    const answer = await inNode(world, 'a', async () => {
      const socket = net.connect(7, 'b').setNoDelay().setKeepAlive(true).unref();
      await once(socket, 'connect');
      expect([socket.localAddress, socket.remoteAddress]).toEqual(['10.0.0.1', '10.0.0.2']);
      server.close();
      socket.ref().unref();
      return text(socket.end('x'.repeat(500_000)));
    });
    expect(answer).toHaveLength(500_000);
    await world.complete(closed);
  });

  it('gives the errors of Node', async () => {
    const world = openWorld();
    echo(world);
    world.runIn('b', () => net.createServer((socket) => socket.resetAndDestroy()).listen(9));
    expect(await inNode(world, 'b', () => errorOf(net.createServer().listen(7)))).toBe(
      'EADDRINUSE',
    );
    const dial = (port: number, host: string): Promise<string> =>
      inNode(world, 'a', () => errorOf(net.connect(port, host)));
    expect(await dial(8, 'b')).toBe('ECONNREFUSED');
    expect(await dial(9, 'b')).toBe('ECONNRESET');
    expect(await dial(7, 'nobody.invalid')).toBe('ENOTFOUND');
    world.crash('b');
    expect(await dial(7, 'b')).toBe('ETIMEDOUT');
  });

  it('connects after a short cut, times out when idle, sees a crash, and connects again', async () => {
    const world = openWorld();
    echo(world);
    world.clock.schedule(500, world.partition([['a'], ['b']]));
    const socket = world.runIn('a', () => net.connect({ port: 7, host: 'b', timeout: 2000 }));
    await world.complete(once(socket, 'timeout'));
    expect(world.clock.nowMs()).toBe(3010);
    world.crash('b', { type: 'process' });
    await world.complete(new Promise((resolve) => socket.on('error', String).on('close', resolve)));
    world.restart('b');
    echo(world);
    expect(await world.complete(text(socket.connect(7, 'b').end('again')))).toBe('again');
  });

  it('gives no port to the promises of a crashed process', async () => {
    const world = openWorld();
    void world.runIn('b', () => Promise.resolve().then(() => net.createServer().listen(7)));
    world.crash('b');
    world.restart('b');
    expect(await inNode(world, 'a', () => errorOf(net.connect(7, 'b')))).toBe('ECONNREFUSED');
  });
});

it('node:dns knows the names of the world and of its nodes', async () => {
  const world = openWorld();
  world.dns.set('all.test', ['a', 'b']);
  const found = await inNode(world, 'a', () =>
    Promise.all([promisify(dns.lookup)('B'), dns.promises.lookup('all.test', { all: true })]),
  );
  expect(found.flat().map(({ address }) => address)).toEqual(['10.0.0.2', '10.0.0.1', '10.0.0.2']);
});

it('node:dgram sends, answers, connects and closes', async () => {
  const world = openWorld();
  const server: dgram.Socket = world.runIn('b', () =>
    dgram
      .createSocket('udp4', (bytes, from) => server.send([bytes, '!'], from.port, from.address))
      .bind({ port: 53 }),
  );
  expect(await inNode(world, 'b', () => errorOf(dgram.createSocket('udp4').bind(53)))).toBe(
    'EADDRINUSE',
  );
  await inNode(world, 'a', async () => {
    const socket = dgram.createSocket('udp4').unref();
    socket.send(Buffer.from('-hi-'), 1, 2, 53, 'b');
    expect(await once(socket, 'message')).toEqual([
      Buffer.from('hi!'),
      { size: 3, address: '10.0.0.2', family: 'IPv4', port: 53 },
    ]);
    socket.send('lost', 53, 'nobody.invalid');
    expect(await errorOf(socket)).toBe('ENOTFOUND');
    socket.connect(53, 'b');
    await once(socket, 'connect');
    socket.send('ho');
    expect(String((await once(socket, 'message'))[0])).toBe('ho!');
    socket.disconnect();
    await once(socket.close(), 'close');
    expect(() => socket.send('late', 53)).toThrow('Not running');
  });
});

describe('HTTP', () => {
  function serve(world: World): { url: string; server: http.Server } {
    const answer: http.RequestListener = async (request, response) => {
      if (request.url === '/old') response.writeHead(307, { location: '/' }).end();
      else if (request.url === '/stall') response.write('part');
      else response.end(`${request.socket.remoteAddress} ${await text(request)}`);
    };
    const server = world.runIn('b', () => http.createServer(answer).listen(0));
    return { url: `http://b:${(server.address() as AddressInfo).port}`, server };
  }

  it('fetch follows a redirect with its body, and gets the date of the server', async () => {
    const world = openWorld();
    const { url, server } = serve(world);
    const body = 'x'.repeat(200_000);
    await inNode(world, 'a', async () => {
      const response = await fetch(`${url}/old`, { method: 'POST', body });
      expect(response.headers.get('date')).toBe('Wed, 01 Jan 2020 00:00:00 GMT');
      expect(await response.text()).toBe(`10.0.0.1 ${body}`);
    });
    await world.complete(once(server.close(), 'close'), 100);
  });

  it('fetch goes on when Node’s list of timings is full', async () => {
    const world = openWorld();
    const { url } = serve(world);
    performance.setResourceTimingBufferSize(0);
    onTestFinished(() => performance.setResourceTimingBufferSize(250));
    expect(await inNode(world, 'a', async () => (await fetch(url)).text())).toBe('10.0.0.1 ');
  });

  it('fetch fails by its signal, and when the server is gone', async () => {
    const world = openWorld();
    const { url } = serve(world);
    const stalled = inNode(world, 'a', async () =>
      (await fetch(`${url}/stall`, { signal: AbortSignal.timeout(700) })).text(),
    );
    await expect(stalled).rejects.toThrow('aborted');
    expect(world.clock.nowMs()).toBe(700);
    world.crash('b');
    await expect(inNode(world, 'a', () => fetch(url))).rejects.toMatchObject({
      cause: { code: 'UND_ERR_CONNECT_TIMEOUT' },
    });
  });

  it.each([undefined, new http.Agent({ keepAlive: true })])(
    'each node reuses only its own connections (%#)',
    async (agent) => {
      const world = openWorld();
      const { url } = serve(world);
      const get = async (): Promise<string> => {
        const request = http.get(url, { agent });
        return `${await text((await once(request, 'response'))[0])}${request.reusedSocket}`;
      };
      const answers: string[] = [];
      for (const name of 'aba') answers.push(await inNode(world, name, get));
      expect(answers).toEqual(['10.0.0.1 false', '10.0.0.2 false', '10.0.0.1 true']);
    },
  );
});

it('an HTTP server closes its idle connections in the order of their arrival', async () => {
  const world = openWorld();
  const { accepted, closed } = await inNode(world, 'a', async () => {
    const ports = { accepted: [] as unknown[], closed: [] as unknown[] };
    const server = http.createServer((_, response) => response.end()).listen(80);
    server.on('connection', (socket) => {
      const { remotePort, destroy } = socket;
      ports.accepted.push(remotePort);
      socket.destroy = () => {
        ports.closed.push(remotePort);
        return Object.assign(socket, { destroy }).destroy();
      };
    });
    await Promise.all(Array.from({ length: 20 }, async () => (await fetch('http://a')).text()));
    server.close();
    return ports;
  });
  expect(accepted).toHaveLength(20);
  expect(closed).toEqual(accepted);
});
