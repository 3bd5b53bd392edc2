import http from 'node:http';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import * as undici from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { expectWarning } from '../../../../test/support/warnings.js';
import { World } from '../../src/index.js';

function openWorld(answer: http.RequestListener): World {
  const world = new World({ seed: 1, interceptsNodeApis: true });
  onTestFinished(() => world.close());
  world.addNode('server', () => void http.createServer(answer).listen(80));
  for (const name of ['a', 'b']) world.addNode(name, () => undefined);
  return world;
}

const call = <Value>(world: World, name: string, work: () => Promise<Value>): Promise<Value> =>
  world.complete(world.runIn(name, work));

test('undici’s default dispatcher gives each node its own connections, and each world its timeouts', async () => {
  for (const _ of 'ab') {
    const world = openWorld(
      ({ url, socket }, response) => url === '/' && response.end(socket.remoteAddress),
    );
    const get = async (): Promise<string> => text((await undici.request('http://server')).body);
    expect([await call(world, 'a', get), await call(world, 'b', get)]).toEqual([
      '10.0.0.2',
      '10.0.0.3',
    ]);
    const stalled = call(world, 'a', () =>
      undici.request('http://server/stall', { headersTimeout: 2000 }),
    );
    await expect(stalled).rejects.toBeInstanceOf(undici.errors.HeadersTimeoutError);
    await world.close();
  }
});

test('the default dispatcher serves the handlers of undici 7, with their pauses and errors', async () => {
  const world = openWorld(({ url, socket }, response) => {
    if (url !== '/') return void socket.destroy();
    response.setHeader('name', 'value').addTrailers({ last: 'field' });
    response.write('body');
    response.end();
  });
  const callsFor = (path: string): Promise<unknown[]> =>
    new Promise((resolve) => {
      const calls: unknown[] = [];
      const handler = {
        onConnect: () => calls.push('connect'),
        onHeaders(status: number, fields: Buffer[], resume: () => void) {
          calls.push(`${status} ${fields.slice(0, 2)}`);
          setTimeout(() => calls.push('resume') && resume(), 100);
          return false;
        },
        onData: (bytes: Buffer) => calls.push(String(bytes)),
        onComplete: (trailers: Buffer[]) => resolve([...calls, String(trailers)]),
        onError: ({ message }: Error) => resolve([...calls, message]),
      };
      const request = { origin: 'http://server', path, method: 'GET' };
      undici.getGlobalDispatcher().dispatch(request, handler as never);
    });
  expect(await call(world, 'a', () => callsFor('/'))).toEqual([
    'connect',
    '200 name,value',
    'resume',
    'body',
    'last,field',
  ]);
  expect(await call(world, 'a', () => callsFor('/cut'))).toEqual(['connect', 'other side closed']);
});

test('a RetryAgent repeats a request, and warns when a later world shares undici’s timer', async () => {
  // Other tests of this process use undici on real time.
  const { reset } = createRequire(import.meta.url)('undici/lib/util/timers');
  reset();
  onTestFinished(reset);
  const run = async (): Promise<unknown[]> => {
    let count = 0;
    const world = openWorld((_, response) => response.writeHead(++count === 1 ? 503 : 200).end());
    const { status } = await call(world, 'a', () =>
      undici.fetch('http://server', { dispatcher: new undici.RetryAgent(new undici.Agent()) }),
    );
    await world.close();
    return [status, count];
  };
  expect(await run()).toEqual([200, 2]);
  expectWarning('node a used a timer of node a of an earlier world');
  expect(await run()).toEqual([200, 2]);
});

test.each([
  ['an idle connection', {}, false],
  ['its only connection idle', { connections: 1 }, false],
  ['a request on its only connection', { connections: 1 }, true],
])(
  'a shared Agent works in the next world after one has closed with %s',
  async (_, options, stalls) => {
    const { reset } = createRequire(import.meta.url)('undici/lib/util/timers');
    reset();
    onTestFinished(reset);
    expectWarning('node a used a timer of node a of an earlier world');
    const dispatcher = new undici.Agent(options);
    const get = async (url: string): Promise<string> =>
      (await undici.fetch(url, { dispatcher })).text();
    for (let count = 0; count < 4; count += 1) {
      const world = openWorld(({ url }, response) => url === '/' && response.end('ok'));
      expect(await call(world, 'a', () => get('http://server'))).toBe('ok');
      if (stalls) world.runIn('a', () => void get('http://server/stall'));
      await world.runAsync(100);
      await world.close();
    }
  },
);

test('an upgrade hands over the socket, with the bytes that came with the response', async () => {
  const world = openWorld(() => undefined);
  const answer = 'HTTP/1.1 101 Yes\r\nConnection: upgrade\r\nUpgrade: chat\r\n\r\nhello';
  world.runIn('server', () =>
    http
      .createServer()
      .on('upgrade', (_, socket) => socket.end(answer))
      .listen(81),
  );
  const received = await call(world, 'a', async () => {
    const { headers, socket } = await undici.upgrade('http://server:81', { protocol: 'chat' });
    return [headers['upgrade'], await text(socket)];
  });
  expect(received).toEqual(['chat', 'hello']);
});
