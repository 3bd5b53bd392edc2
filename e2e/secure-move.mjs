// A secured federation of the last release is upgraded, and moves to the security files of each
// datacenter by docs/guides/move-security-files.md, under writes. It then renews its authorities and
// replaces its root by docs/guides/keys-and-certificates.md.
//   npm run e2e -- secure-move [--from COMMIT] [--checkout FOLDER]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually } from '../test-support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../test-support/processes/separate-network.mjs';
import { builtRelease, LAST_RELEASE } from './releases/build-release.mjs';
import { commandsOf, shellIn, tokenIn } from './secure-files/guide.mjs';
import { Writers } from './secure-files/writers.mjs';

const MOVE = 'move-security-files';
const KEYS = 'keys-and-certificates';
const SERVER_HOSTS = { dc1: ['127.0.69.1', '127.0.69.2', '127.0.69.3'], dc2: ['127.0.69.11'] };
const CLIENT_HOSTS = { dc1: '127.0.69.4', dc2: '127.0.69.14' };

function agentsOf(directory, token) {
  const agent = (datacenter, role, host, more) => {
    const name = `${datacenter}-${role}-${host.split('.').at(-1)}`;
    const securityPath = join(directory, `${name}-security.json`);
    const config = {
      datacenter,
      security_file: securityPath,
      retry_join: SERVER_HOSTS[datacenter],
      retry_interval: '1s',
      // All agents share this machine, and its load must cause no election.
      performance: { raft_multiplier: 5 },
      ...more,
    };
    const made = new AgentProcess({ name, host, directory, token, config });
    return Object.assign(made, { datacenter, role, securityPath });
  };
  const federated = {
    server: true,
    primary_datacenter: 'dc1',
    retry_join_wan: Object.values(SERVER_HOSTS).flat(),
    retry_interval_wan: '1s',
  };
  return {
    servers: Object.entries(SERVER_HOSTS).flatMap(([name, hosts]) =>
      hosts.map((host) =>
        agent(name, 'server', host, { ...federated, bootstrap_expect: hosts.length }),
      ),
    ),
    clients: Object.entries(CLIENT_HOSTS).map(([name, host]) => agent(name, 'client', host)),
  };
}

/** Resolves with whether a server answers a caller that has the certificate of a security file. */
function isAccepted({ host }, { certificate: cert, key }) {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 8300, cert, key, rejectUnauthorized: false });
    socket.setTimeout(3000, () => resolve(true, socket.destroy()));
    socket.on('error', () => resolve(false)).on('close', () => resolve(false));
    socket.resume();
  });
}

async function run(directory, release) {
  const read = (name) => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  const token = tokenIn(await (await shellIn(directory, release)).type('konsul secure init'));
  const { env, type } = await shellIn(directory);
  env.CONSUL_HTTP_TOKEN = token;
  const { servers, clients } = agentsOf(directory, token);
  const agents = [...servers, ...clients];
  const [first] = servers;
  const isWhole = () =>
    eventually('all agents serve', async () => {
      assert.equal((await first.get('/v1/operator/autopilot/health')).FailureTolerance, 1);
      for (const client of clients) await client.put('/v1/kv/global/probe', client.name);
    });
  /** Types the commands of a section, each at an agent of the datacenter whose files it names. */
  const follow = async (guide, heading) => {
    for (const line of commandsOf(guide, heading)) {
      console.log(`$ ${line}\n${await type(line, line.includes('dc2') ? servers.at(-1) : first)}`);
    }
  };
  const hand = async (some) => {
    for (const agent of some) {
      const { datacenter, role, securityPath } = agent;
      await copyFile(join(directory, `konsul-${datacenter}-${role}.json`), securityPath);
      await type('konsul reload', agent);
    }
  };
  const areBelowOwnAuthority = (some) =>
    eventually('the agents have certificates of their datacenter', () => {
      for (const { datacenter, dataDirectory, name } of some) {
        const own = new X509Certificate(
          readFileSync(join(dataDirectory, 'certificates/agent.pem')),
        );
        const { publicKey } = new X509Certificate(
          read(`konsul-${datacenter}-server.json`).certificate,
        );
        assert.ok(own.verify(publicKey), name);
      }
    });

  for (const { role, securityPath } of agents) {
    await copyFile(join(directory, `konsul-${role}-security.json`), securityPath);
  }
  await Promise.all(agents.map((agent) => agent.start(release)));
  await isWhole();
  const writers = new Writers(clients);
  for (const agent of agents) {
    await agent.stop();
    await agent.start();
    await isWhole();
  }
  await writers.report('the upgrade', { mayFail: true });

  const old = read('konsul-client-security.json');
  await follow(MOVE, '1.');
  await hand(servers);
  await areBelowOwnAuthority(servers);
  await assert.rejects(follow(MOVE, '3.'), /dc1-client-4/);
  await hand(clients);
  await areBelowOwnAuthority(clients);
  assert.ok(await isAccepted(first, old), 'the old root counts until the end of the move');
  await eventually('the move ends', () => follow(MOVE, '3.'), 20_000);
  await hand([...clients, ...servers]);
  await follow(MOVE, '4.');
  await hand(agents);
  await writers.report('the move');

  for (const server of servers) assert.ok(!(await isAccepted(server, old)), server.name);
  await assert.rejects(type(`konsul acl token read -self -token=${old.join_token}`, first), /403/);
  const keys = (await first.get('/v1/operator/keyring')).flatMap(({ Keys }) => Object.keys(Keys));
  const [dc1, dc2] = ['dc1', 'dc2'].map((name) => read(`konsul-${name}-server.json`));
  assert.deepEqual(keys.sort(), [dc1.gossip_key, dc2.gossip_key, dc2.wan_gossip_key].sort());
  assert.equal(new Set([...keys, old.gossip_key]).size, 4);
  const found = await type(`dig +short @${clients[0].host} -p 8600 consul.service.dc2.consul`);
  assert.equal(found.trim(), SERVER_HOSTS.dc2[0]);

  await follow(KEYS, "Renew a datacenter's authority");
  await hand(servers);
  await areBelowOwnAuthority(servers.filter(({ datacenter }) => datacenter === 'dc1'));
  const [replace, finish] = commandsOf(KEYS, 'Replace the root');
  await type(replace);
  await hand(agents);
  // Clients would renew their certificates within 36 hours.
  for (const { dataDirectory } of clients) await rm(join(dataDirectory, 'certificates/agent.pem'));
  await areBelowOwnAuthority(agents);
  await type(finish);
  await hand([...clients, ...servers]);
  await writers.report('a renewal and a new root');

  await writers.stop();
  await Promise.all(agents.map((agent) => agent.stop()));
  await Promise.all(agents.map((agent) => agent.start()));
  await isWhole();
  await writers.checkAll();
}

const text = { type: 'string' };
const options = { from: text, checkout: text, 'in-own-network': { type: 'boolean' } };
const { from = LAST_RELEASE, checkout } = parseArgs({ options }).values;
// Building needs the registry, so it comes before the network of its own.
const release = checkout ?? (await builtRelease(from, console.log));
if (isInOwnNetwork()) {
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-secure-move-'));
  console.log(`logs are in ${directory} until the test has passed`);
  await run(directory, release);
  await rm(directory, { recursive: true });
  process.exit(0);
}
