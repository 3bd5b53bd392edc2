// A secured federation of the last release is upgraded, and moves from shared security files to
// those of each datacenter by docs/guides/security.md, under writes. It then renews its
// authorities and replaces its root by docs/guides/keys-and-certificates.md.
//   npm run e2e -- secure-move [--from COMMIT] [--checkout FOLDER]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { commandsOf, shellIn, tokenIn } from './secure-files/guide.mjs';
import { Writers } from './secure-files/writers.mjs';

const MOVE = 'security';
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

/** A client agent with the old certificate, the present root and the present gossip key gets no answer. */
async function assertOldRootIsRefused(directory, token, file) {
  const security_file = join(directory, 'stray-security.json');
  await writeFile(security_file, JSON.stringify(file));
  const config = { security_file, retry_join: SERVER_HOSTS.dc1 };
  const spec = { name: 'stray', host: '127.0.69.9', readyPath: '/v1/agent/version' };
  const stray = new AgentProcess({ ...spec, directory, token, config });
  await stray.start();
  await eventually(
    'the servers refuse the old certificate',
    async () => {
      const { status, text } = await stray.http('/v1/kv/global/probe');
      assert.notEqual(status, 200);
      assert.match(text, /certificate|authority|\bCA\b/);
      console.log(`with the old certificate: ${text.trim()}`);
    },
    30_000,
  );
  await stray.stop('SIGKILL');
}

async function run(directory, release) {
  const read = (name) => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  const init = 'konsul secure init -shared';
  const token = tokenIn(await (await shellIn(directory, release)).type(init));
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
      const printed = await type(line, line.includes('dc2') ? servers.at(-1) : first);
      console.log(`$ ${line}\n${printed}`);
      if (line.includes('-new-key=wan')) assert.match(printed, /other datacenters in this WAN/);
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
  await assert.rejects(follow(MOVE, '3.'), /These servers of dc1/);
  await hand(servers);
  await areBelowOwnAuthority(servers);
  await eventually('a client is named', () => assert.rejects(follow(MOVE, '3.'), /dc1-client-4/));
  await hand(clients);
  await areBelowOwnAuthority(clients);
  await eventually('the move ends', () => follow(MOVE, '3.'), 20_000);
  await hand([...clients, ...servers]);
  await follow(MOVE, '4.');
  await hand(agents);
  await writers.report('the move');

  for (const agent of agents) {
    assert.doesNotMatch(readFileSync(agent.logPath, 'utf8'), /restart-needed/, agent.name);
  }
  await assert.rejects(type(`konsul acl token read -self -token=${old.join_token}`, first), /403/);
  const keys = (await first.get('/v1/operator/keyring')).flatMap(({ Keys }) => Object.keys(Keys));
  const [dc1, dc2] = ['dc1', 'dc2'].map((name) => read(`konsul-${name}-server.json`));
  assert.deepEqual(keys.sort(), [dc1.gossip_key, dc2.gossip_key, dc2.wan_gossip_key].sort());
  assert.equal(new Set([...keys, old.gossip_key]).size, 4);
  const found = await type(`dig +short @${clients[0].host} -p 8600 consul.service.dc2.consul`);
  assert.equal(found.trim(), SERVER_HOSTS.dc2[0]);
  const { roots, gossip_key } = read('konsul-dc1-client.json');
  await assertOldRootIsRefused(directory, token, { ...old, roots, gossip_key });

  await follow(KEYS, "Renew a datacenter's CA");
  await hand(servers);
  // The client would renew its certificate within 36 hours.
  await rm(join(clients[0].dataDirectory, 'certificates/agent.pem'));
  await areBelowOwnAuthority(agents);
  const [replace, finish] = commandsOf(KEYS, 'Replace the root');
  await type(replace);
  await hand(agents);
  await areBelowOwnAuthority(agents);
  await type(finish, first);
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
