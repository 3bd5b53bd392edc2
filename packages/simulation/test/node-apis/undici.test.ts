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
