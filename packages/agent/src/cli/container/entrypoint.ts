import { chownSync, mkdirSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { isAgentError } from '../../errors.js';
import type { CliHost } from '../command.js';
import { runCli } from '../program.js';
import { type ContainerPlan, type ContainerUser, planContainer } from './container-plan.js';

/**
 * `konsul entrypoint COMMAND...`: runs a command as the first process of a container, with the
 * variables of Consul's image.
 *
 * @returns the exit code.
 */
export async function runEntrypoint(words: readonly string[], host: CliHost): Promise<number> {
  if (process.pid === 1) endOnUnhandledSignals();
  let plan: ContainerPlan;
  try {
    plan = planContainer(words, host);
  } catch (error) {
    if (!isAgentError(error)) throw error;
    host.stderr(`${error.detail}\n`);
    return 1;
  }
  const { argv, configHost, user, dataDirectory } = plan;
  for (const warning of plan.warnings) host.stderr(`Warning: ${warning}\n`);
  if (user !== undefined && process.getuid?.() === 0) {
    try {
      if (dataDirectory !== undefined) handOver(dataDirectory, user);
      process.setgroups?.([user.gid]);
      process.setgid?.(user.gid);
      process.setuid?.(user.uid);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const cure = 'start the container as that user, or set CONSUL_DISABLE_PERM_MGMT=1';
      host.stderr(`Cannot change to user ${user.uid}:${user.gid}: ${reason}; ${cure}\n`);
      return 1;
    }
  }
  return await runCli(argv, { ...host, configHost });
}

/**
 * Makes the user the owner of a directory. This is needed because a folder that is mounted from the
 * host belongs to root.
 */
function handOver(directory: string, { uid, gid }: ContainerUser): void {
  try {
    mkdirSync(directory, { recursive: true });
    if (statSync(directory).uid !== uid) chownSync(directory, uid, gid);
  } catch {
    // Ignore the error: the agent may not need the directory. If it does, the agent reports that it
    // cannot write there.
  }
}

/**
 * Exits on SIGINT and SIGTERM if nothing else handles them. Linux drops unhandled signals for
 * process 1, so `docker stop` and Ctrl-C would otherwise have no effect on a command that waits, or
 * on an agent that is still starting.
 */
function endOnUnhandledSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
    });
  }
}
