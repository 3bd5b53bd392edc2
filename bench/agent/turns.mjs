// Measures how long a request blocks the event loop of an agent; see ../README.md.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, openSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { HttpConnection, requestJson } from '../../test-support/load/http-connection.mjs';
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { compare } from '../harness/series.mjs';

const options = readOptions({
  runs: 1,
  tries: 5,
  nodes: 20_000,
  instances: 50_000,
  checks: 100_000,
  host: '127.0.0.1',
  port: 27_800,
  /** The data directory of a server that was filled before. */
  data: '',
});

const WRITER_COUNT = 64;
const START_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;
/**
 * This service has an instance on every node. The other instances belong to services with ten
 * instances each.
 */
const LARGE_SERVICE = 'web';
const SMALL_SERVICE_SIZE = 10;

const near = 'near=node-7';
const ofFew = encodeURIComponent('ServiceTags contains "v7"');

const requests = {
  nodes: '/v1/catalog/nodes',
  'nodes, near': `/v1/catalog/nodes?${near}`,
  'nodes, none of that meta': '/v1/catalog/nodes?node-meta=rack:none',
  services: '/v1/catalog/services',
  'services, filter': `/v1/catalog/services?filter=${ofFew}`,
  'service instances': `/v1/catalog/service/${LARGE_SERVICE}`,
  'service instances, near': `/v1/catalog/service/${LARGE_SERVICE}?${near}`,
  'service instances, filter': `/v1/catalog/service/${LARGE_SERVICE}?filter=${ofFew}`,
  'service health': `/v1/health/service/${LARGE_SERVICE}`,
  'service health, passing': `/v1/health/service/${LARGE_SERVICE}?passing`,
  'service health, near': `/v1/health/service/${LARGE_SERVICE}?${near}`,
  'service checks': `/v1/health/checks/${LARGE_SERVICE}`,
  'all checks': '/v1/health/state/any',
  'all checks, near': `/v1/health/state/any?${near}`,
  'checks of a node': '/v1/health/node/node-7',
  'a small service': '/v1/health/service/app-7',
  coordinates: '/v1/coordinate/nodes',
};

const PORTS = ['http', 'dns', 'server', 'serf_lan', 'serf_wan'];

/** An agent process that reports the longest turn of its event loop. */
class ProbedAgent {
  #child;
  http;

  constructor(directory, number, settings) {
    const first = options.port + number * PORTS.length;
    const ports = Object.fromEntries(PORTS.map((name, at) => [name, first + at]));
    const file = `${directory}/${number}.json`;
    const configuration = {
      node_name: `agent-${number}`,
      data_dir: `${directory}/${number}`,
      bind_addr: options.host,
      client_addr: options.host,
      log_level: 'ERROR',
      limits: { http_max_conns_per_client: 2_000 },
      ports: { ...ports, https: -1, grpc: -1 },
      ...settings,
    };
    writeFileSync(file, JSON.stringify(configuration));
    const log = openSync(`${directory}/${number}.log`, 'a');
    const bin = fileURLToPath(new URL('../../packages/agent/bin/konsul.mjs', import.meta.url));
    const probe = new URL('turn-probe.mjs', import.meta.url).href;
    this.#child = spawn(
      process.execPath,
      ['--import', probe, bin, 'agent', `-config-file=${file}`],
      { stdio: ['ignore', log, log, 'ipc'] },
    );
    this.http = { host: options.host, port: first };
  }

  /** Starts a new measurement. */
  async watch() {
    await this.#send('watch');
  }

  /** The longest turn of the agent's event loop since `watch` was called. */
  longestTurnMs() {
    return this.#send('tell');
  }

  async #send(word) {
    const answer = once(this.#child, 'message');
    this.#child.send(word);
    const [longestMs] = await answer;
    return longestMs;
  }

  async isReady() {
    const endAtMs = performance.now() + START_TIMEOUT_MS;
    for (;;) {
      try {
        return await requestJson(this.http, 'PUT', '/v1/kv/bench/ready', 'x');
      } catch (error) {
        if (performance.now() > endAtMs) throw error;
        await sleep(POLL_INTERVAL_MS);
      }
    }
  }

  async stop() {
    if (this.#child.exitCode !== null) return;
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }
}

/** The body of a request that registers an instance, its node, and its share of the checks. */
function registrationOf(at) {
  const node = `node-${at % options.nodes}`;
  const isLarge = at < options.nodes;
  const service = isLarge ? LARGE_SERVICE : `app-${Math.floor(at / SMALL_SERVICE_SIZE)}`;
  const id = `${service}-${at}`;
  const checkCount = Math.round(options.checks / options.instances);
  return {
    Node: node,
    Address: '10.0.0.1',
    NodeMeta: { rack: `r${at % options.nodes}` },
    Service: { ID: id, Service: service, Port: 8080, Tags: [`v${at % 1000}`, 'primary'] },
    Checks: Array.from({ length: checkCount }, (_, check) => ({
      CheckID: `${id}-${check}`,
      Name: 'it answers',
      Status: 'passing',
      Output: 'HTTP GET http://10.0.0.1:8080/health: 200 OK',
      ...(check === 0 ? { ServiceID: id } : {}),
    })),
  };
}

async function put(connection, path, value) {
  const { status, body } = await connection.request(
    'PUT',
    path,
    Buffer.from(JSON.stringify(value)),
  );
  if (status !== 200) throw new Error(`PUT ${path}: ${status} ${body}`);
}

/** Fills the catalog. Each writer registers its nodes first, and then sends their coordinates. */
async function fill(endpoint) {
  const writers = Array.from({ length: WRITER_COUNT }, async (_, first) => {
    const connection = new HttpConnection(endpoint);
    for (let at = first; at < options.instances; at += WRITER_COUNT) {
      await put(connection, '/v1/catalog/register', registrationOf(at));
    }
    for (let at = first; at < options.nodes; at += WRITER_COUNT) {
      const Coord = { Vec: Array(8).fill(at / 1e6), Error: 0.1, Adjustment: 0, Height: 1e-5 };
      await put(connection, '/v1/coordinate/update', { Node: `node-${at}`, Coord });
    }
    connection.close();
  });
  await Promise.all(writers);
}

/**
 * Requests `path` from the last agent several times, and records each agent's longest turn of the
 * event loop during each request.
 *
 * @returns for each agent the minimum of these times.
 */
async function longestTurns(agents, path) {
  const asked = agents.at(-1);
  let least = agents.map(() => Infinity);
  for (let time = 0; time < options.tries; time += 1) {
    for (const agent of agents) await agent.watch();
    const [response] = await once(get({ ...asked.http, path, agent: false }), 'response');
    for await (const _ of response);
    if (response.statusCode !== 200) throw new Error(`GET ${path}: ${response.statusCode}`);
    const longest = await Promise.all(agents.map((agent) => agent.longestTurnMs()));
    least = longest.map((turnMs, at) => Math.min(turnMs, least[at] ?? turnMs));
  }
  return least;
}

async function measure(directory) {
  if (options.data !== '') cpSync(options.data, `${directory}/0`, { recursive: true });
  const server = new ProbedAgent(directory, 0, { server: true, bootstrap: true });
  const retry_join = [`${options.host}:${options.port + PORTS.indexOf('serf_lan')}`];
  const client = new ProbedAgent(directory, 1, { retry_join });
  try {
    await server.isReady();
    await client.isReady();
    if (options.data === '') await fill(server.http);
    const cases = {};
    for (const [name, path] of Object.entries(requests)) {
      process.stderr.write(`turns: ${name}\n`);
      const [alone] = await longestTurns([server], path);
      const [forClient, own] = await longestTurns([server, client], path);
      cases[name] = { 'server ms': alone, 'server for client ms': forClient, 'client ms': own };
    }
    return cases;
  } finally {
    await Promise.all([server.stop(), client.stop()]);
  }
}

await compare({
  bench: 'turns',
  runCount: options.runs,
  sides: { konsul: () => withDirectory(measure) },
  settings: { nodes: options.nodes, instances: options.instances, checks: options.checks },
});
