import { type ChildProcess, fork } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Clock } from '@konsul/runtime';
import { agentArguments, type DemoPlace, type DemoSite } from './places.js';
import type { DemoNode } from './topology.js';

/** The time that an agent has to stop before it is killed. */
const STOP_TIMEOUT_MS = 5000;
const LOG_TAIL_LINES = 8;

export interface AgentChildOptions extends DemoSite {
  readonly directory: string;
  readonly clock: Clock;
}

/** An agent of the demo, in a process of its own. */
export class AgentChild {
  readonly node: DemoNode;
  readonly place: DemoPlace;
  readonly logPath: string;
  /** Resolves when the process has ended, for any reason. */
  readonly ended: Promise<void>;
  readonly #process: ChildProcess;
  readonly #clock: Clock;
  #end: string | undefined;

  /**
   * Starts the process. @param directory - the demo's directory, which contains the agent's data
   * and log.
   */
  constructor(node: DemoNode, { directory, clock, ...site }: AgentChildOptions) {
    this.node = node;
    this.place = site.places(node);
    this.#clock = clock;
    const home = `${directory}/${node.datacenter}-${node.name}`;
    this.logPath = `${home}.log`;
    // Write the log to a file: the demo could not read so many pipes fast enough.
    const log = openSync(this.logPath, 'a');
    try {
      this.#process = fork(entryPath(), agentArguments(node, site, home), {
        stdio: ['ignore', log, log, 'ipc'],
        execArgv: [],
        // Start the agent in a process group of its own. Then Ctrl-C only reaches the demo, which
        // stops the agents in order.
        detached: true,
      });
    } finally {
      closeSync(log);
    }
    this.ended = new Promise((resolve) => {
      const end = (reason: string): void => {
        this.#end ??= reason;
        resolve();
      };
      this.#process.once('exit', (code, signal) => end(signal ?? `exit code ${code}`));
      this.#process.on('error', (error) => {
        if (this.#process.pid === undefined) end(error.message);
      });
    });
  }

  /** The id of the process; zero: it could not be started. */
  get pid(): number {
    return this.#process.pid ?? 0;
  }

  /** How the process has ended; undefined: it is still running. */
  get end(): string | undefined {
    return this.#end;
  }

  /** Kills the process. To the other agents this looks like a power failure. */
  async kill(): Promise<void> {
    if (this.#end === undefined) this.#process.kill('SIGKILL');
    await this.ended;
  }

  /** Stops the agent, and kills its process if that takes too long. */
  async stop(): Promise<void> {
    if (this.#end !== undefined) return;
    const clock = this.#clock;
    const cancel = clock.schedule(clock.nowMs() + STOP_TIMEOUT_MS, () =>
      this.#process.kill('SIGKILL'),
    );
    this.#process.kill('SIGTERM');
    await this.ended;
    cancel();
  }

  /** The last lines of the agent's log. */
  async logTail(): Promise<readonly string[]> {
    try {
      const text = await readFile(this.logPath, 'utf8');
      const lines = text.split('\n').filter((line) => line !== '');
      return lines.slice(-LOG_TAIL_LINES);
    } catch {
      return [];
    }
  }
}

/**
 * The path of the program that starts an agent, in the published package. It is relative to the
 * built file.
 */
function entryPath(): string {
  return fileURLToPath(new URL('../bin/demo-agent.mjs', import.meta.url));
}
