import type { Clock } from '@konsul/runtime';
import type { CliHost, CommandContext } from '../../command.js';
import type { DemoCluster } from './demo-cluster.js';
import { httpAddressOf } from './places.js';
import type { Screen } from './screen.js';
import type { DemoNode } from './topology.js';
import { waitUntil } from './wait-until.js';

/** The result of a command line. */
export interface CommandLineResult {
  readonly exitCode: number;
  /** The whole output (normal and error output), without the last line end. */
  readonly text: string;
}

/** An answer of an agent's HTTP API. */
export interface HttpAnswer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

export interface StageOptions {
  readonly host: CliHost;
  readonly runCommandLine: CommandContext['runCommandLine'];
  readonly clock: Clock;
  readonly screen: Screen;
  readonly cluster: DemoCluster;
  /** Aborted if the demo must end before its steps are over. */
  readonly signal: AbortSignal;
}

const POLL_INTERVAL_MS = 100;
/** The time limit of a request. It is longer than an agent holds a request during an election. */
const HTTP_TIMEOUT_MS = 15_000;
/** The longest wait of a step. It leaves room for a busy machine, and only a failing step needs it all. */
const WAIT_MS_MAX = 60_000;

/**
 * The agent that runs a command: either a specific agent, or a datacenter's name, which stands for
 * that datacenter's default agent.
 */
export type CommandTarget = DemoNode | string;

/** The functions that the demo's steps use. Every function that waits has a time limit. */
export class DemoStage {
  readonly clock: Clock;
  readonly screen: Screen;
  readonly cluster: DemoCluster;
  readonly signal: AbortSignal;
  readonly #host: CliHost;
  readonly #runCommandLine: CommandContext['runCommandLine'];

  constructor({ host, runCommandLine, clock, screen, cluster, signal }: StageOptions) {
    this.clock = clock;
    this.screen = screen;
    this.cluster = cluster;
    this.signal = signal;
    this.#host = host;
    this.#runCommandLine = runCommandLine;
  }

  /**
   * Returns the given agent. Given a datacenter's name, returns the agent that receives the demo's
   * commands for that datacenter.
   */
  nodeOf(agent: CommandTarget): DemoNode {
    return typeof agent === 'string' ? this.cluster.agentOf(agent) : agent;
  }

  /** Runs a command with an agent, and shows the command and its output. */
  async konsul(agent: CommandTarget, ...argv: string[]): Promise<CommandLineResult> {
    const result = await this.ask(this.nodeOf(agent), ...argv);
    this.show(agent, `konsul ${argv.join(' ')}`, result.text);
    return result;
  }

  /** Runs and shows a command whose output does not matter to the story. Rejects if it fails. */
  async prepare(agent: CommandTarget, ...argv: string[]): Promise<void> {
    this.show(agent, `konsul ${argv.join(' ')} > /dev/null`, '');
    const { exitCode, text } = await this.ask(this.nodeOf(agent), ...argv);
    if (exitCode !== 0) throw new Error(text);
  }

  /** Repeats a command, and shows nothing, until it prints a text or the time is up. */
  async untilPrinted(agent: CommandTarget, argv: readonly string[], text: string): Promise<void> {
    const node = this.nodeOf(agent);
    await this.until(async () => (await this.ask(node, ...argv)).text === text || undefined);
  }

  /** Kills agents, and shows it. @param who - describes them to the reader. */
  async kill(nodes: readonly DemoNode[], who: string): Promise<void> {
    const children = this.cluster.childrenOf(nodes);
    await Promise.all(children.map((child) => child.kill()));
    const command = `kill -9 ${children.map(({ pid }) => pid).join(' ')}   # ${who}`;
    this.screen.line(`${this.screen.colors.cyan('$')} ${command}`);
  }

  /** Starts killed agents again, shows it, and waits until all agents are ready. */
  async restart(nodes: readonly DemoNode[]): Promise<void> {
    this.signal.throwIfAborted();
    this.cluster.restart(nodes);
    const started = this.cluster
      .childrenOf(nodes)
      .map(({ node, pid }) => `${node.label} (pid ${pid})`);
    this.screen.line(`Started again: ${started.join(', ')}.`);
    await this.cluster.untilReady({ update: () => undefined }, this.signal);
  }

  /** Runs a command with one agent, and shows nothing. */
  async ask(node: DemoNode, ...argv: string[]): Promise<CommandLineResult> {
    this.signal.throwIfAborted();
    let text = '';
    const collect = (chunk: string | Uint8Array): void => {
      text += typeof chunk === 'string' ? chunk : new TextDecoder().decode(chunk);
    };
    const exitCode = await this.#runCommandLine(argv, {
      ...this.#host,
      env: { CONSUL_HTTP_ADDR: this.httpAddressOf(node) },
      stdout: collect,
      stderr: collect,
    });
    return { exitCode, text: text.trimEnd() };
  }

  /** Shows a command and its output, with the datacenter or the agent on which it was typed. */
  show(agent: CommandTarget, command: string, output: string): void {
    const { colors } = this.screen;
    const place = typeof agent === 'string' ? agent : agent.name;
    this.screen.line(`${colors.cyan(`(${place}) $`)} ${command}`);
    if (output !== '') this.screen.line(output);
  }

  httpAddressOf(node: DemoNode): string {
    return httpAddressOf(this.cluster.places(node));
  }

  /**
   * Sends a request to the HTTP API of an agent. Rejects if there is no answer within 15 seconds.
   */
  async http(node: DemoNode, path: string, request: RequestInit = {}): Promise<HttpAnswer> {
    this.signal.throwIfAborted();
    const signal = AbortSignal.timeout(HTTP_TIMEOUT_MS);
    const response = await fetch(`${this.httpAddressOf(node)}${path}`, { ...request, signal });
    const { status, headers } = response;
    return { status, headers, text: await response.text() };
  }

  /**
   * Calls `probe` repeatedly until it gives a result. Resolves with that result, or with undefined
   * if there was none in time.
   */
  until<T>(probe: () => Promise<T | undefined>): Promise<T | undefined> {
    const { clock, signal } = this;
    return waitUntil(probe, {
      clock,
      signal,
      timeoutMs: WAIT_MS_MAX,
      intervalMs: POLL_INTERVAL_MS,
    });
  }
}
