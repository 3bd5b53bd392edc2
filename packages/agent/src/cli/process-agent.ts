import { systemClock } from '@konsul/runtime';
import type { CommandProcess } from '@konsul/runtime/command-line';
import type { Agent } from '../agent/agent-options.js';
import { startAgent } from '../agent/start-agent.js';
import type { AgentConfig } from '../config/agent-config.js';
import { guardProcess, type LastGuard } from '../control/last-guard.js';
import { createServiceManager, ReloadAnswers } from '../control/service-manager.js';
import { createAgentLogger } from '../telemetry/agent-logger.js';
import { openLogFile } from '../telemetry/log-file.js';
import type { RunningAgent } from './command.js';
import { planHeap } from './heap/heap-plan.js';
import { applyHeapPlan } from './heap/heap-policy.js';
import { openServerHeap } from './heap/server-heap.js';
import { heapLimitBytes } from './heap/v8-heap.js';

/** Starts the agent of this process. It logs to standard output and to the configured places. */
export async function startProcessAgent(
  output: Pick<CommandProcess, 'stdout' | 'stderr'>,
  config: AgentConfig,
  loadConfig: () => Promise<AgentConfig>,
  loadChangedConfig?: () => Promise<AgentConfig | undefined>,
): Promise<RunningAgent> {
  const logFile = await openLogFile(config, {
    mayBeFull: !config.isServer,
    clock: systemClock,
    onFailure: (text) => output.stderr(`${text}\n`),
  });
  const logger = createAgentLogger({
    clock: systemClock,
    level: config.logLevel,
    isJson: config.logJson,
    write: (line) => {
      output.stdout(line);
      logFile?.write(line);
    },
  });
  for (const warning of config.warnings) logger.warn(warning);
  const plan = planHeap({
    isServer: config.isServer,
    env: process.env,
    execArgv: process.execArgv,
    heapLimitBytes: heapLimitBytes(),
  });
  if (plan.warning !== undefined) logger.warn(plan.warning);
  const reportPhase = createServiceManager({ env: process.env, logger });
  const answers = new ReloadAnswers(reportPhase ?? (() => undefined));
  const { onPhase } = answers;
  // Install the handler for unexpected errors before the agent starts: health checks saved before a
  // restart already run during the startup.
  const guard = guardProcess({ source: process, logger, clock: systemClock });
  try {
    const host = config.isServer
      ? { heap: openServerHeap(logger) }
      : { heapLimitBytes: heapLimitBytes() };
    const options = { logger, loadConfig, loadChangedConfig, onPhase, host };
    const agent = await startAgent(config, options);
    applyHeapPlan(plan);
    return guarded(agent, guard, answers);
  } catch (error) {
    guard.release();
    throw error;
  }
}

/** The time that the process may continue after its agent has stopped. */
const AFTERLIFE_MS = 3000;

/** Ends the process soon, even if an open socket or a child process would keep it alive. */
function endProcessSoon(): void {
  setTimeout(() => process.exit(), AFTERLIFE_MS).unref();
}

function guarded(agent: Agent, guard: LastGuard, answers: ReloadAnswers): RunningAgent {
  const endBroken = async (): Promise<number> => {
    await guard.broken;
    await agent.stop();
    return 1;
  };
  const end = (): void => {
    guard.release();
    endProcessSoon();
  };
  void agent.stopped.then(endProcessSoon);
  return {
    nodeId: agent.nodeId,
    isGossipEncrypted: agent.isGossipEncrypted,
    stopped: Promise.race([agent.stopped, endBroken()]),
    leave: () => agent.leave().finally(end),
    stop: () => agent.stop().finally(end),
    reload: (load) => answers.answer(() => agent.reload(load)),
  };
}
