import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import type { AgentPorts } from '../../../../test/support/free-port.js';
import { LACK_OF_ADDRESSES } from '../../../../test/support/more-addresses.js';

const preloadUrl = new URL('./end-with-parent.mjs', import.meta.url).href;
const konsulPath = fileURLToPath(new URL('../../bin/konsul.mjs', import.meta.url));
const builtPath = fileURLToPath(new URL('../../dist/cli.cjs', import.meta.url));

/** Every agent has its own loopback address, so all agents use Konsul's default ports. */
export const HTTP_PORT = 8500;
export const DNS_PORT = 8600;
export const SERVER_PORT = 8300;
export const LAN_PORT = 8301;

/** Ends a request that hangs, early enough for `eventually` to send it again. */
export const REQUEST_TIMEOUT_MS = 30_000;
/** Ends a command that hangs. Some commands wait up to two minutes for the cluster. */
const COMMAND_TIMEOUT_MS = 150_000;
/** A start needs more than a second of CPU time, and many agents may start at once. */
const START_TIMEOUT_MS = 150_000;
const LOG_LINES_SHOWN = 15;
/**
 * A leader counts as stable once it is seen this many times in a row. That takes half a second, as
 * long as an election.
 */
const SAME_LEADER_COUNT = 10;

/**
 * Raft timeouts with which a leader survives a pause of two seconds, so that no election fails a
 * single write. The first election takes about three seconds with them.
 */
export const LASTING_LEADER: AgentSettings = { performance: { raft_multiplier: 10 } };
/** The default timeouts, for tests that expect elections. */
export const QUICK_ELECTIONS: AgentSettings = { performance: {} };

/** Keys of an agent's configuration file. */
export type AgentSettings = Readonly<Record<string, unknown>>;

/** An answer of the HTTP API, with its whole body. */
export interface HttpAnswer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

/** The exit code and output of a command. */
export interface CommandResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The name, address and settings of an agent. */
export interface AgentSpec {
  readonly name: string;
  /** A loopback address that no other agent uses. */
  readonly host: string;
  /** Ports in place of the default ones, for an agent on 127.0.0.1. */
  readonly ports?: AgentPorts;
  /** Flags in addition to those for name, addresses and data directory. */
  readonly flags?: readonly string[];
  /** Keys for the configuration file. */
  readonly config?: AgentSettings;
  /** A command that is given the program with its arguments, and replaces itself by it. */
  readonly launcher?: readonly string[];
  /** The token for requests that name no other. */
  readonly token?: string;
}

/** One agent: a process of the built program, with a data directory that outlives the process. */
export class AgentProcess {
  readonly name: string;
  readonly host: string;
  readonly dataDirectory: string;
  readonly #spec: AgentSpec;
  readonly #httpAddress: string;
  readonly #directory: string;
  readonly #commands: ChildProcess[] = [];
  #child: ChildProcess | undefined;

  constructor(spec: AgentSpec, directory: string) {
    this.name = spec.name;
    this.host = spec.host;
    this.dataDirectory = join(directory, 'data', spec.name);
    this.#spec = spec;
    this.#httpAddress = `${spec.host}:${spec.ports?.http ?? HTTP_PORT}`;
    this.#directory = directory;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && isAlive(this.#child);
  }

  /** The log file, which holds the output of all starts. */
  get logPath(): string {
    return join(this.#directory, `${this.name}.log`);
  }

  log(): Promise<string> {
    return readFile(this.logPath, 'utf8');
  }

  /**
   * Starts the process with the data directory of the last start. Does not wait until the agent is
   * ready.
   */
  async launch(): Promise<void> {
    if (this.isRunning) throw new Error(`${this.name} runs already`);
    if (this.host !== '127.0.0.1' && LACK_OF_ADDRESSES !== undefined)
      throw new Error(`this slow test ${LACK_OF_ADDRESSES}`);
    const configPath = join(this.#directory, `${this.name}.json`);
    const mark = { node_meta: { cluster: basename(this.#directory) } };
    const config = { ports: this.#spec.ports, ...this.#spec.config, ...mark };
    await writeFile(configPath, JSON.stringify(config));
    const output = openSync(this.logPath, 'a');
    try {
      const program = ['--import', preloadUrl, konsulPath, ...this.#flags(configPath)];
      const [file = '', ...args] = [...(this.#spec.launcher ?? []), process.execPath, ...program];
      this.#child = spawn(file, args, { stdio: ['pipe', output, output] });
    } finally {
      closeSync(output);
    }
  }

  /** Starts the process and waits until its HTTP API answers. */
  async start(): Promise<void> {
    await this.launch();
    await eventually(async () => {
      if (!this.isRunning) return;
      // Check that the answer comes from this test's agent, and not from another agent at the same
      // address.
      const { Meta } = await this.get<{ Meta: Readonly<Record<string, string>> }>('/v1/agent/self');
      if (Meta['cluster'] !== basename(this.#directory)) throw new Error(`${this.host} is taken`);
    }, START_TIMEOUT_MS);
    if (!this.isRunning) throw new Error(`${this.name} ended at once:\n${await this.logTail()}`);
  }

  /** Kills the process without warning, which is as close to a power failure as a test can get. */
  async kill(): Promise<void> {
    await this.end('SIGKILL');
  }

  /**
   * Sends a signal to the process and waits for its end.
   *
   * @returns its exit code; null if the signal ended it.
   */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child;
    if (child === undefined) return null;
    if (isAlive(child)) {
      child.kill(signal);
      await once(child, 'exit');
    }
    return child.exitCode;
  }

  /** Calls the HTTP API of this agent. Rejects if the agent does not answer. */
  async http(path: string, init: RequestInit = {}): Promise<HttpAnswer> {
    const { token } = this.#spec;
    const response = await fetch(`http://${this.#httpAddress}${path}`, {
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      ...(token === undefined ? {} : { headers: { 'X-Consul-Token': token } }),
      ...init,
    });
    return { status: response.status, headers: response.headers, text: await response.text() };
  }

  /** The JSON answer of the HTTP API. Rejects for every status except 200. */
  async get<T>(path: string): Promise<T> {
    const { status, text } = await this.http(path);
    if (status !== 200) throw new Error(`${this.name} ${path}: ${status} ${text}`);
    return JSON.parse(text) as T;
  }

  /** Sends a PUT request. Rejects for every status except 200. @returns the text of the answer. */
  async put(path: string, body?: unknown): Promise<string> {
    const { status, text } = await this.http(path, {
      method: 'PUT',
      body: typeof body === 'string' || body === undefined ? (body ?? null) : JSON.stringify(body),
    });
    if (status !== 200) throw new Error(`${this.name} PUT ${path}: ${status} ${text}`);
    return text;
  }

  /** Runs a command of the program against this agent. */
  command(...args: readonly string[]): Promise<CommandResult> {
    return this.commandIn(undefined, ...args);
  }

  /** Runs a command in a directory, to which file names in its arguments are relative. */
  commandIn(directory: string | undefined, ...args: readonly string[]): Promise<CommandResult> {
    return runKonsul(args, { CONSUL_HTTP_ADDR: this.#httpAddress }, directory);
  }

  /** Starts a command that runs until the test ends it, or the cluster stops. */
  startCommand(...args: readonly string[]): ChildProcess {
    const env = { ...process.env, CONSUL_HTTP_ADDR: this.#httpAddress };
    const program = ['--import', preloadUrl, konsulPath, ...args];
    // Write to the agent's log, so that a failing test shows why a command ended.
    const output = openSync(this.logPath, 'a');
    try {
      const child = spawn(process.execPath, program, { env, stdio: ['pipe', output, output] });
      this.#commands.push(child);
      return child;
    } finally {
      closeSync(output);
    }
  }

  /** Kills the commands that `startCommand` has started. */
  killCommands(): void {
    for (const child of this.#commands) child.kill('SIGKILL');
  }

  /** Pauses the process until `resume`. To other agents this looks like a cut network link. */
  suspend(): void {
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  async logTail(): Promise<string> {
    const lines = (await this.log().catch(() => '')).trimEnd().split('\n');
    return lines.slice(-LOG_LINES_SHOWN).join('\n');
  }

  #flags(configPath: string): string[] {
    const { flags = [] } = this.#spec;
    return [
      'agent',
      `-node=${this.name}`,
      `-bind=${this.host}`,
      `-client=${this.host}`,
      `-config-file=${configPath}`,
      ...(flags.includes('-dev') ? [] : [`-data-dir=${this.dataDirectory}`]),
      ...flags,
    ];
  }
}

function isAlive(child: ChildProcess): boolean {
  return child.exitCode === null && child.signalCode === null;
}

/** The agents of one test file. */
export class Cluster {
  readonly directory: string;
  readonly #agents: AgentProcess[] = [];
  private constructor(directory: string) {
    this.directory = directory;
  }

  /** Makes an empty cluster in a new directory. */
  static async create(): Promise<Cluster> {
    if (!existsSync(builtPath)) throw new Error('Not built yet: run "npm run build" first');
    const directory = await mkdtemp(join(tmpdir(), 'konsul-cluster-'));
    await mkdir(join(directory, 'data'));
    return new Cluster(directory);
  }

  get agents(): readonly AgentProcess[] {
    return this.#agents;
  }

  /** Declares an agent without starting it. */
  agent(spec: AgentSpec): AgentProcess {
    const agent = new AgentProcess(spec, this.directory);
    this.#agents.push(agent);
    return agent;
  }

  /**
   * Declares servers that bootstrap one cluster together, without starting them. Several servers
   * default to {@link LASTING_LEADER}.
   */
  servers(hosts: readonly string[], options: ServersOptions = {}): AgentProcess[] {
    const { datacenter = 'dc1', config = {} } = options;
    const timeouts = hosts.length > 1 ? LASTING_LEADER : QUICK_ELECTIONS;
    return hosts.map((host, index) =>
      this.agent({
        name: `${datacenter}-server-${index + 1}`,
        host,
        flags: ['-server', `-bootstrap-expect=${hosts.length}`, `-datacenter=${datacenter}`],
        config: { ...joining(hosts), ...timeouts, ...config },
      }),
    );
  }

  /** Declares a client agent of these servers, without starting it. */
  client(host: string, servers: readonly AgentProcess[], datacenter: string = 'dc1'): AgentProcess {
    return this.agent({
      name: `${datacenter}-client`,
      host,
      flags: [`-datacenter=${datacenter}`],
      config: joining(servers.map((server) => server.host)),
    });
  }

  /** Kills all agents and deletes their files. After a failure, the logs are kept. */
  async stop(hasFailed: boolean): Promise<void> {
    for (const agent of this.#agents) agent.killCommands();
    await Promise.all(this.#agents.map((agent) => agent.kill()));
    if (!hasFailed) {
      await rm(this.directory, { recursive: true, force: true });
      return;
    }
    await rm(join(this.directory, 'data'), { recursive: true, force: true });
    console.error(`Logs are kept in ${this.directory}`);
    for (const agent of this.#agents)
      console.error(`--- ${agent.name}\n${await agent.logTail()}\n`);
  }
}

/** Settings that all servers of a group share. */
export interface ServersOptions {
  readonly datacenter?: string;
  readonly config?: AgentSettings;
}

function joining(hosts: readonly string[]): Record<string, unknown> {
  return { retry_join: hosts, retry_interval: '1s' };
}

/** Creates a cluster that is stopped at the end of the test file. */
export async function clusterOfThisFile(): Promise<Cluster> {
  const cluster = await Cluster.create();
  let testCount = 0;
  let failureCount = 0;
  afterEach(({ task }) => {
    testCount += 1;
    if (task.result?.state === 'fail') failureCount += 1;
  });
  // If no test has run, the agents failed to start, which counts as a failure.
  afterAll(() => cluster.stop(testCount === 0 || failureCount > 0));
  return cluster;
}

/**
 * Waits until the agent has reported the same leader for a short while. Soon after a start, another
 * server may replace the first leader, and a write would then fail.
 * @returns the leader's address.
 */
export function leaderKnownBy(agent: AgentProcess): Promise<string> {
  let known = '';
  let sameCount = 0;
  return eventually(async () => {
    const address = await agent.get<string>('/v1/status/leader');
    sameCount = address === known ? sameCount + 1 : 0;
    known = address;
    if (address === '') throw new Error(`${agent.name} knows no leader`);
    if (sameCount < SAME_LEADER_COUNT) throw new Error(`${address} has only begun to lead`);
    return address;
  });
}

/** Runs the program until it ends, or until the time limit. */
export async function runKonsul(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  directory?: string,
): Promise<CommandResult> {
  const child = spawn(process.execPath, [konsulPath, ...args], {
    env: { ...process.env, ...env },
    cwd: directory,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: COMMAND_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  await once(child, 'close');
  return { exitCode: child.exitCode, stdout, stderr };
}
