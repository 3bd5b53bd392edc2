// The processes of the bench "traffic": an agent, a service, and the proxies that stand in front of it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { until } from '../agent/datacenter.mjs';
import { envoyArguments, KONSUL, XDS_FLAGS } from './envoy.mjs';

const HOST = '127.0.27.20';
const AGENT = `${HOST}:8500`;

/**
 * Runs the service `db` with and without TLS. For both Konsul and the peer, it runs the proxies that
 * lead to `db`: `inbound`, `upstream` and, unless the peer is Envoy, `gateway`.
 */
export class Stage {
  /** The proxy processes and their addresses, by side and kind of proxy. */
  ways = { konsul: {}, peer: {} };
  /** The file with the certificate of the caller, and the name that it puts into its TLS hello. */
  caller = { certificate: '', serverName: '' };
  #children = [];
  #options;

  /**
   * @param options `directory`, the first `port`, the program `load`, and `nodeFlags` for our proxies.
   * The peer is the program `envoy` if that is given, and otherwise HAProxy.
   */
  constructor(options) {
    this.#options = options;
    process.once('exit', () => {
      for (const child of this.#children) child.kill();
    });
  }

  async start() {
    const flags = ['-dev', '-log-level=error', `-bind=${HOST}`, `-client=${HOST}`];
    if (this.#options.envoy) flags.push(...XDS_FLAGS);
    this.#spawn(process.execPath, KONSUL, 'agent', ...flags);
    await until(
      'the agent has an authority',
      async () => (await api('connect/ca/leaf/db')).CertPEM,
    );
    const { TrustDomain, Roots } = await api('connect/ca/roots');
    const files = { roots: this.#write('roots.pem', Roots[0].RootCert) };
    for (const service of ['db', 'web']) {
      const { CertPEM, PrivateKeyPEM } = await api(`connect/ca/leaf/${service}`);
      files[service] = this.#write(`${service}.pem`, `${CertPEM}\n${PrivateKeyPEM}`);
    }
    this.caller = { certificate: files.web, serverName: `db.default.dc1.internal.${TrustDomain}` };
    const [plain, tls] = [this.#address(0), this.#address(1)];
    this.#spawn(this.#options.load, JSON.stringify({ certificate: files.db, plain, tls }));
    const native = { Name: 'db', Port: this.#options.port + 1, Connect: { Native: true } };
    await api('service/register', { method: 'PUT', body: JSON.stringify(native) });
    this.#startOurs(plain);
    if (this.#options.envoy) await this.#startEnvoys();
    else this.#startHaproxy(files, plain, tls);
    for (const { address } of Object.values(this.ways).flatMap(Object.values)) {
      await until(`${address} is open`, () => isOpen(address));
    }
  }

  async stop() {
    // Stop the agent last, since the gateway deregisters itself at the agent when it stops.
    for (const child of this.#children.splice(0).reverse()) {
      if (child.kill()) await once(child, 'exit');
    }
  }

  #startOurs(plain) {
    const [inbound, upstream, gateway] = [2, 3, 4].map((offset) => this.#address(offset));
    const start = (address, ...words) => {
      const common = [`-http-addr=${AGENT}`, '-drain-time=0s'];
      const program = [...this.#options.nodeFlags, KONSUL];
      return { address, pid: this.#spawn(process.execPath, ...program, ...words, ...common) };
    };
    const proxy = ['connect', 'proxy'];
    this.ways.konsul = {
      inbound: start(
        inbound,
        ...proxy,
        '-service=db',
        `-listen=${inbound}`,
        `-service-addr=${plain}`,
      ),
      upstream: start(upstream, ...proxy, '-service=web', `-upstream=db:${upstream}`),
      gateway: start(gateway, 'gateway', `-address=${gateway}`),
    };
  }

  async #startEnvoys() {
    const { envoy, port, directory } = this.#options;
    const upstream = { DestinationName: 'db', LocalBindAddress: HOST, LocalBindPort: port + 6 };
    const sidecars = {
      inbound: { DestinationServiceName: 'db', LocalServiceAddress: HOST, LocalServicePort: port },
      upstream: { DestinationServiceName: 'web', Upstreams: [upstream] },
    };
    for (const [at, [id, settings]] of Object.entries(sidecars).entries()) {
      const registration = {
        ...{ Name: id, Kind: 'connect-proxy', Address: HOST, Port: port + 5 + 2 * at },
        // This check stays critical, so that both sides call the service itself and not this proxy.
        ...{ Proxy: settings, Check: { TTL: '1h' } },
      };
      await api('service/register', { method: 'PUT', body: JSON.stringify(registration) });
      const words = await envoyArguments({
        host: HOST,
        id,
        admin: this.#address(8 + at),
        directory,
      });
      this.ways.peer[id] = { address: this.#address(5 + at), pid: this.#spawn(envoy, ...words) };
    }
  }

  #startHaproxy(files, plain, tls) {
    const [inbound, upstream, gateway] = [5, 6, 7].map((offset) => this.#address(offset));
    const verified = `ca-file ${files.roots} verify required`;
    const configuration = `
global
  nbthread 1
  maxconn 400
defaults
  mode tcp
  timeout connect 30s
  timeout client 60s
  timeout server 60s
listen inbound
  bind ${inbound} ssl crt ${files.db} ${verified}
  server db ${plain}
listen upstream
  bind ${upstream}
  server db ${tls} ssl crt ${files.web} ${verified}
frontend gateway
  bind ${gateway}
  tcp-request inspect-delay 5s
  tcp-request content accept if { req.ssl_hello_type 1 }
  use_backend db if { req.ssl_sni -i ${this.caller.serverName} }
backend db
  server db ${tls}
`;
    const pid = this.#spawn('haproxy', '-db', '-f', this.#write('haproxy.cfg', configuration));
    for (const [way, address] of Object.entries({ inbound, upstream, gateway })) {
      this.ways.peer[way] = { address, pid };
    }
  }

  #address(offset) {
    return `${HOST}:${this.#options.port + offset}`;
  }

  #write(name, text) {
    const path = join(this.#options.directory, name);
    writeFileSync(path, text);
    return path;
  }

  #spawn(program, ...words) {
    const child = spawn(program, words, { stdio: ['ignore', 'ignore', 'inherit'] });
    this.#children.push(child);
    return child.pid;
  }
}

async function api(path, options) {
  const text = await (await fetch(`http://${AGENT}/v1/agent/${path}`, options)).text();
  return text === '' ? undefined : JSON.parse(text);
}

async function isOpen(address) {
  const socket = connect(Number(address.split(':')[1]), HOST);
  await once(socket, 'connect');
  socket.destroy();
  return true;
}
