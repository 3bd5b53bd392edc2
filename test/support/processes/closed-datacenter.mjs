// A secured datacenter of three servers and a client agent, with its gateways, proxies and services.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgentProcess, eventually, leaderOf, ownCheckout, startCommand } from './agent-process.mjs';
import { GATEWAY_PORT } from './closed-sites.mjs';

const KONSUL = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const SERVERS_AT = [1, 2, 3];
const CLIENT_AT = 4;
const GATEWAYS_AT = [5, 6];
const METRICS_PORT = 9102;

/** Runs `konsul`. @returns its output; rejects if it fails. */
export async function konsul(words, options) {
  const { stdout } = await promisify(execFile)(process.execPath, [KONSUL, ...words], options);
  return stdout.trim();
}

export class ClosedDatacenter {
  #directory;
  #token;
  #gatewayToken;
  /** The processes of the gateways, in the order of `gatewayAddresses`. */
  gateways = [];

  /** @param shared - `directory` with the files of `konsul secure init -shared`, and the first `token`. */
  constructor(name, site, { directory, token }, clientConfig) {
    this.name = name;
    this.site = site;
    this.#directory = directory;
    this.#token = token;
    this.gatewayAddresses = GATEWAYS_AT.map((at) => `${site.host(at)}:${GATEWAY_PORT}`);
    const agent = (role, at, flags, config) =>
      new AgentProcess({
        ...{ directory, token, name: `${name}-${role}-${at}`, entry: site.entry },
        ...{ host: site.host(at), clientHost: site.deskHost(at) },
        flags: [`-datacenter=${name}`, ...flags],
        config: {
          security_file: join(directory, `konsul-${role}-security.json`),
          retry_join: SERVERS_AT.map((server) => site.host(server)),
          retry_interval: '1s',
          // Use long Raft timeouts. About twenty processes share this machine, and only a killed
          // server, not their load, may cause an election.
          performance: { raft_multiplier: 5 },
          ...config,
        },
      });
    const behindGateways = { wan_gateway: this.gatewayAddresses, ports: { serf_wan: -1 } };
    this.servers = SERVERS_AT.map((at) =>
      agent('server', at, ['-server', '-bootstrap-expect=3'], behindGateways),
    );
    this.client = agent('client', CLIENT_AT, [], clientConfig);
  }

  get #env() {
    const agent = { CONSUL_HTTP_ADDR: this.client.address, CONSUL_HTTP_TOKEN: this.#token };
    return { ...process.env, ...agent };
  }

  /** Runs a command at the client agent. */
  konsul(...words) {
    return konsul(words, { env: this.#env });
  }

  /** Starts a command of `konsul` that keeps running in the site. */
  startKonsul(logName, words, env = {}) {
    return this.startNode(logName, [KONSUL, ...words], env);
  }

  startNode(logName, words, env = {}) {
    const logPath = join(this.#directory, `${this.name}-${logName}.log`);
    const command = [...this.site.entry, process.execPath, ...words];
    return startCommand(command, logPath, { env: { ...this.#env, ...env } });
  }

  async start() {
    await Promise.all(this.servers.map((server) => server.start()));
    await Promise.all(this.servers.map(leaderOf));
    await this.client.start();
    // Give the gateways a local token, because it stays valid when the datacenter joins a
    // federation.
    const wanted = { Local: true, ServiceIdentities: [{ ServiceName: 'mesh-gateway' }] };
    const created = await eventually('a token for gateways', () =>
      this.client.put('/v1/acl/token', wanted),
    );
    this.#gatewayToken = JSON.parse(created).SecretID;
    await Promise.all(GATEWAYS_AT.map((_, index) => this.startGateway(index)));
  }

  /** Starts a gateway with the variables of a deployment, and waits until it serves its metrics. */
  async startGateway(index) {
    const address = this.gatewayAddresses[index];
    const metrics = `${this.site.deskHost(GATEWAYS_AT[index])}:${METRICS_PORT}`;
    this.gateways[index] = this.startKonsul(
      `gateway-${index + 1}`,
      ['gateway', `-address=${address}`, `-metrics=${metrics}`, '-drain-time=3s'],
      {
        ...{ DATACENTER: this.name, WAN_ADDRESS: address, TLS_ENABLED: 'true' },
        CONSUL_HTTP_TOKEN: this.#gatewayToken,
      },
    );
    await eventually(`the gateway ${address} runs`, () => this.gatewayMetrics(index));
  }

  async gatewayMetrics(index) {
    const host = this.site.deskHost(GATEWAYS_AT[index]);
    return await (await fetch(`http://${host}:${METRICS_PORT}/metrics`)).text();
  }

  async leader() {
    const address = await leaderOf(this.client);
    return this.servers.find(({ host }) => address.startsWith(`${host}:`));
  }
}
