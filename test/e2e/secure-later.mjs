// Two secured datacenters that have run alone federate by "Federate later" in docs/guides/security.md,
// and a third one is added through a network area:
//   npm run e2e -- secure-later
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentProcess, eventually } from '../support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { commandsOf, shellIn, typeUntilOk } from './secure-files/guide.mjs';

async function run(directory) {
  const { env, type } = await shellIn(directory);
  const pathOf = (datacenter, role) => join(directory, `konsul-${datacenter}-${role}.json`);
  const tokenOf = (name) =>
    JSON.parse(readFileSync(pathOf(name, 'server'), 'utf8')).management_token;
  const serverOf = (name, host) =>
    new AgentProcess({
      name,
      host,
      directory,
      token: tokenOf(name),
      config: { security_file: pathOf(name, 'server'), server: true, bootstrap_expect: 1 },
    });
  const start = (agent) => agent.start();
  const link = async (one, other) => {
    for (const [at, peer] of [
      [one, other],
      [other, one],
    ]) {
      const area = { PeerDatacenter: peer.name, RetryJoin: [peer.host] };
      await eventually(`${at.name} has the area`, () => at.post('/v1/operator/area', area));
    }
  };
  const findsPrimary = (agent) =>
    eventually(
      `DNS at ${agent.name} finds dc1`,
      async () => {
        const found = await type(`dig +short @${agent.host} -p 8600 consul.service.dc1.consul`);
        assert.equal(found.trim(), '127.0.70.1');
      },
      60_000,
    );

  await type('konsul secure init -datacenter=dc1,dc2');
  const [first, second] = [serverOf('dc1', '127.0.70.1'), serverOf('dc2', '127.0.70.2')];
  await Promise.all([first, second].map(start));
  await link(first, second);
  await second.put('/v1/kv/own', 'kept');
  await first.put('/v1/kv/global/motd', 'hello');
  const config = { security_file: pathOf('dc2', 'client'), retry_join: [second.host] };
  const client = new AgentProcess({
    name: 'client',
    host: '127.0.70.4',
    directory,
    config,
    readyPath: '/v1/status/leader',
  });
  await client.start();

  const commands = commandsOf('security', 'Federate later');
  const [changeFiles, federate, review, forget, ...shareWanKey] = commands;
  await type(changeFiles);
  for (const server of [first, second]) {
    await server.stop();
    await server.start();
  }
  env.CONSUL_HTTP_TOKEN = tokenOf('dc1');
  await eventually('dc2 joins', () => type(federate, second));
  await eventually('dc2 has the global data', async () => {
    assert.equal(await type('konsul kv get global/motd', client), 'hello\n');
  });
  assert.equal(await type('konsul kv get own', client), 'kept\n');
  for (const line of [review, forget]) await type(line, second);
  await findsPrimary(second);
  await client.stop();
  await client.start();
  await findsPrimary(client);

  env.KEY = JSON.parse(readFileSync(pathOf('dc1', 'server'), 'utf8')).wan_gossip_key;
  for (const line of shareWanKey) await type(line, second);
  await type(`konsul join -wan ${first.host}`, second);

  await type('konsul secure init -datacenter=dc3 -primary=dc1');
  const third = serverOf('dc3', '127.0.70.3');
  await third.start();
  await link(first, third);
  await findsPrimary(third);
  for (const server of [first, second, third])
    await typeUntilOk({ type }, 'konsul explain', server);
  console.log('dc2 and dc3 are members');
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-secure-later-'));
  console.log(`logs are in ${directory} until the test has passed`);
  await run(directory);
  await rm(directory, { recursive: true });
  process.exit(0);
}
