// Three servers and a client agent, secured by `secure init -shared`, for other projects' programs.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentProcess, eventually, leaderOf } from '../../support/processes/agent-process.mjs';
import { konsul } from '../../support/processes/closed-datacenter.mjs';
import { guideCommands, guideFile } from './guide.mjs';

const SERVER_HOSTS = ['127.0.0.11', '127.0.0.12', '127.0.0.13'];
const CLIENT_HOST = '127.0.0.14';

export class ClosedCluster {
  #directory;
  #config;
  #token;
  #serverCount = 0;
  #servers = [];

  constructor(directory, config = {}) {
    this.#config = config;
    this.#directory = directory;
  }

  /** The environment of commands that run with the first token. */
  get env() {
    return { HOME: process.env.HOME, CONSUL_HTTP_TOKEN: this.#token };
  }

  /** The values of the guide's placeholders, for a program with this token. */
  placeholders(token = '') {
    const authority = join(this.client.dataDirectory, 'certificates/ca.pem');
    return { '/etc/konsul/ca.pem': authority, TOKEN: token };
  }

  async start() {
    const said = await konsul(['secure', 'init', '-shared'], { cwd: this.#directory });
    [this.#token] = /[0-9a-f-]{36}/.exec(said);
    // The client agent listens where the guide and the commands expect it.
    this.client = this.#agent('client', {
      name: 'client',
      host: CLIENT_HOST,
      clientHost: '127.0.0.1',
    });
    await this.#startServers();
    await this.client.start();
    await this.#untilWhole();
  }

  /** Runs a command at the client agent, with the first token. */
  konsul(...words) {
    return konsul(words, { cwd: this.#directory, env: this.env });
  }

  /** Creates a policy and a token by the guide's commands. @returns the token's secret. */
  async tokenFor(program) {
    const name = `${program}-policy.hcl`;
    await writeFile(join(this.#directory, name), guideFile(name));
    let said = '';
    for (const words of guideCommands(`@${name}`)) said = await this.konsul(...words);
    return /SecretID: +(\S+)/.exec(said)[1];
  }

  /** Kills the leader, and waits for the next one. @returns the killed server. */
  async killLeader() {
    const address = await leaderOf(this.client);
    const killed = this.#servers.find(({ host }) => address.startsWith(`${host}:`));
    await killed.stop('SIGKILL');
    await eventually('another server leads', async () => {
      assert.notEqual(await leaderOf(this.client), address);
    });
    return killed;
  }

  /** Kills all servers, and starts three with other names and empty data directories. */
  async replaceServers() {
    await Promise.all(this.#servers.map((server) => server.stop('SIGKILL')));
    await this.#startServers();
    await this.#untilWhole();
  }

  /** Stops all agents. Rejects if one of them has ended by itself. */
  async stop() {
    const agents = [...this.#servers, this.client];
    const failed = agents.filter((agent) => agent.hasFailed).map(({ name }) => name);
    await Promise.all(agents.map((agent) => agent.stop('SIGKILL')));
    assert.deepEqual(failed, [], 'agents have ended by themselves');
  }

  async #startServers() {
    this.#servers = SERVER_HOSTS.map((host) => {
      this.#serverCount += 1;
      const flags = ['-server', '-bootstrap-expect=3'];
      return this.#agent('server', { name: `server-${this.#serverCount}`, host, flags });
    });
    await Promise.all(this.#servers.map((server) => server.start()));
  }

  /** Waits until the client agent's node is healthy in the catalogue: sessions depend on that. */
  #untilWhole() {
    return eventually('the client agent is in the catalogue', async () => {
      const [check] = await this.client.get('/v1/health/node/client');
      assert.equal(check?.Status, 'passing');
    });
  }

  #agent(role, spec) {
    return new AgentProcess({
      ...{ ...spec, directory: this.#directory, token: this.#token },
      config: {
        security_file: join(this.#directory, `konsul-${role}-security.json`),
        ...{ retry_join: SERVER_HOSTS, retry_interval: '1s' },
        // Only a killed leader may cause an election, not the load of this machine.
        performance: { raft_multiplier: 5 },
        ...this.#config,
      },
    });
  }
}
