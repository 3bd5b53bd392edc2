import type { Command } from '@konsul/runtime/command-line';
import {
  Cancellation,
  type CancelSignal,
  type Clock,
  type LogFields,
  type Logger,
  logText,
} from '@konsul/runtime/internal';
import type { Cluster } from '../../cluster.js';
import { isClusterError } from '../../errors.js';
import { startMember } from '../../member/start-cluster.js';
import { sleep } from '../../node/waiting.js';
import type { Store } from '../../store/api/store.js';
import { CommandError, type Context, EXIT_FAILED } from '../context.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP } from '../settings.js';
import { argumentsOf } from '../with-store.js';
import { serveProbes } from './probe-server.js';
import {
  ignoredVariableWarnings,
  readServeSettings,
  SERVE_FLAGS,
  withFlagNames,
} from './serve-settings.js';

const EXIT_FAULT = 1;
const READY_POLL_MS = 100;

export const serveCommand: Command<Context> = {
  usage: '[options]',
  help:
    'Runs a member that holds the store for clients and copies. It logs to standard error. ' +
    `The exit code is 0 after SIGTERM or SIGINT, 1 after a fault, and 2 if it cannot start. ${CREDENTIALS_HELP}`,
  flags: [...CONNECTION_FLAGS.filter(({ name }) => name !== 'timeout'), ...SERVE_FLAGS],
  errorCode: EXIT_FAILED,
  async run(context) {
    argumentsOf(context);
    const stopping = new Cancellation();
    const stopListening = context.onSignal(() => stopping.abort(), { isDaemon: true });
    try {
      return await serve(context, stopping);
    } catch (error) {
      throw isClusterError(error) ? new CommandError(withFlagNames(error.detail)) : error;
    } finally {
      stopListening();
    }
  },
};

async function serve(context: Context, stopping: Cancellation): Promise<number> {
  const { clock, rng, disk, lookup } = context;
  const stopped = new Promise<undefined>((resolve) =>
    stopping.addEventListener('abort', () => resolve(undefined)),
  );
  const logger = loggerOf(context);
  for (const warning of ignoredVariableWarnings(context.env)) logger.warn(warning);
  const settings = await readServeSettings(context);
  let cluster: Cluster | undefined;
  let store: Store | undefined;
  let exitCode = 0;
  const isReady = (): boolean => Boolean(cluster?.status().isReady && store?.status().isReady);
  const checks = {
    '/ready': async () => isReady(),
    '/can-stop': async () => cluster?.canStop() ?? false,
  };
  const stopProbes = settings.probe && (await serveProbes(settings.probe, checks, logger));
  try {
    // It sends no values, so the typed codec suits programs with either one.
    cluster = await startMember(
      { ...settings.member, codec: 'typed', clock, rng, disk, lookup, logger },
      { isStoreOnly: true },
    );
    cluster.on('fault', () => {
      exitCode = EXIT_FAULT;
      stopping.abort();
    });
    // Opening may wait for another process to release the directory.
    if (!stopping.aborted) store = await Promise.race([cluster.openStore(settings.store), stopped]);
    if (await becomesTrue(isReady, clock, stopping)) logger.info('the store is ready');
    await stopped;
    logger.info('this member is closing');
  } finally {
    await cluster?.close();
    stopProbes?.();
  }
  return exitCode;
}

async function becomesTrue(
  check: () => boolean,
  clock: Clock,
  stopping: CancelSignal,
): Promise<boolean> {
  while (!stopping.aborted && !check()) await sleep(clock, READY_POLL_MS, stopping);
  return !stopping.aborted;
}

function loggerOf({ clock, stderr }: Context): Logger {
  const writer = (level: string) => (message: string, fields?: LogFields) => {
    const time = new Date(clock.wallMs()).toISOString();
    stderr(`${time} ${level}: ${withFlagNames(logText(message, fields))}\n`);
  };
  return {
    debug: () => undefined,
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
  };
}
