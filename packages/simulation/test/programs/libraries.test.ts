import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { emptyWorld } from './program-files.js';

const folder = `${rootDirectory}packages/simulation/test/programs/libraries`;

/** Crashes a client and then the server, and returns the hash of the trace. */
async function run(serverFile: string, clientFile: string, seed: number): Promise<string> {
  const world = emptyWorld({ seed, link: { latency: { type: 'uniform', minMs: 1, maxMs: 10 } } });
  const server = world.addProgram('server', `${folder}/${serverFile}`, { args: ['server'] });
  await world.runAsync(100);
  const clients = ['a', 'b'].map((name) => world.addProgram(name, `${folder}/${clientFile}`));
  const printedIn = async (ms: number): Promise<string[]> => {
    const before = clients.map(({ stdout }) => stdout.length);
    await world.runAsync(world.clock.nowMs() + ms);
    return clients.map(({ stdout }, index) => stdout.slice(before[index]));
  };
  const counts = expect.stringMatching(/^(\d+\n){3,}$/);

  expect(await printedIn(3000)).toEqual([counts, counts]);
  world.crash('a');
  expect(await printedIn(3000)).toEqual(['', counts]);
  world.crash('server', { type: 'process' });
  expect(await printedIn(2000)).toEqual(['', expect.stringMatching(/error\n$/)]);
  world.restart('server');
  expect(await printedIn(6000)).toEqual(['', expect.stringMatching(/^(error\n)*1\n2\n/)]);
  if (serverFile.startsWith('fastify'))
    expect(server.stdout).toMatch(/"hostname":"server".*"msg":"request completed"/);
  await world.close();
  return world.traceHash();
}

it.each([
  ['fastify-server.mjs', 'undici-client.mjs'],
  ['express-server.mjs', 'undici-client.mjs'],
  ['grpc.mjs', 'grpc.mjs'],
  ['ws.mjs', 'ws.mjs'],
])('%s and %s repeat their trace, and a crash ends only its node', async (server, client) => {
  const first = await run(server, client, 1);
  expect(await run(server, client, 2)).not.toBe(first);
  expect(await run(server, client, 1)).toBe(first);
});

it("undici's headersTimeout fires in every world", async () => {
  for (const seed of [1, 2]) {
    const world = emptyWorld({ seed });
    world.addNode(
      'server',
      () => void createServer((socket) => socket.on('error', () => {})).listen(80),
    );
    const client = world.addProgram('client', `${folder}/headers-timeout.mjs`);
    await world.runAsync(5000);
    expect(client.stdout).toBe('UND_ERR_HEADERS_TIMEOUT\n');
    await world.close();
  }
});
