import type { ProcessSignal } from '@konsul/runtime/command-line';
import { isNoSpace } from '@konsul/runtime/internal';
import { loadAgentConfig } from '../../agent/load-agent-config.js';
import type { AgentConfig } from '../../config/agent-config.js';
import type { ConfigSources } from '../../config/load-config.js';
import { AgentError } from '../../errors.js';
import { digestOf, SettledChange } from '../changed-files.js';
import type { CommandContext, RunningAgent } from '../command.js';
import { PRODUCT_NAME } from '../product.js';
import { startupBlock } from '../startup-block.js';

/** Time between two checks of the configuration files, if automatic reloading is on. */
const LOOK_INTERVAL_MS = 1000;

/** Runs an agent until it has stopped, and returns the exit code. */
export async function runAgent(
  context: CommandContext,
  sources: ConfigSources,
  wasReloadAsked: () => boolean,
): Promise<number> {
  const { host, say } = context;
  let latest: AgentConfig;
  let comparedDigest: string | undefined;
  const load = async (): Promise<AgentConfig> => {
    latest = await loadAgentConfig(sources, { host: host.configHost });
    comparedDigest = undefined;
    return latest;
  };
  const config = await load();
  const digest = (): string => digestOf(sources, latest, host.configHost);
  // Compute the digest before the start, which may take long: files can change meanwhile.
  comparedDigest = digest();
  const change = new SettledChange(comparedDigest);
  const loadChanged = async (): Promise<AgentConfig | undefined> => {
    const former = comparedDigest;
    comparedDigest = digest();
    if (comparedDigest === former) return undefined;
    return await loadAgentConfig(sources, { host: host.configHost, preparesDataDirectory: false });
  };
  say(`==> Starting ${PRODUCT_NAME} agent...`);
  const agent = await host.startAgent(config, load, loadChanged);
  const { pidFile } = config;
  if (pidFile !== undefined) {
    try {
      await host.writeFile(pidFile, String(host.processId));
    } catch (cause) {
      const error = unwritable(pidFile, cause);
      if (config.isServer || !isNoSpace(cause)) {
        await agent.stop();
        throw error;
      }
      context.complain(`${error.detail}; the agent runs without it`);
    }
  }
  try {
    say(startupBlock(config, agent));
    return await untilStopped(context, {
      agent,
      config,
      load,
      hasChanged: () => change.look(digest()),
      wasReloadAsked,
    });
  } finally {
    if (pidFile !== undefined) await host.removeFile(pidFile);
  }
}

function unwritable(pidFile: string, cause: unknown): AgentError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const detail = `pid_file "${pidFile}" cannot be written: ${reason}`;
  return new AgentError('INVALID_CONFIG', detail, { cause });
}

interface Running {
  readonly agent: RunningAgent;
  readonly config: AgentConfig;
  readonly load: () => Promise<AgentConfig>;
  /**
   * Whether the files have changed and have then stayed the same since the previous call. Each
   * change is reported once.
   */
  readonly hasChanged: () => boolean;
  /** Whether a SIGHUP has arrived since the command began. */
  readonly wasReloadAsked: () => boolean;
}

/**
 * Waits until the agent has stopped, and returns the exit code. SIGHUP reloads the configuration.
 * Other signals stop the agent, which first leaves the cluster if its configuration says so. A
 * second such signal stops it at once.
 */
async function untilStopped(context: CommandContext, running: Running): Promise<number> {
  const { agent, config } = running;
  const ending = new AbortController();
  if (config.isReloadedOnChange) void reloadOnChange(context, running, ending.signal);
  return new Promise<number>((resolve, reject) => {
    let isLeaving = false;
    const end = (work: Promise<void>, code: number): void => {
      work.then(() => resolve(code), reject);
    };
    const cancel = context.host.onSignal((signal) => {
      if (signal === 'SIGHUP') {
        context.say('Caught signal: SIGHUP');
        reload(context, running);
        return;
      }
      ending.abort();
      context.say(`Caught signal: ${signal}`);
      if (isLeaving || !leavesOn(signal, config)) {
        // These are the shell's codes for the two signals. A service manager can tell them from the
        // 1 of a failure.
        end(agent.stop(), signal === 'SIGINT' ? 130 : 143);
        return;
      }
      isLeaving = true;
      context.say('Gracefully shutting down agent...');
      end(agent.leave(), 0);
    });
    if (running.wasReloadAsked()) reload(context, running);
    agent.stopped.then(resolve, reject);
    const forget = (): void => {
      ending.abort();
      cancel();
    };
    void agent.stopped.finally(forget).catch(() => undefined);
  });
}

function leavesOn(signal: ProcessSignal, config: AgentConfig): boolean {
  return signal === 'SIGINT' ? !config.skipLeaveOnInterrupt : config.leaveOnTerminate;
}

async function reloadOnChange(
  context: CommandContext,
  running: Running,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    await context.host.pause(LOOK_INTERVAL_MS, signal);
    if (signal.aborted) return;
    if (!running.hasChanged()) continue;
    context.say('Files of the configuration have changed');
    reload(context, running);
  }
}

/** Reloads the configuration. If it is invalid, reports that, and keeps the current one. */
function reload({ say, complain }: CommandContext, { agent, load }: Running): void {
  say('Reloading configuration...');
  agent.reload(load).then(
    () => say('Configuration reload completed'),
    (error: unknown) => {
      complain(`Reload failed: ${error instanceof Error ? error.message : String(error)}`);
    },
  );
}
