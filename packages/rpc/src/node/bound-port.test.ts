import cluster from 'node:cluster';
import { createServer, type Server } from 'node:net';
import { systemClock } from '@konsul/runtime';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { freeEndpoint } from '../../../../test/support/free-port.js';
import { BoundPort } from './bound-port.js';

// `examples/node-cluster.test.ts` runs real workers.
beforeEach(() => void Object.assign(cluster, { isWorker: true }));
afterEach(() => void Object.assign(cluster, { isWorker: false }));

/** A port whose binds after the first fail `failureCount` times, as while the primary holds it. */
async function portOfWorker(failureCount: number, onFailure = (): void => undefined) {
  const place = await freeEndpoint();
  const binds: unknown[] = [];
  const clock = { ...systemClock, nowMs: () => 0, schedule: soon };
  const port = new BoundPort(place, clock, () => {
    const server = createServer();
    const listen = server.listen.bind(server);
    vi.spyOn(server, 'listen').mockImplementation(((options, done): Server => {
      binds.push(options.exclusive);
      if (binds.length === 1 || binds.length > failureCount + 1) return listen(options, done);
      server.emit('error', Object.assign(new Error('in use'), { code: 'EADDRINUSE' }));
      onFailure();
      return server;
    }) as (options: { exclusive: boolean }, done: () => void) => Server as Server['listen']);
    return server;
  });
  onTestFinished(() => port.close());
  return { port, place, binds };
}

function soon(_: number, run: () => void): () => void {
  const timer = setImmediate(run);
  return () => clearImmediate(timer);
}

test('a worker binds again once for all who ask, and waits for the primary to free the port', async () => {
  const { port, place, binds } = await portOfWorker(2);
  await Promise.all([port.listen(), port.makeExclusive(), port.makeExclusive()]);
  expect(binds).toEqual([false, true, true, true]);
  expect(port.endpoint).toEqual(place);
});

test('a port that is made exclusive before it listens binds once', async () => {
  const { port, binds } = await portOfWorker(0);
  await port.makeExclusive();
  await port.listen();
  expect(binds).toEqual([true]);
});

test('a port that another worker keeps is given up', async () => {
  const { port } = await portOfWorker(Number.POSITIVE_INFINITY);
  await port.listen();
  await expect(port.makeExclusive()).rejects.toMatchObject({ code: 'EADDRINUSE' });
  expect(port.endpoint).toBeUndefined();
});

test('a port that is closed meanwhile stays closed', async () => {
  const { port, binds } = await portOfWorker(1, () => void port.close());
  await port.listen();
  await expect(port.makeExclusive()).rejects.toMatchObject({ code: 'CLOSED' });
  expect(binds).toHaveLength(2);
});
