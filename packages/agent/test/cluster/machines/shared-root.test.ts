import { rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import { fleetOfThisFile } from './fleet.js';
import { startLateAgent } from './late-agent.js';

const fleet = await fleetOfThisFile(166);
const next = await fleetOfThisFile(167);
const SERVER = 'konsul-server-security.json';
const CLIENT = 'konsul-client-security.json';

type Fields = { readonly roots: readonly string[]; certificate?: string; key?: string };

async function edit(fieldsOf: (present: Fields, fresh: Fields) => Partial<Fields>): Promise<void> {
  for (const name of [SERVER, CLIENT]) {
    const present = await fleet.read(name);
    await fleet.write(name, { ...present, ...fieldsOf(present, await next.read(name)) });
  }
}

test('a server with a shared file keeps a root that a client agent needs', async () => {
  await Promise.all([fleet.init('-shared'), next.init('-shared')]);
  const server = await startLateAgent(fleet, { name: 'server', at: 1, file: SERVER });
  const client = await startLateAgent(fleet, { name: 'web', at: 2, file: CLIENT });
  const restartBoth = async (): Promise<void> => {
    await Promise.all([server.restart(), client.restart()]);
    await eventually(() => fleet.call('PUT /v1/kv/a', { at: 2 }));
  };
  await client.running.logs('this agent has a new certificate');

  await edit((present, fresh) => ({ roots: [...present.roots, ...fresh.roots] }));
  await Promise.all([server.hand(), client.hand()]);
  await restartBoth();
  await edit((_, { certificate = '', key = '' }) => ({ certificate, key }));
  await server.hand();
  await restartBoth();
  await client.reload();

  await edit((_, { roots }) => ({ roots }));
  await expect(server.reload()).rejects.toThrow(
    'would cut off web of dc1: the certificate is below an old root',
  );
  await client.stop();
  await rm(fleet.path(`${client.running.data}/certificates/agent.pem`));
  await client.restart();
  await client.running.logs('this agent has a new certificate');
  await server.reload();
  await client.reload();
  await restartBoth();
});
