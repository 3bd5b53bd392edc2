import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { Cancellation, systemClock } from '@konsul/runtime/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '../../../../test/support/free-port.js';
import { probeBlocked } from './blocked-probe.js';

const BLOCKED_SERVER = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:net').createServer((socket) => socket.resume());
  server.listen(0, '127.0.0.1', () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(workerData, 0, 0);
  });`;

function probe(port) {
  const [onBlocked, onEnd, signal] = [vi.fn(), vi.fn(), new Cancellation()];
  const at = { host: '127.0.0.1', port };
  const ended = probeBlocked({ clock: systemClock }, { at, onBlocked, signal }).then(onEnd);
  return { onBlocked, onEnd, signal, ended };
}

test('a probe of a blocked event loop lasts until that turns, or the signal fires', async () => {
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const thread = new Worker(BLOCKED_SERVER, { eval: true, workerData: gate, execArgv: [] });
  onTestFinished(() => thread.terminate());
  const [port] = await once(thread, 'message');
  const [kept, aborted] = [probe(port), probe(port)];
  await expect.poll(() => kept.onBlocked).toHaveBeenCalled();
  aborted.signal.abort();
  await aborted.ended;
  expect(kept.onEnd).not.toHaveBeenCalled();
  Atomics.store(gate, 0, 1);
  Atomics.notify(gate, 0);
  await kept.ended;
});

test('a port that refuses is not blocked', async () => {
  const { onBlocked, ended } = probe(await freePort());
  await ended;
  expect(onBlocked).not.toHaveBeenCalled();
});
