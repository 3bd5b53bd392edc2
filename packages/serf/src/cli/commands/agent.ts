import type { ProcessSignal } from '@konsul/runtime/command-line';
import { SerfError } from '../../errors.js';
import { LogBook } from '../../ipc/log-book.js';
import { isShown, type LogLevel, type LogLine } from '../../ipc/log-level.js';
import { reasonOf } from '../../ipc/reason-of.js';
import type { AgentSettings } from '../agent/agent-settings.js';
import { HeldSignals } from '../agent/held-signals.js';
import { agentFlags, readSettings } from '../agent/read-settings.js';
import { SerfAgent } from '../agent/serf-agent.js';
import { attempt, requireWords } from '../attempt.js';
import type { CliCommand, CommandContext } from '../command.js';

/** Shortest time between attempts to join, and shortest timeout of a broadcast. Source: Serf's agent. */
const INTERVAL_MS_MIN = 1_000;
/** Time for a leave before the process ends in any case. Source: Serf's agent. */
const LEAVE_TIMEOUT_MS = 3_000;
const LABEL_WIDTH = 27;

/** The command `agent`. Source: Serf's command of the same name. */
export const agent: CliCommand = {
  usage: '[options]',
  help: 'Runs a member of a Serf cluster until it is told to stop.',
  flags: agentFlags,
  async run(context) {
    requireWords(context.positionals, {
      min: 0,
      max: 0,
      complaint: 'This command takes no arguments.',
    });
    const signals = new HeldSignals(context.host);
    // SIGINT and SIGTERM keep their default effect until the member starts: there is nothing to leave
    // yet, and they must be able to end a process that hangs while it reads its files.
    signals.catch(['SIGHUP']);
    try {
      return await runAgent(context, signals);
    } finally {
      signals.close();
    }
  },
};

async function runAgent(context: CommandContext, signals: HeldSignals): Promise<number> {
  const { host, say } = context;
  const settings = await load(context);
  const logBook = new LogBook(() => host.clock.wallMs());
  const running = await SerfAgent.prepare({
    settings,
    host: host.agentHost,
    clock: host.clock,
    logBook,
  });
  const printer = new LogPrinter(settings.logLevel, say);
  const parts = { running, settings, printer, logBook };
  signals.catch(['SIGINT', 'SIGTERM']);
  say('==> Starting Serf agent...');
  try {
    await start(context, running);
    const ending = new AbortController();
    const signalled = untilSignalled(context, parts, { signals, ending });
    const stopped = joinAndRun(context, parts, ending.signal).catch((error: unknown) => {
      // If a signal interrupted the join, use the exit code of the signal handler.
      if (ending.signal.aborted) return signalled;
      throw error;
    });
    return await Promise.race([signalled, stopped]);
  } finally {
    await running.stop();
  }
}

/** Prints log lines of at least a minimum level. */
class LogPrinter {
  levelMin: LogLevel;
  readonly #say: (line: string) => void;

  constructor(levelMin: LogLevel, say: (line: string) => void) {
    this.levelMin = levelMin;
    this.#say = say;
  }

  print({ level, text }: LogLine): void {
    if (isShown(level, this.levelMin)) this.#say(`    ${text}`);
  }
}

async function load({ host, flags, say }: CommandContext): Promise<AgentSettings> {
  const settings = await readSettings(flags.all(), host.agentHost);
  if (settings.role !== undefined) {
    say("==> Deprecation warning: 'Role' has been replaced with 'Tags'");
  }
  if (settings.isRejoinAfterLeave && settings.snapshotPath === undefined) {
    say("==> Warning: 'RejoinAfterLeave' enabled without snapshot file");
  }
  return {
    ...settings,
    retryIntervalMs: atLeastOneSecond(settings.retryIntervalMs, 'RetryInterval', say),
    broadcastTimeoutMs: atLeastOneSecond(settings.broadcastTimeoutMs, 'BroadcastTimeout', say),
  };
}

function atLeastOneSecond(valueMs: number, name: string, say: (line: string) => void): number {
  if (valueMs >= INTERVAL_MS_MIN) return valueMs;
  say(`==> Warning: '${name}' is too low. Setting to 1s`);
  return INTERVAL_MS_MIN;
}

async function start({ say }: CommandContext, running: SerfAgent): Promise<void> {
  const rpc = await startListening(running);
  say('==> Serf agent running!');
  for (const [label, text] of running.describe(rpc)) {
    say(`    ${label.padStart(LABEL_WIDTH)}: ${text}`);
  }
}

/**
 * Joins the cluster, and prints the log until the agent stops. Rejects if the join fails, or if
 * `ending` is aborted before it is complete.
 */
async function joinAndRun(
  { say }: CommandContext,
  { running, settings, printer, logBook }: Running,
  ending: AbortSignal,
): Promise<number> {
  ending.throwIfAborted();
  if (settings.startJoin.length > 0) {
    say(`==> Joining cluster...(replay: ${settings.isReplayingOnJoin})`);
    const count = await running.join(settings.startJoin);
    ending.throwIfAborted();
    say(`    Join completed. Synced with ${count} initial agents`);
  }
  say('\n==> Log data will now stream in as it occurs:\n');
  running.retryJoin();
  for (const line of logBook.recent()) printer.print(line);
  logBook.listen((line) => printer.print(line));
  return await running.stopped;
}

/**
 * Starts the agent. Errors of sockets and files become a SerfError, so that the user sees a message
 * without a stack trace.
 */
async function startListening(running: SerfAgent): ReturnType<SerfAgent['start']> {
  try {
    return await attempt('Failed to start the Serf agent', running.start());
  } catch (error) {
    if (error instanceof SerfError || !(error instanceof Error) || !('code' in error)) throw error;
    const reason = `Failed to start the Serf agent: ${reasonOf(error)}`;
    throw new SerfError('INVALID_ADDRESS', reason, { cause: error });
  }
}

interface Running {
  readonly running: SerfAgent;
  readonly settings: AgentSettings;
  readonly printer: LogPrinter;
  readonly logBook: LogBook;
}

/**
 * Handles signals, and resolves with the exit code when one ends the agent. SIGHUP only reloads the
 * settings. The first SIGINT or SIGTERM aborts `ending` and, if the settings ask for it, leaves the
 * pool. A second one ends the process without waiting for the leave.
 */
async function untilSignalled(
  context: CommandContext,
  parts: Running,
  { signals, ending }: { readonly signals: HeldSignals; readonly ending: AbortController },
): Promise<number> {
  const { host, say, complain } = context;
  let { settings } = parts;
  return await new Promise<number>((resolve) => {
    let isLeaving = false;
    signals.deliverTo((signal) => {
      say(`==> Caught signal: ${wordOf(signal)}`);
      if (signal === 'SIGHUP') {
        void reload(context, { ...parts, settings }).then((reloaded) => {
          settings = reloaded;
        });
        return;
      }
      ending.abort();
      if (isLeaving || !leavesOn(signal, settings)) {
        resolve(1);
        return;
      }
      isLeaving = true;
      say('==> Gracefully shutting down agent...');
      host.clock.schedule(host.clock.nowMs() + LEAVE_TIMEOUT_MS, () => resolve(1));
      parts.running.leave().then(
        () => resolve(0),
        (error: unknown) => complain(`==> Error: ${reasonOf(error)}`),
      );
    });
  });
}

function leavesOn(signal: ProcessSignal, settings: AgentSettings): boolean {
  return signal === 'SIGINT' ? !settings.skipsLeaveOnInterrupt : settings.leavesOnTerminate;
}

/** The name that Go prints for a signal. */
function wordOf(signal: ProcessSignal): string {
  if (signal === 'SIGHUP') return 'hangup';
  return signal === 'SIGINT' ? 'interrupt' : 'terminated';
}

/**
 * Applies the settings that may change while the agent runs. If the new settings are invalid, the
 * present ones stay in force.
 */
async function reload(context: CommandContext, parts: Running): Promise<AgentSettings> {
  const { say, complain } = context;
  say('==> Reloading configuration...');
  let settings: AgentSettings;
  try {
    settings = await load(context);
    parts.running.check(settings);
  } catch (error) {
    complain(`==> Failed to reload configs: ${reasonOf(error)}`);
    return parts.settings;
  }
  parts.printer.levelMin = settings.logLevel;
  await parts.running.reload(settings).catch((error: unknown) => {
    complain(`==> Failed to update tags: ${reasonOf(error)}`);
  });
  return settings;
}
