// An agent of Konsul or of Consul with access control, for a large catalogue.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, startCommand } from '../../processes/agent-process.mjs';
import { getJson, ROOT_TOKEN } from './api.mjs';

/** The server that fills a catalogue. Its data directory opens only under this name and address. */
export const FIRST_SERVER = { name: 'server-1', host: '127.0.67.1' };
export const ACCESS_CONTROL = {
  enabled: true,
  default_policy: 'deny',
  tokens: { master: ROOT_TOKEN, agent: ROOT_TOKEN },
};
const START_MS_MAX = 900_000;
const LOG_CHARACTERS_MAX = 1_500;

/** The program of a built checkout, with flags for Node. */
export function konsulProgram(checkout, nodeFlags = []) {
  const path = join(checkout, 'packages/agent/bin/konsul.mjs');
  return { kind: 'konsul', command: [process.execPath, ...nodeFlags, path] };
}

/** Start it only in a network without a route, so that it cannot call out. */
export const consulProgram = (path) => ({ kind: 'consul', command: [path] });

export class CatalogueAgent {
  #child;
  #logPath;

  /**
   * Starts the process, with its data in the folder `name` of `directory`. `FIRST_SERVER` is a
   * server, and any other agent is its client.
   */
  constructor({ program, directory, name, host, settings = {} }) {
    this.name = name;
    this.host = host;
    const role =
      name === FIRST_SERVER.name
        ? { server: true, bootstrap_expect: 1 }
        : { retry_join: [FIRST_SERVER.host], retry_interval: '1s' };
    const config = {
      node_name: name,
      bind_addr: host,
      client_addr: host,
      data_dir: join(directory, name),
      primary_datacenter: 'dc1',
      disable_update_check: true,
      leave_on_terminate: false,
      acl: ACCESS_CONTROL,
      limits: { http_max_conns_per_client: 2_000 },
      // An agent that stalls under a costly watcher must not be declared failed.
      gossip_lan: { probe_interval: '10s', probe_timeout: '5s', suspicion_mult: 30 },
      performance: { raft_multiplier: 1 },
      // Consul reports its live heap only on its debug routes.
      enable_debug: program.kind === 'consul',
      ...role,
      ...settings,
    };
    const path = join(directory, `${name}.json`);
    writeFileSync(path, JSON.stringify(config));
    this.#logPath = join(directory, `${name}.log`);
    this.#child = startCommand(
      [...program.command, 'agent', `-config-file=${path}`],
      this.#logPath,
    );
  }

  get pid() {
    return this.#child.pid;
  }

  get isRunning() {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Repeats a check until it does not throw. Rejects at once when the process has ended. */
  async until(what, check) {
    await eventually(what, () => this.isRunning && check(), START_MS_MAX);
    if (this.isRunning) return;
    const log = readFileSync(this.#logPath, 'utf8');
    const reason = /^FATAL ERROR.*/m.exec(log)?.[0] ?? log.slice(-LOG_CHARACTERS_MAX);
    throw new Error(`${this.name} has ended: ${reason}`);
  }

  /** Waits until a leader answers with the node of this name. */
  async untilKnown(node = this.name) {
    await this.until(`${this.name} knows ${node}`, async () => {
      if (!(await getJson(this.host, `/v1/catalog/node/${node}`))) throw new Error('it does not');
    });
  }

  /** @param {NodeJS.Signals} signal */
  async stop(signal = 'SIGKILL') {
    if (!this.isRunning) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill(signal);
    await ended;
  }
}
