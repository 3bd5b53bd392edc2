import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import {
  type Clock,
  createSystemRng,
  type LogFields,
  logText,
  silentLogger,
  systemClock,
} from '@konsul/runtime/internal';
import { CountingMetrics } from '@konsul/runtime/testing/internal';
import { afterAll } from 'vitest';
import {
  type Authority,
  createAuthority,
  type IssuedCertificate,
} from '../../../test/support/certificate-authority.js';
import { freePort } from '../../../test/support/free-port.js';
import { identityUri } from '../src/core/identity.js';
import type { Upstream } from '../src/core/proxy-plan.js';
import { serverNameOf } from '../src/core/server-name.js';
import { Gateway, type MeshWorld, type Place, type ProxyPlan, SidecarProxy } from '../src/index.js';
import { FakeAgent } from './fake-agent.js';

export const HOST = '127.0.0.1';
export const TRUST_DOMAIN = '11111111-2222-3333-4444-555555555555.consul';

/** The identity in the certificate of a service. */
export function uriOf(service: string, datacenter = 'dc1'): string {
  return identityUri({ type: 'service', trustDomain: TRUST_DOMAIN, datacenter, service });
}

/** A fake agent with a certificate authority that issues certificates to services. */
export class FakeMesh {
  readonly warnings: string[] = [];
  readonly agent: FakeAgent = new FakeAgent();
  readonly metrics: CountingMetrics = new CountingMetrics();
  readonly datacenter: string;
  authority: Authority;

  private constructor(authority: Authority, datacenter: string) {
    this.authority = authority;
    this.datacenter = datacenter;
    this.setRoots(authority);
    this.agent.set('config/service-resolver', []);
  }

  static async create(datacenter: string = 'dc1', authority?: Authority): Promise<FakeMesh> {
    return new FakeMesh(authority ?? (await createAuthority('services')), datacenter);
  }

  world(clock: Clock = systemClock): MeshWorld {
    const { agent: api, metrics } = this;
    const warn = (message: string, fields?: LogFields): void =>
      void this.warnings.push(logText(message, fields));
    return { api, clock, metrics, rng: createSystemRng(), logger: { ...silentLogger, warn } };
  }

  setRoots(...authorities: readonly Authority[]): void {
    const Roots = authorities.map(({ pem }) => ({ RootCert: pem }));
    this.agent.set('agent/connect/ca/roots', { TrustDomain: TRUST_DOMAIN, Roots });
  }

  /** Gives a service its certificate. */
  async certify(service: string, named: string = service): Promise<IssuedCertificate> {
    const uri = uriOf(named, this.datacenter);
    const issued = await this.authority.issue({ dnsName: `${service}.test`, uri });
    this.agent.set(`agent/connect/ca/leaf/${service}`, {
      ...{ CertPEM: issued.certificatePem, PrivateKeyPEM: issued.privateKeyPem },
    });
    return issued;
  }

  /**
   * Makes the fake agent answer `path` with one service instance or gateway for each of these
   * ports.
   */
  list(path: string, ports: readonly number[], host: string = HOST): void {
    const entry = (port: number) => ({
      Node: { Node: `node-${port}`, Address: host },
      Service: { Address: host, Port: port },
    });
    this.agent.set(path, ports.map(entry));
  }

  /** Starts the proxy of a service. */
  async proxy(
    service: string,
    plan: Partial<ProxyPlan>,
    clock: Clock = systemClock,
  ): Promise<SidecarProxy> {
    await this.certify(service);
    this.agent.set(`connect/intentions/match?by=destination&name=${service}`, {});
    const proxy = new SidecarProxy(this.world(clock), service, this.datacenter);
    await proxy.start({ service, inbound: undefined, upstreams: [], ...plan });
    afterAll(() => proxy.stop());
    return proxy;
  }
}

export async function listen(server: Server): Promise<number> {
  server.listen(0, HOST);
  await once(server, 'listening');
  return (server.address() as { port: number }).port;
}

/** Starts an echo service that answers each chunk of data with `<name>:<chunk>`. */
export async function startService(name: string): Promise<{ port: number; callers: Socket[] }> {
  const callers: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    callers.push(socket);
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => socket.write(`${name}:${bytes}`));
    socket.on('end', () => socket.end());
  });
  const port = await listen(server);
  afterAll(() => {
    server.close();
    for (const socket of callers) socket.destroy();
  });
  return { port, callers };
}

/** Starts a service behind a proxy. @returns the port of the proxy. */
export async function startBehindProxy(
  mesh: FakeMesh,
  service: string,
  answersAs: string = service,
  clock: Clock = systemClock,
): Promise<{ port: number; callers: Socket[]; proxy: SidecarProxy }> {
  const { port, callers } = await startService(answersAs);
  const inbound = { listen: { host: HOST, port: 0 }, local: { host: HOST, port } };
  const proxy = await mesh.proxy(service, { inbound }, clock);
  return { port: proxy.inboundPort ?? 0, callers, proxy };
}

/** Describes an upstream: a free local port at which a proxy is to offer `service`. */
export async function upstreamTo(
  service: string,
  datacenters: readonly string[] = [],
): Promise<Upstream & { readonly listen: Place }> {
  const listen = { host: HOST, port: await freePort() };
  return { service, subset: '', datacenters, gatewayMode: '', listen };
}

/** Starts a proxy of `web` whose one upstream is `db`. @returns the port at which `web` calls. */
export async function startCaller(
  mesh: FakeMesh,
  wanted: Partial<Upstream> = {},
  clock: Clock = systemClock,
): Promise<number> {
  const upstream = await upstreamTo('db');
  await mesh.proxy('web', { upstreams: [{ ...upstream, ...wanted }] }, clock);
  return upstream.listen.port;
}

/** Starts the gateway of a datacenter. `open` makes a connection to it. */
export async function startGateway(
  mesh: FakeMesh,
  clock: Clock = systemClock,
): Promise<{ gateway: Gateway; port: number; open: () => Socket }> {
  const { datacenter } = mesh;
  const listen = { host: HOST, port: 0 };
  const gateway = new Gateway({ world: mesh.world(clock), listen, datacenter });
  const port = await gateway.start();
  afterAll(() => gateway.stop());
  return { gateway, port, open: () => openTo(port) };
}

/** Opens a connection that stays writable after the peer has closed its sending side. */
export function openTo(port: number): Socket {
  const socket = connect({ host: HOST, port, allowHalfOpen: true, noDelay: true });
  socket.on('error', () => undefined);
  afterAll(() => socket.destroy());
  return socket;
}

/** Collects all bytes that the peer sends until it ends its side or the connection fails. */
export function allOf(socket: Socket): Promise<Buffer> {
  const parts: Buffer[] = [];
  socket.on('data', (part: Buffer) => parts.push(part));
  return new Promise((resolve) => {
    for (const event of ['end', 'close']) socket.once(event, () => resolve(Buffer.concat(parts)));
  });
}

/** The TLS server name (SNI) by which proxies and gateways address a service. */
export function nameOf(service: string, subset = '', datacenter = 'dc1'): string {
  return serverNameOf({ service, subset, datacenter }, TRUST_DOMAIN);
}

/** The ClientHello that Node's TLS client sends for this server name. */
export function helloFor(servername: string): Promise<Buffer> {
  return new Promise((resolve) => {
    const socket = new Duplex({ read: () => undefined, write: (bytes: Buffer) => resolve(bytes) });
    connectTls({ socket, servername }).on('error', () => undefined);
  });
}

/** An application's connection. */
export class Call {
  readonly socket: Socket;

  constructor(port: number) {
    this.socket = openTo(port).setEncoding('utf8');
  }

  /**
   * Sends a text.
   * @returns the next chunk of the answer, or `ended` if the connection has ended.
   */
  async ask(text: string): Promise<string> {
    const answer = new Promise<string>((resolve) => {
      this.socket.once('data', resolve);
      for (const event of ['end', 'close']) this.socket.once(event, () => resolve('ended'));
    });
    this.socket.write(text);
    return await answer;
  }
}

/** Sends a text on a new connection, and returns the answer. */
export async function callOnce(port: number, text = 'hello'): Promise<string> {
  const call = new Call(port);
  const answer = await call.ask(text);
  call.socket.destroy();
  return answer;
}
