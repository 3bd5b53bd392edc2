// Three servers with TLS and access control behind HAProxy. Konsul and Consul get the same files,
// apart from the block `agentless`.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import {
  AgentProcess,
  endProgram,
  eventually,
  startCommand,
} from '../../support/processes/agent-process.mjs';
import { konsul } from '../../support/processes/closed-datacenter.mjs';
import { ip } from '../../support/processes/separate-network.mjs';

export const SERVICE = 'orders';
export const BALANCER = '10.8.0.1';
/** The balancer's port for each of its modes. */
export const PORTS = { HTTP: 8501, TCP: 8502 };
/** The instances have the addresses that begin with this. */
export const INSTANCE_PREFIX = '10.7.0.';

const HOSTS = ['10.8.0.11', '10.8.0.12', '10.8.0.13'];
const AGENTLESS = { callers: [`${BALANCER}/32`], check_targets: [`${INSTANCE_PREFIX}0/24`] };

/** @returns the path of HAProxy, or undefined after a line that begins with SKIPPED. */
export function findHaproxy() {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  const path = folders.map((folder) => join(folder, 'haproxy')).find(existsSync);
  if (path === undefined) console.log('SKIPPED: haproxy is not installed');
  return path;
}

/** Gives this process's own network all addresses of the test. */
export function prepareNetwork() {
  ip('link set lo up');
  for (const host of [BALANCER, ...HOSTS]) ip(`address add ${host}/32 dev lo`);
  ip(`address add ${INSTANCE_PREFIX}254/24 dev lo`);
}

/** HTTP mode ends TLS, and takes turns by request. TCP mode hides the callers' addresses. */
function balancerConfig({ caFile, bothFile }) {
  const serversWith = (wordsOf) =>
    HOSTS.map((host, at) => `  server s${at} ${host}:8501 ${wordsOf(at)}`).join('\n');
  return `defaults
  balance roundrobin
  source ${BALANCER}
  retries 3
  option redispatch 1
  option httpchk GET /v1/status/leader
  timeout connect 2s
  timeout check 10s
  timeout client 2m
  timeout server 2m
listen http
  mode http
  option forwardfor
  bind ${BALANCER}:${PORTS.HTTP} ssl crt ${bothFile}
${serversWith(() => `check ssl verify required ca-file ${caFile}`)}
listen tcp
  mode tcp
  bind ${BALANCER}:${PORTS.TCP}
${serversWith((at) => `track http/s${at}`)}
`;
}

export class BalancedServers {
  #directory;
  #files;
  #agents;
  #balancer;

  /** @param consul - the path of Consul, to run in place of Konsul. */
  constructor(directory, consul) {
    this.#directory = directory;
    this.#files = {
      caFile: join(directory, 'consul-agent-ca.pem'),
      certFile: join(directory, 'dc1-server-consul-0.pem'),
      keyFile: join(directory, 'dc1-server-consul-0-key.pem'),
      bothFile: join(directory, 'balancer.pem'),
    };
    const { caFile, certFile, keyFile } = this.#files;
    /** The CA and the token of the applications. */
    this.access = { caFile, token: randomUUID() };
    const token = randomUUID();
    const config = {
      server: true,
      bootstrap_expect: 3,
      retry_join: HOSTS,
      retry_interval: '1s',
      ca_file: caFile,
      cert_file: certFile,
      key_file: keyFile,
      ports: { https: 8501 },
      verify_incoming_rpc: true,
      verify_outgoing: true,
      verify_server_hostname: true,
      encrypt: randomBytes(32).toString('base64'),
      disable_update_check: true,
      primary_datacenter: 'dc1',
      acl: { enabled: true, default_policy: 'deny', tokens: { master: token, agent: token } },
      // Only the killed leader may cause an election, not the load of this machine.
      performance: { raft_multiplier: 5 },
      ...(consul === undefined && { agentless: AGENTLESS }),
    };
    const common = { directory, token, config, programLine: consul && [consul] };
    this.#agents = HOSTS.map(
      (host, at) => new AgentProcess({ name: `server-${at + 1}`, host, ...common }),
    );
  }

  get living() {
    return this.#agents.filter(({ isRunning }) => isRunning);
  }

  async start(haproxy) {
    const cwd = this.#directory;
    await konsul(['tls', 'ca', 'create'], { cwd });
    await konsul(['tls', 'cert', 'create', '-server', `-additional-ipaddress=${BALANCER}`], {
      cwd,
    });
    await Promise.all(this.#agents.map((agent) => agent.start()));
    await this.#createToken();
    const { certFile, keyFile, bothFile } = this.#files;
    writeFileSync(bothFile, `${readFileSync(certFile)}${readFileSync(keyFile)}`);
    const path = join(cwd, 'haproxy.cfg');
    writeFileSync(path, balancerConfig(this.#files));
    this.#balancer = startCommand([haproxy, '-db', '-f', path], join(cwd, 'haproxy.log'));
    await eventually('HAProxy listens', () => {
      // The port speaks TLS, so it closes the connection instead of refusing it.
      const answer = fetch(`http://${BALANCER}:${PORTS.TCP}/`).catch(({ cause }) => cause);
      return answer.then(({ code }) => assert.notEqual(code, 'ECONNREFUSED'));
    });
  }

  /** Waits until a living server leads, and all living ones vote. */
  leader() {
    return eventually('a server leads', async () => {
      const { Servers } = await this.living[0].get('/v1/operator/raft/configuration');
      assert(Servers.filter(({ Voter }) => Voter).length >= this.living.length);
      const { Node } = Servers.find(({ Leader }) => Leader);
      return this.living.find(({ name }) => name === Node) ?? assert.fail(`${Node} is dead`);
    });
  }

  async killLeader() {
    await (await this.leader()).stop('SIGKILL');
  }

  /** Rejects if a server has ended by itself. */
  async stop() {
    const failed = this.#agents.filter(({ hasFailed }) => hasFailed).map(({ name }) => name);
    await endProgram(this.#balancer, 'SIGKILL');
    await Promise.all(this.#agents.map((agent) => agent.stop('SIGKILL')));
    assert.deepEqual(failed, [], 'servers have ended by themselves');
  }

  async #createToken() {
    const { token } = this.access;
    const body = { SecretID: token, ServiceIdentities: [{ ServiceName: SERVICE }] };
    await eventually('a token is made', () => this.#agents[0].put('/v1/acl/token', body));
    for (const { address } of this.#agents) {
      await eventually('each server has the token', async () => {
        const headers = { 'X-Consul-Token': token };
        assert((await fetch(`http://${address}/v1/acl/token/self?stale`, { headers })).ok);
      });
    }
  }
}
