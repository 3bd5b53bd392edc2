import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createTlsCredentials } from '@konsul/rpc';
import { withCluster } from './agent-cluster.mjs';
import { requestJson } from './http-connection.mjs';
import { withDirectory } from './paths.mjs';
import { StandIn } from './stand-in.mjs';

/** The numbers of the two real agents, in a fleet with one server. */
export const SERVER = 0;
export const CLIENT = 1;
/** The service that has `--instances` instances, and one that has ten. */
export const LARGE = 'web';
export const SMALL = 'small';

const RULES = 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }';
const CONCURRENT_COUNT = 16;

/** Runs `work` for each number below `count`, a few at a time. @returns the results. */
export async function forEach(count, work) {
  const results = [];
  let next = 0;
  const worker = async () => {
    for (let number = next++; number < count; number = next++) results[number] = await work(number);
  };
  await Promise.all(Array.from({ length: CONCURRENT_COUNT }, worker));
  return results;
}

/** Servers and client agents, by default one of each. Requests without a token have all rights. */
class Fleet {
  #changeCount = 0;
  #standInCount = 0;

  constructor(cluster, { command, options }, { roots, certificate, key, gossip_key }) {
    this.command = command;
    this.gossipKey = gossip_key;
    this.cluster = cluster;
    this.options = options;
    const authorityPem = [roots].flat().join('\n');
    this.tls = createTlsCredentials({
      authorityPem,
      certificatePem: certificate,
      privateKeyPem: key,
    });
  }

  async fill() {
    await this.put('acl/policy', { Name: 'reader', Rules: RULES });
    await forEach(this.options.instances, (number) => this.#register(LARGE, number));
    await forEach(10, (number) => this.#register(SMALL, number));
  }

  put(path, body) {
    return requestJson(this.cluster.http(SERVER), 'PUT', `/v1/${path}`, JSON.stringify(body));
  }

  /** Changes the check of one instance of the large service, another one each time. */
  change() {
    this.#changeCount += 1;
    const number = (this.#changeCount * 7_919) % this.options.instances;
    return this.#register(LARGE, number, {
      Status: 'warning',
      Output: `slow ${this.#changeCount}`,
    });
  }

  /** Runs `use` with stand-ins. Each has its own address and token, and dials at its first call. */
  async withStandIns(use, count = this.options.agents) {
    const standIns = await forEach(count, async () => {
      const number = this.#standInCount++;
      const server = this.cluster.server(number % (this.options.servers ?? 1));
      const { SecretID: token } = await this.put('acl/token', { Policies: [{ Name: 'reader' }] });
      return new StandIn({ host: addressOf('127.3', number), token, server, tls: this.tls });
    });
    try {
      return await use(standIns);
    } finally {
      await Promise.all(standIns.map((standIn) => standIn.close()));
    }
  }

  /**
   * The cost of `work`, divided by `count`: the CPU time of the agents' main threads, the bytes that
   * the server writes, also to its disk, and those that the client agent reads.
   */
  async costOf(count, work) {
    const read = (agent, file) => readFileSync(`/proc/${this.cluster.pid(agent)}/${file}`, 'utf8');
    const totals = () => ({
      'server ms': Number.parseInt(read(SERVER, 'schedstat'), 10) / 1e6,
      'server KB': Number(/wchar: (\d+)/.exec(read(SERVER, 'io'))?.[1]) / 1e3,
      'client ms': Number.parseInt(read(CLIENT, 'schedstat'), 10) / 1e6,
      'client KB': Number(/rchar: (\d+)/.exec(read(CLIENT, 'io'))?.[1]) / 1e3,
    });
    const before = totals();
    await work();
    return Object.fromEntries(
      Object.entries(totals()).map(([name, total]) => [name, (total - before[name]) / count]),
    );
  }

  #register(
    Service,
    number,
    health = { Status: 'passing', Output: 'HTTP GET /health: 200 OK Output: ok' },
  ) {
    const [ID, Address] = [`${Service}-${number}`, addressOf('127.9', number)];
    return this.put('catalog/register', {
      Node: `node-${number}`,
      Address,
      TaggedAddresses: { lan: Address, wan: Address },
      NodeMeta: { rack: `r${number % 40}` },
      Service: { ID, Service, Port: 8080, Tags: ['http', 'v1'], Meta: { version: '1.2.3' } },
      Checks: [
        { CheckID: `service:${ID}`, Name: `Service '${Service}' check`, ServiceID: ID, ...health },
        {
          CheckID: 'alive',
          Name: 'Serf Health Status',
          Status: 'passing',
          Output: 'Agent alive and reachable',
        },
      ],
    });
  }
}

export function addressOf(network, number) {
  return `${network}.${Math.floor(number / 250)}.${(number % 250) + 1}`;
}

function writeSharedFiles(command, cwd) {
  const [program, ...words] = command.split(' ');
  execFileSync(program, [...words, 'secure', 'init', '-shared'], { cwd });
}

/** Starts and fills a fleet, runs `use` with it, and kills its agents afterwards. */
export function withFleet(command, options, use) {
  return withDirectory((directory) => {
    const { servers = 1, clients = 1 } = options;
    writeSharedFiles(command, directory);
    const fileOf = (agent) =>
      `${directory}/konsul-${agent < servers ? 'server' : 'client'}-security.json`;
    const secretsOf = (agent) => JSON.parse(readFileSync(fileOf(agent), 'utf8'));
    const token = secretsOf(SERVER).management_token;
    const settings = (agent) => ({
      security_file: fileOf(agent),
      acl: { tokens: { default: token, dns: token } },
      retry_interval: '1s',
      ...options.settings,
    });
    const agents = {
      command,
      directory,
      basePort: options.port,
      size: servers,
      clientCount: clients,
      settings,
    };
    return withCluster(agents, async (cluster) => {
      const fleet = new Fleet(cluster, { command, options }, secretsOf(CLIENT));
      await fleet.fill();
      return await use(fleet);
    });
  });
}
