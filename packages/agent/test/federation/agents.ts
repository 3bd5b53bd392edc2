import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@konsul/runtime';
import { afterEach } from 'vitest';
import type { IssuedCertificate } from '../../../../test/support/certificate-authority.js';
import { type AgentPorts, agentPorts, portsBlock } from '../../../../test/support/free-port.js';
import type { AgentConfig } from '../../src/config/agent-config.js';
import { loadConfig } from '../../src/config/load-config.js';
import { type Agent, startAgent } from '../../src/index.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';

/** The name, address and settings of a test agent. */
export interface AgentSpec {
  /**
   * An address of its own, on which the agent has the default ports. The test must call
   * `needsMoreAddresses`. Default: 127.0.0.1 with free ports.
   */
  readonly host?: string;
  /** The ports of an agent that starts again, or that others name before it starts. */
  readonly ports?: AgentPorts;
  readonly name?: string;
  readonly datacenter?: string;
  /**
   * Whether the agent is a client. By default it is a server that bootstraps its datacenter alone.
   */
  readonly isClient?: boolean;
  /** The data directory. Default: a new temporary directory. */
  readonly directory?: string;
  /** A server whose cluster this one joins. Default: a server founds a cluster of its own. */
  readonly joins?: TestAgent;
  readonly hcl?: string;
  /** Replaces settings after their validation, as a hostile agent would. */
  readonly unchecked?: Partial<AgentConfig>;
  /** Gives the further settings that a reload finds. */
  readonly reloadedHcl?: () => string;
}

/** An answer of the HTTP API. */
export interface TestAnswer {
  readonly status: number;
  readonly text: string;
  /** Set if a global write was acknowledged before the agent's own datacenter held it. */
  readonly isPending?: true;
}

/** An agent that runs in the test's process. Tests use its HTTP API. */
export interface TestAgent {
  readonly host: string;
  readonly ports: AgentPorts;
  /** The host with one of the ports, such as `127.0.0.1:22001`. */
  at(port: keyof AgentPorts): string;
  readonly agent: Agent;
  /** Everything that the agent has logged, one entry per line. */
  log(): string;
  ask(path: string, init?: RequestInit): Promise<TestAnswer>;
  /** The JSON of an answer. Rejects if the request failed. */
  get<T>(path: string): Promise<T>;
  put(path: string, body?: unknown): Promise<TestAnswer>;
  stop(): Promise<void>;
}

const DEFAULT_PORTS = { http: 8500, dns: 8600, server: 8300, serf_lan: 8301, serf_wan: 8302 };

const running = new Set<TestAgent>();
const directories: string[] = [];

/**
 * Stops the agents of each test when it ends. Every test file must call this itself, because a module is
 * loaded only once for several files.
 */
export function stopAgentsAfterEach(): void {
  afterEach(async () => {
    await Promise.all([...running].map((agent) => agent.stop()));
    const paths = directories.splice(0);
    await Promise.all(paths.map((path) => rm(path, { recursive: true, force: true })));
  });
}

export async function temporaryDirectory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'konsul-federation-'));
  directories.push(path);
  return path;
}

export async function start(spec: AgentSpec = {}): Promise<TestAgent> {
  const { host = '127.0.0.1', datacenter = 'dc1' } = spec;
  const ports = spec.ports ?? (spec.host === undefined ? await agentPorts() : DEFAULT_PORTS);
  const name = spec.name ?? `node-${spec.host?.split('.')[3] ?? ports.server}`;
  const lines: string[] = [];
  const flags = new Map([
    ['bind', [host]],
    ['client', [host]],
    ['node', [name]],
    ['datacenter', [datacenter]],
    ...(spec.isClient ? [] : [['server', ['true']]]),
    ...(spec.isClient || spec.joins ? [] : [['bootstrap', ['true']]]),
    ...(spec.joins ? [['retry-join', [spec.joins.at('serf_lan')]]] : []),
    ['data-dir', [spec.directory ?? (await temporaryDirectory())]],
  ] as [string, string[]][]);
  const hcl = [portsBlock(ports), spec.hcl ?? ''];
  const config = { ...(await loadConfig({ flags, hcl })), ...spec.unchecked };
  const write = (line: string): void => void lines.push(line);
  const logger = createAgentLogger({ clock: systemClock, level: 'debug', isJson: false, write });
  const { reloadedHcl } = spec;
  const reloading = reloadedHcl && {
    loadConfig: () => loadConfig({ flags, hcl: [...hcl, reloadedHcl()] }),
  };
  const agent = await startAgent(config, { logger, ...reloading });
  const started: TestAgent = {
    host,
    ports,
    at: (port) => `${host}:${ports[port]}`,
    agent,
    log: () => lines.join(''),
    async ask(path, init = {}) {
      // Close the connection: a kept-alive connection could lead to an agent that has stopped.
      const headers = new Headers(init.headers);
      headers.set('connection', 'close');
      const response = await fetch(`http://${started.at('http')}${path}`, { ...init, headers });
      const isPending = response.headers.get('X-Konsul-Global-Write') === 'pending';
      return {
        status: response.status,
        text: await response.text(),
        ...(isPending && { isPending }),
      };
    },
    async get<T>(path: string): Promise<T> {
      const { status, text } = await started.ask(path);
      if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
      return JSON.parse(text) as T;
    },
    put: (path, body) =>
      started.ask(path, { method: 'PUT', body: body === undefined ? null : JSON.stringify(body) }),
    async stop() {
      running.delete(started);
      await agent.stop();
    },
  };
  running.add(started);
  return started;
}

/** Writes a certificate to files, and returns the configuration that names them. */
export async function tlsFiles(
  { certificatePem, privateKeyPem, authorityPem }: IssuedCertificate,
  more = '',
): Promise<string> {
  const directory = await temporaryDirectory();
  const files = { 'cert.pem': certificatePem, 'key.pem': privateKeyPem, 'ca.pem': authorityPem };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  return `ca_file = "${directory}/ca.pem"
    cert_file = "${directory}/cert.pem"
    key_file = "${directory}/key.pem"
    ${more}`;
}
