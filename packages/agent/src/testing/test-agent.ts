import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type Client, createClient } from '@konsul/client';
import { randomUuid } from '@konsul/runtime/core/internal';
import {
  checkOptions,
  createSystemRng,
  type OptionRules,
  option,
  systemClock,
} from '@konsul/runtime/internal';
import type { Agent } from '../agent/agent-options.js';
import { loadAgentConfig } from '../agent/load-agent-config.js';
import { startAgent } from '../agent/start-agent.js';
import { AgentError, isAgentError } from '../errors.js';
import { createAgentLogger } from '../telemetry/agent-logger.js';

export interface TestAgentOptions {
  /** Turns access control on, with the default policy `deny`. Default false. */
  readonly acl?: boolean | undefined;
  /** Further configuration, in HCL. It overrides that of the test agent. */
  readonly config?: string | undefined;
  /** Gets each line of the agent's log. */
  readonly onLog?: ((line: string) => void) | undefined;
}

/** A server in this process that is a datacenter of its own, and keeps its data in memory. */
export interface TestAgent extends AsyncDisposable {
  /** The address of the HTTP API, such as `http://127.0.0.1:41234`. */
  readonly address: string;
  /** The port of the DNS server at 127.0.0.1. */
  readonly dnsPort: number;
  /** With `acl`, a token that may do everything; otherwise empty. */
  readonly token: string;
  /** A client with that token. It ignores the variables of the process. */
  readonly client: Client;
  /** The variables that point clients and commands at this agent, for the `env` of a child process. */
  readonly env: Readonly<Record<string, string>>;
  /** Closes `client`, and stops the agent. */
  stop(): Promise<void>;
}

const RULES: OptionRules<TestAgentOptions> = {
  required: {},
  optional: {
    acl: option.flag,
    config: option.rule('a string in HCL', (value) => typeof value === 'string'),
    onLog: option.callback,
  },
};

const HOST = '127.0.0.1';
const PORT_NAMES = ['http', 'dns', 'serf_lan', 'server'] as const;
/** Another program may take a port between the look and the agent's start. */
const START_COUNT_MAX = 5;
const READY_MS_MAX = 60_000;

/**
 * Starts an agent on free ports of the loopback address. It prints nothing. When the promise
 * resolves, the agent leads and its node is healthy, so that every call works at once.
 *
 * @throws AgentError `INVALID_CONFIG` for a wrong option, or as `startAgent`.
 */
export async function startTestAgent(options: TestAgentOptions = {}): Promise<TestAgent> {
  checkOptions(options, RULES, (problem) => {
    throw new AgentError('INVALID_CONFIG', problem);
  });
  const token = options.acl === true ? randomUuid(createSystemRng()) : '';
  const agent = await startOnFreePorts(token, options);
  const { ports, nodeName } = agent.config;
  const address = `http://${HOST}:${ports.http}`;
  const client = createClient({ agent: address, token, env: {} });
  const stop = (): Promise<void> => client.close().then(() => agent.stop());
  try {
    await untilHealthy(client, nodeName);
  } catch (cause) {
    await stop();
    const detail = `the test agent is not ready: ${(cause as Error).message}`;
    throw new AgentError('START_FAILED', detail, { cause });
  }
  const env = Object.fromEntries(
    ['KONSUL', 'CONSUL'].flatMap((prefix) => [
      [`${prefix}_HTTP_ADDR`, address],
      [`${prefix}_HTTP_TOKEN`, token],
      // A token file of the developer's shell would win over the token.
      [`${prefix}_HTTP_TOKEN_FILE`, ''],
    ]),
  );
  return { address, dnsPort: ports.dns, token, client, env, stop, [Symbol.asyncDispose]: stop };
}

async function startOnFreePorts(token: string, options: TestAgentOptions): Promise<Agent> {
  const { config: hcl = '', onLog = () => undefined } = options;
  const acl = `acl { enabled = true, default_policy = "deny", tokens { initial_management = "${token}", agent = "${token}" } }`;
  for (let startCount = 1; ; startCount += 1) {
    const ports = (await freePorts(PORT_NAMES.length)).map(
      (port, at) => `${PORT_NAMES[at]} = ${port}`,
    );
    const own = `node_name = "test-agent", bind_addr = "${HOST}", client_addr = "${HOST}", ports { ${ports.join(', ')}, serf_wan = -1 }`;
    const config = await loadAgentConfig({ isDev: true, hcl: [own, token === '' ? '' : acl, hcl] });
    const logger = createAgentLogger({
      clock: systemClock,
      level: config.logLevel,
      isJson: config.logJson,
      write: (line) => onLog(line.trimEnd()),
    });
    try {
      return await startAgent(config, { logger });
    } catch (error) {
      if (!isAgentError(error, 'LISTEN_FAILED') || startCount === START_COUNT_MAX) throw error;
    }
  }
}

/** All listeners are open together, so that the ports differ. */
async function freePorts(length: number): Promise<number[]> {
  const servers = Array.from({ length }, () => createServer().listen(0, HOST));
  try {
    await Promise.all(servers.map((server) => once(server, 'listening')));
    return servers.map((server) => (server.address() as AddressInfo).port);
  } finally {
    await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  }
}

/** Waits for the node's check, without which no session can be created. */
async function untilHealthy(client: Client, node: string): Promise<void> {
  const signal = AbortSignal.timeout(READY_MS_MAX);
  for await (const checks of client.watch('GET /v1/health/node/*name', {
    params: { name: node },
    signal,
  })) {
    if (checks?.some(({ CheckID, Status }) => CheckID === 'serfHealth' && Status === 'passing'))
      return;
  }
  throw signal.reason;
}
