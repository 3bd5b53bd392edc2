// Copies global data over a link whose queue another program's download keeps full.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { endProgram } from '../../test/support/processes/agent-process.mjs';
import { timeUntil } from './steps.mjs';
import { routeChangeCount, writeData } from './transfer.mjs';

const COPY_BYTES = 500_000;
/** More than the link carries during the measurement. */
const DOWNLOAD_BYTES = 100_000_000;
const GIVE_UP_MS = 180_000;

/** Starts a plain TCP transfer from the hub's address to a program in dc2. */
async function startDownload(hub, bytes) {
  const { host } = hub.agent('dc1');
  const server = createServer((socket) => {
    server.close();
    socket.on('error', () => undefined).end(Buffer.alloc(bytes));
  });
  await once(server.listen(0, host), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  const [command, ...words] = hub.entry('dc2');
  const reader = `require('net').connect(${port}, '${host}').resume()`;
  const child = spawn(command, [...words, process.execPath, '-e', reader], { stdio: 'ignore' });
  await once(server, 'connection');
  return child;
}

export async function measureBesideDownload(hub) {
  const secondsUntil = async (holds) =>
    (await timeUntil(hub, holds, { withinMs: GIVE_UP_MS })) / 1000;
  const copy = async () => {
    const isAt = await writeData(hub, 'dc1', 10_000, COPY_BYTES);
    return await secondsUntil(() => isAt('dc2'));
  };
  hub.limit(2000);
  const aloneS = await copy();
  const download = await startDownload(hub, DOWNLOAD_BYTES);
  try {
    await hub.sleep(10_000);
    const plain = await startDownload(hub, COPY_BYTES);
    const plainS = await secondsUntil(async () => plain.exitCode !== null);
    await endProgram(plain);
    const changesBefore = routeChangeCount(hub);
    return {
      'alone, s': aloneS,
      'plain TCP beside it, s': plainS,
      'beside it, s': await copy(),
      'route changes': routeChangeCount(hub) - changesBefore,
    };
  } finally {
    await endProgram(download);
  }
}
