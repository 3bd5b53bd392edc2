// Three servers as the guide sets them up: its addresses, the files of `konsul secure init`, the
// user's own certificate for HTTPS, and the default timeouts of Raft.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentProcess, eventually, leaderOf } from '../../support/processes/agent-process.mjs';
import { konsul } from '../../support/processes/closed-datacenter.mjs';
import { drop } from '../../support/processes/firewall.mjs';
import { ip } from '../../support/processes/separate-network.mjs';
import { guideFile } from '../peers/guide.mjs';
import { BALANCER, INSTANCE_PREFIX, SERVICE } from './balanced-servers.mjs';

const HOSTS = ['10.0.1.1', '10.0.1.2', '10.0.1.3'];

export class GuideServers {
  /** The servers, by the names that they have in the balancer's configuration. */
  all = [];
  /** The CA and the token of the applications. */
  access;
  #directory;
  #restarting;

  constructor(directory) {
    this.#directory = directory;
  }

  /** The servers that must answer: all but one that restarts and is not ready yet. */
  get living() {
    return this.all.filter((server) => server !== this.#restarting);
  }

  /** Starts the servers, and writes the two files of certificates that the balancer needs. */
  async start() {
    const directory = this.#directory;
    const path = (name) => join(directory, name);
    const run = (...words) => konsul(words, { cwd: directory });
    for (const host of HOSTS) ip(`address add ${host}/32 dev lo`);
    ip(`address add ${INSTANCE_PREFIX}254/24 dev lo`);
    const [token] = /[0-9a-f-]{36}/.exec(await run('secure', 'init', '-datacenter=dc1'));
    await run('tls', 'ca', 'create');
    await run('tls', 'cert', 'create', '-client', `-additional-ipaddress=${BALANCER}`);
    const https = {
      cert_file: path('dc1-client-consul-0.pem'),
      key_file: path('dc1-client-consul-0-key.pem'),
    };
    const config = {
      server: true,
      bootstrap_expect: 3,
      retry_join: HOSTS,
      retry_interval: '1s',
      security_file: path('konsul-dc1-server.json'),
      tls: { https },
      agentless: { callers: [`${BALANCER}/32`], check_targets: [`${INSTANCE_PREFIX}0/24`] },
    };
    this.all = HOSTS.map(
      (host, at) => new AgentProcess({ name: `s${at + 1}`, host, directory, token, config }),
    );
    await Promise.all(this.all.map((server) => server.start()));
    await Promise.all(this.all.map(untilReady));
    const ownFiles = [https.cert_file, https.key_file].map((file) => readFileSync(file));
    writeFileSync(path('konsul.pem'), Buffer.concat(ownFiles));
    copyFileSync(join(this.all[0].dataDirectory, 'certificates/ca.pem'), path('konsul-ca.pem'));
    this.access = {
      caFile: path('consul-agent-ca.pem'),
      token: await this.#createToken({ ServiceIdentities: [{ ServiceName: SERVICE }] }),
    };
  }

  /** @returns the secret of a token with the policy that the guide to Vault gives. */
  async tokenForVault() {
    const policy = { Name: 'vault', Rules: guideFile('vault-policy.hcl') };
    await this.all[0].put('/v1/acl/policy', policy);
    return await this.#createToken({ Policies: [{ Name: 'vault' }] });
  }

  /** Moves the leadership to another server, if this one has it. */
  async makeFollower(server) {
    const isLeader = async () => (await leaderOf(server)).startsWith(`${server.host}:`);
    if (await isLeader()) await server.post('/v1/operator/raft/transfer-leader');
    await eventually(`${server.name} follows`, async () => assert(!(await isLeader())));
  }

  /** Drops all packets between one server and the others. */
  cutOff({ host }) {
    for (const other of HOSTS.filter((one) => one !== host)) {
      drop(host, other);
      drop(other, host);
    }
  }

  /** Restarts a server as the guide to upgrades says, and waits until all servers are healthy. */
  async restart(server) {
    await this.makeFollower(server);
    this.#restarting = server;
    assert.notEqual(await server.stop('SIGTERM'), 'SIGKILL', `${server.name} does not stop`);
    await server.start();
    await untilReady(server);
    this.#restarting = undefined;
    await this.untilHealthy();
  }

  untilHealthy() {
    return eventually('all servers are healthy voters', async () => {
      const { Healthy, Voters } = await this.all[0].get('/v1/operator/autopilot/state');
      assert.deepEqual([Healthy, Voters.length], [true, HOSTS.length]);
    });
  }

  /** Rejects if a server has ended by itself. */
  async stop() {
    const failed = this.all.filter(({ hasFailed }) => hasFailed).map(({ name }) => name);
    await Promise.all(this.all.map((server) => server.stop('SIGKILL')));
    assert.deepEqual(failed, [], 'servers have ended by themselves');
  }

  async #createToken(wanted) {
    const answer = await eventually('a token is made', () =>
      this.all[0].put('/v1/acl/token', wanted),
    );
    return JSON.parse(answer).SecretID;
  }
}

function untilReady(server) {
  return eventually(`${server.name} is ready`, () => server.get('/v1/status/ready'));
}
