import { Worker } from 'node:worker_threads';
import type { Endpoint } from '../core/index.js';
import { createTcpTransport } from '../node/tcp-transport.js';

/** A TCP address at which connection attempts get no answer. */
export interface SilentListener {
  readonly endpoint: Endpoint;
  close(): Promise<void>;
}

const FILLER_COUNT = 8;
const FILLER_TIMEOUT_MS = 100;

const PROGRAM = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:net').createServer();
  server.listen({ port: 0, host: workerData, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

/**
 * Creates a listener that never accepts: its thread is blocked and its queue of connections is
 * full, so the system drops further attempts. Contracts use it to test connections to an address
 * that does not answer.
 */
export async function createSilentListener(host: string): Promise<SilentListener> {
  const worker = new Worker(PROGRAM, { eval: true, workerData: host });
  const port = await new Promise<number>((resolve, reject) => {
    worker.once('message', resolve);
    worker.once('error', reject);
  });
  const endpoint = { host, port };
  const filler = createTcpTransport({ host, port: 0 });
  // Make all attempts: on a busy machine, one may time out although the queue still has room.
  const fill = (): Promise<unknown> => filler.connect(endpoint, { timeoutMs: FILLER_TIMEOUT_MS });
  await Promise.allSettled(Array.from({ length: FILLER_COUNT }, fill));
  return {
    endpoint,
    close: async () => {
      await worker.terminate();
      await filler.close();
    },
  };
}
