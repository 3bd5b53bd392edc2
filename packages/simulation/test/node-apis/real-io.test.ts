import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import dgram from 'node:dgram';
import { lookupService, Resolver } from 'node:dns';
import { once } from 'node:events';
import { readFileSync, stat } from 'node:fs';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';
import { Worker } from 'node:worker_threads';
import { createGzip, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { expectWarning } from '../../../../test/support/warnings.js';
import { World } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const HOST = '127.0.0.1';
const file = new URL('../../package.json', import.meta.url);
/** As a library takes them when it loads. */
const early = {
  fetch,
  randomBytes,
  gzip: createGzip(),
  resolveTxt: Resolver.prototype.resolveTxt,
  connect: net.connect,
  tls: tls.connect,
  udp: dgram.createSocket,
};
type Cases = [string, (port: number) => unknown];

async function realServer(): Promise<{ port: number; seen: string[] }> {
  const seen: string[] = [];
  const server = http.createServer((request, response) => {
    seen.push(String(request.url));
    response.end();
  });
  await once(server.listen(0, HOST), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { port: (server.address() as AddressInfo).port, seen };
}

describe('with interceptsNodeApis', () => {
  it.each<Cases>([
    ['child_process.execFileSync is not', () => execFileSync(process.execPath, ['-v'])],
    ['new Worker is not', () => new Worker('', { eval: true })],
    ['server.listen on a handle is not', () => net.createServer().listen({ handle: {} })],
    ['socket.setBroadcast is not', () => dgram.createSocket('udp4').setBroadcast(true)],
    ['socket.bind to a descriptor is not', () => dgram.createSocket('udp4').bind({ fd: 99 })],
    [
      'sharing a port by reuseAddr or reusePort is not',
      () => [1, 2].map(() => dgram.createSocket({ type: 'udp4', reuseAddr: true }).bind(53, HOST)),
    ],
    ['Atomics.waitAsync is not', () => Reflect.apply(Atomics.waitAsync, Atomics, [])],
    ['dns.lookupService is not', () => lookupService(HOST, 80, String)],
    ['a zlib stream older than the world is not', () => early.gzip.end('x')],
    [
      'queryTxt is not',
      (port) => {
        const resolver = new Resolver({ timeout: 1, tries: 1 });
        resolver.setServers([`${HOST}:${port}`]);
        early.resolveTxt.call(resolver, 'a.test', String);
      },
    ],
    ['randomBytes .* uses the real machine', () => early.randomBytes(1, String)],
  ])('the run fails even if the node catches the error: %s', async (message, call) => {
    const { port } = await realServer();
    const world = openWorld();
    void world.runIn('a', async () => call(port)).catch(String);
    await expect(world.runAsync(10)).rejects.toThrow(new RegExp(message));
  });

  it('synchronous and offloaded work is allowed', async () => {
    const world = openWorld();
    const read: Buffer[] = [];
    world.addNode('c', async ({ offload }) => {
      read.push(gzipSync(readFileSync(file)), gzipSync(await offload(() => readFile(file))));
    });
    await world.runAsync(1);
    expect(read).toEqual(Array(2).fill(gzipSync(readFileSync(file))));
  });

  it('no request reaches a real server, even if a connection to it is open', async () => {
    const { port, seen } = await realServer();
    const url = `http://${HOST}:${port}`;
    const world = openWorld();
    await (await fetch(`${url}/before`)).text();
    await once((await once(http.get(`${url}/before`), 'response'))[0].resume(), 'close');
    for (const call of [
      () => fetch(url),
      () => early.fetch(url),
      () => once(http.get(url), 'response'),
      () => once(early.connect(port, HOST), 'connect'),
      () => once(early.tls(port, HOST), 'connect'),
    ]) {
      const outcome = await inNode<unknown>(world, 'a', call).catch(
        (error) => error.cause ?? error,
      );
      expect(String(outcome)).toContain('ECONNREFUSED 127.0.0.1');
    }
    const real = net.connect(port, HOST).on('error', String);
    await once(real, 'connect');
    expect(() => world.runIn('a', () => real.write('GET / HTTP/1.0\r\n\r\n'))).toThrow(
      'real connection',
    );
    real.destroy();
    await fetch(`${url}/after`);
    expect(seen).toEqual(['/before', '/before', '/after']);
  });

  it('no datagram reaches a real socket', async () => {
    const world = openWorld();
    const real = dgram.createSocket('udp4').bind(0, HOST);
    onTestFinished(() => void real.close());
    await once(real, 'listening');
    const { port } = real.address();
    const first = once(real, 'message');
    world.runIn('a', () => early.udp('udp4').send('inside', port, HOST));
    await world.runAsync(10);
    expect(() => world.runIn('a', () => real.send('inside', port, HOST))).toThrow(
      'real UDP socket',
    );
    real.send('outside', port, HOST);
    expect(String((await first)[0])).toBe('outside');
  });
});

describe('another world', () => {
  it.each<[string, () => unknown]>([
    ['timers/promises.setTimeout', () => sleep(1)],
    ['AbortSignal.timeout', () => AbortSignal.timeout(1)],
    ['fs.promises.readFile', () => readFile(file)],
  ])('warns of %s, also after an await', async (name, call) => {
    expectWarning(`${name} used the real machine`);
    const world = new World({ seed: 1 });
    world.addNode('a', async ({ clock }) => {
      await new Promise<void>((resolve) => clock.schedule(5, resolve));
      await call();
    });
    await world.runAsync(10);
  });

  it('warns in a synchronous run without the trap, but not of the test’s own calls or of offloaded ones', async () => {
    expectWarning('fs.stat used the real machine');
    const world = new World({ seed: 1, trapsAmbient: false });
    world.addNode('a', ({ clock }) => void clock.schedule(1, () => stat(file, String)));
    world.addNode('b', ({ offload }) => void offload(() => readFile(file)));
    world.run(5);
    await world.runAsync(10);
    await sleep(1);
    new World({ seed: 1, warnsOfRealIo: false }).addNode('a', () => sleep(1));
  });
});
