import { execFile } from 'node:child_process';
import type { Logger } from '@konsul/runtime';

/** The agent's state, which is reported to the program that started it. */
export type AgentPhase = 'ready' | 'reloading' | 'stopping';

/**
 * The messages to systemd for each phase. For a unit of `Type=notify-reload`, systemd expects
 * `RELOADING=1` with the current time after it has sent the reload signal. Source: sd_notify(3).
 */
const MESSAGES: Readonly<Record<AgentPhase, (monotonicUs: bigint) => readonly string[]>> = {
  ready: () => ['READY=1'],
  reloading: (monotonicUs) => ['RELOADING=1', `MONOTONIC_USEC=${monotonicUs}`],
  stopping: () => ['STOPPING=1'],
};

export interface ServiceManagerOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  /**
   * The current time in microseconds, on the clock CLOCK_MONOTONIC. Default: that of the machine.
   */
  readonly monotonicUs?: () => bigint;
  /** Runs a program; rejects if it fails. Default: starts a child process. */
  readonly run?: (program: string, args: readonly string[]) => Promise<void>;
}

/**
 * Reports the agent's phase to systemd, if NOTIFY_SOCKET is set, as in units of `Type=notify` or
 * `notify-reload`.
 *
 * The socket is a Unix datagram socket, which Node.js cannot open. So the agent runs
 * `systemd-notify`, which is part of every systemd, as a child process. Units therefore need
 * `NotifyAccess=all`.
 *
 * @returns a function that reports a phase, or undefined if there is no service manager.
 */
export function createServiceManager(
  options: ServiceManagerOptions,
): ((phase: AgentPhase) => Promise<void>) | undefined {
  const { env, logger, run = runProgram, monotonicUs = machineTimeUs } = options;
  if (!env['NOTIFY_SOCKET']) return undefined;
  let reported: Promise<void> = Promise.resolve();
  let hasFailed = false;
  const notify = async (phase: AgentPhase, message: readonly string[]): Promise<void> => {
    try {
      await run('systemd-notify', message);
    } catch (error) {
      if (!hasFailed) {
        const message =
          'systemd cannot be notified that the agent is ready; use Type=simple in the unit';
        logger.warn(message, { phase, error });
      }
      hasFailed = true;
    }
  };
  return (phase) => {
    // Send one message at a time, since systemd evaluates them in the order of their arrival.
    const message = MESSAGES[phase](monotonicUs());
    reported = reported.then(() => notify(phase, message));
    return reported;
  };
}

/**
 * Makes sure that a service manager which requested a reload gets an answer, even if the new
 * configuration is refused before the agent has reported any phase.
 */
export class ReloadAnswers {
  readonly #notify: (phase: AgentPhase) => unknown;
  #latest: AgentPhase | undefined;
  #reportedCount = 0;

  constructor(notify: (phase: AgentPhase) => unknown) {
    this.#notify = notify;
  }

  /** Passes a phase on to the service manager. */
  readonly onPhase = (phase: AgentPhase): void => {
    this.#latest = phase;
    this.#reportedCount += 1;
    this.#notify(phase);
  };

  /**
   * Runs a reload, and rejects if it fails. If it failed without reporting a phase while the agent
   * was ready, first reports `reloading` and `ready`, so that the service manager stops waiting.
   */
  async answer(reload: () => Promise<void>): Promise<void> {
    const countBefore = this.#reportedCount;
    try {
      await reload();
    } catch (error) {
      const isUnanswered = this.#reportedCount === countBefore && this.#latest === 'ready';
      if (isUnanswered) for (const phase of ['reloading', 'ready'] as const) this.onPhase(phase);
      throw error;
    }
  }
}

function machineTimeUs(): bigint {
  return process.hrtime.bigint() / 1000n;
}

/** Time limit for a message to systemd. A slow systemd must not delay the end of an agent. */
const TIMEOUT_MS = 10_000;

function runProgram(program: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { timeout: TIMEOUT_MS }, (error) =>
      error === null ? resolve() : reject(error),
    );
  });
}
