// A server and a client agent of one product, with access control.
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { join } from 'node:path';
import { buffer as readBytes } from 'node:stream/consumers';
import { endProgram, eventually, startCommand } from '../../support/processes/agent-process.mjs';
import { ROOT_TOKEN } from '../consul/side.mjs';
import { callApi } from '../peers/peer-test.mjs';

const ANSWER_MS_MAX = 60_000;
const AS_ROOT = { 'X-Consul-Token': ROOT_TOKEN };

export class Datacenter {
  #processes = [];

  /** @param prefix - the first three numbers of its addresses. */
  constructor(name, prefix) {
    this.name = name;
    this.hosts = { server: `${prefix}.1`, client: `${prefix}.2` };
  }

  async start(directory, program, serverConfig = {}) {
    const configs = {
      server: { server: true, bootstrap: true, ...serverConfig },
      client: { retry_join: [this.hosts.server], retry_interval: '1s' },
    };
    for (const [role, host] of Object.entries(this.hosts)) {
      const path = join(directory, `${this.name}-${role}`);
      const tokens = { agent: ROOT_TOKEN, ...(role === 'server' && { master: ROOT_TOKEN }) };
      const config = {
        ...{ node_name: role, data_dir: path, bind_addr: host, client_addr: host },
        node_id: `0de00000-0000-4000-8000-00000000000${host.at(-1)}`,
        disable_update_check: true,
        performance: { raft_multiplier: 1 },
        acl: { enabled: true, default_policy: 'deny', tokens },
        ...configs[role],
      };
      await writeFile(`${path}.json`, JSON.stringify(config));
      const command = [...program, 'agent', `-config-file=${path}.json`];
      this.#processes.push(startCommand(command, `${path}.log`));
    }
    await eventually(`both agents of ${this.name} have registered`, async () => {
      const url = `http://${this.hosts.client}:8500/v1/catalog/nodes`;
      const nodes = await callApi('GET', url, { headers: AS_ROOT });
      const synced = nodes.filter(({ TaggedAddresses }) => TaggedAddresses?.lan);
      if (synced.length < 2) throw new Error('a first sync is outstanding');
    });
    // A server with the block `agentless` opens its HTTP port only once it can serve.
    await eventually(`the server of ${this.name} listens`, () =>
      callApi('GET', `http://${this.hosts.server}:8500/v1/status/leader`, { headers: AS_ROOT }),
    );
  }

  put(path, body) {
    return callApi('PUT', `http://${this.hosts.server}:8500/v1/${path}`, {
      body,
      headers: AS_ROOT,
    });
  }

  /** Sends exactly the given path and headers, which `fetch` would change. */
  async send(role, { method, path, headers, body = '' }) {
    const length = method === 'GET' ? {} : { 'Content-Length': Buffer.byteLength(body) };
    const sent = request({
      ...{ host: this.hosts[role], port: 8500, method, path, timeout: ANSWER_MS_MAX },
      headers: { ...headers, ...length },
    });
    sent.once('timeout', () => sent.destroy(new Error(`no answer to ${path}`)));
    const [response] = await once(sent.end(body), 'response');
    const bytes = await readBytes(response);
    return { status: response.statusCode, headers: response.headers, bytes };
  }

  async stop() {
    await Promise.all(this.#processes.map((child) => endProgram(child, 'SIGKILL')));
  }
}
