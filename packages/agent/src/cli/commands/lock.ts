import {
  booleanFlags,
  type FlagValues,
  type ProcessSignal,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { AgentError } from '../../errors.js';
import { inShell } from '../../outgoing/shell.js';
import { attempt } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import type { ProgramCall, RunningProgram } from '../run-program.js';
import { letterCaseWarning } from './kv/pair.js';
import { isLockedGlobally, KILL_AFTER_MS } from './lock/global-key.js';
import { createGlobalMutex, createGlobalSemaphore } from './lock/global-lock.js';
import { onceReady, reasonTeller } from './lock/join-wait.js';
import { LockKeys } from './lock/lock-keys.js';
import { type Lock, LockSession, type LockWorld } from './lock/lock-session.js';
import { createMutex, type MutexOptions } from './lock/mutex.js';
import { createSemaphore } from './lock/semaphore.js';

const CHILD_FAILED = 2;

/** `lock`. Source: Consul's command of that name. */
export const lock: CliCommand = {
  usage: '[options] PREFIX CHILD...',
  programAt: 1,
  help: 'Acquires a lock on the key PREFIX/.lock, runs the program CHILD, and releases the lock when the program exits. If the lock is lost, the program gets SIGTERM, and SIGKILL 5 s later. In a federation, a PREFIX below global/ is locked for all datacenters, and the only holder gets its fencing token in KONSUL_FENCING_TOKEN.',
  flags: [
    ...serverFlags,
    ...booleanFlags({
      'child-exit-code':
        'Exit with 2 if the program fails. Default true, except after this command has got SIGTERM.',
      'pass-stdin': 'Let the program read standard input.',
      shell: 'Run the program in a shell. Default true.',
      verbose: 'Report what happens to the lock.',
    }),
    ...valueFlags({
      'monitor-retry':
        'How often a failed read of the lock is retried, a second apart, before the lock counts as lost. Default 3. A global lock is renewed instead, and counts as lost after 13 s without a renewal.',
      n: 'Number of holders that may have the lock at the same time. Default 1.',
      name: 'Name of the session.',
      timeout: 'Longest wait for the lock, such as 30s. Default: no timeout.',
      try: 'The same as -timeout.',
    }),
  ],
  async run(context) {
    const options = readLockOptions(context);
    const warning = letterCaseWarning([options.key]);
    if (warning !== undefined) context.complain(warning);
    const ending = new AbortController();
    const world: LockWorld = { ...context, signal: ending.signal };
    const interruption = new AbortController();
    let child: RunningProgram | undefined;
    let isTerminated = false;
    const onSignal = (signal: ProcessSignal): void => {
      if (signal === 'SIGTERM') isTerminated = true;
      if (signal === 'SIGHUP') child?.kill(signal);
      else interruption.abort();
    };
    // Catch all signals, including SIGQUIT: if one ended this command at once, the program would
    // keep running without the lock.
    const stopListening = context.host.onSignal(onSignal, { hasQuit: true });
    const interrupted = new Promise<void>((resolve) => {
      interruption.signal.addEventListener('abort', () => resolve());
    });
    try {
      const held = await acquire(context, options, { world, interrupted });
      if (held === undefined) return 1;
      const env = { ...options.child.env, ...held.env };
      child = context.host.runProgram({ ...options.child, env });
      const isFine = await endWith(child, Promise.race([held.lost, interrupted]), context);
      await attempt('Lock release failed', held.release());
      // A service manager stops with SIGTERM, and takes any other exit code than 0 for a failure.
      const isFailureReported =
        context.flags.text('child-exit-code') === undefined
          ? !isTerminated
          : context.flags.isOn('child-exit-code');
      return !isFine && isFailureReported ? CHILD_FAILED : 0;
    } finally {
      stopListening();
      ending.abort();
    }
  },
};

/** The settings from the command line. */
interface LockOptions {
  readonly key: string;
  readonly name: string;
  readonly limit: number;
  readonly retryCountMax: number;
  readonly timeoutMs: number | undefined;
  readonly child: ProgramCall;
}

function readLockOptions({ flags, positionals }: CommandContext): LockOptions {
  const [prefix = '', ...words] = positionals;
  if (prefix === '' || words.length === 0) {
    throw new AgentError('INVALID_USAGE', 'Key prefix and child command must be specified');
  }
  const path = prefix.replace(/^\/+|\/+$/g, '');
  const text = words.join(' ');
  const hasShell = flags.text('shell') !== 'false';
  return {
    // Use the same key whatever the holder limit `-n` is, so that commands with different limits
    // detect the conflict.
    key: path === '' ? '.lock' : `${path}/.lock`,
    name: flags.text('name') ?? `Consul lock for '${text}' at '${path}'`,
    limit: readCount(flags, 'n', 1, 'Lock holder limit must be positive'),
    retryCountMax: readCount(flags, 'monitor-retry', 0, '-monitor-retry must not be negative'),
    timeoutMs: readTimeout(flags),
    child: {
      command: hasShell ? inShell(text) : words,
      env: { CONSUL_LOCK_HELD: 'true' },
      ...(flags.isOn('pass-stdin') ? {} : { input: '', isGroup: true }),
    },
  };
}

const DEFAULT_COUNTS: Readonly<Record<string, string>> = { n: '1', 'monitor-retry': '3' };

function readCount(flags: FlagValues, name: string, least: number, problem: string): number {
  const text = flags.text(name) ?? DEFAULT_COUNTS[name] ?? '';
  const count = Number(text);
  if (/^-?\d{1,9}$/.test(text) && count >= least) return count;
  throw new AgentError('INVALID_USAGE', `${problem}, got ${JSON.stringify(text)}`);
}

function readTimeout(flags: FlagValues): number | undefined {
  const name = flags.text('timeout') === undefined ? 'try' : 'timeout';
  const text = flags.text(name) ?? '0';
  const timeoutMs = parseGoDurationMs(text);
  if (timeoutMs === undefined || timeoutMs < 0) {
    const detail = `-${name} must be a duration such as 30s, got ${JSON.stringify(text)}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  return timeoutMs === 0 ? undefined : timeoutMs;
}

const GIVEN_UP = 'Shutdown triggered or timeout during lock acquisition';

/** The lock that this command holds, with its session. */
interface HeldLock {
  readonly lost: Promise<void>;
  /** Further environment variables for the program. */
  readonly env: Readonly<Record<string, string>>;
  release(): Promise<void>;
}

/**
 * Acquires the lock.
 * @returns the held lock, or undefined if the time limit, a signal or the end of the session came
 * first.
 */
async function acquire(
  { flags, say, complain, host }: CommandContext,
  { key, name, limit, retryCountMax, timeoutMs }: LockOptions,
  { world, interrupted }: { readonly world: LockWorld; readonly interrupted: Promise<void> },
): Promise<HeldLock | undefined> {
  const words = 'Lock acquisition failed';
  host.progress?.describe(`Waiting for the lock ${key}`);
  const isShared = limit > 1;
  const tell = reasonTeller(complain);
  let stopped: Promise<void> | undefined;
  /** The time limit begins with the first wait. */
  const stop = (): Promise<void> => {
    const tooLate = (): Promise<void>[] =>
      timeoutMs === undefined ? [] : [host.pause(timeoutMs, world.signal)];
    stopped ??= Promise.race([interrupted, ...tooLate()]);
    return stopped;
  };
  const create = (): Promise<LockSession> =>
    LockSession.create(world, { name, isDeletingKeys: isShared }).catch((error: unknown) => {
      throw flags.text('datacenter') ? withDatacenterAdvice(error) : error;
    });
  const session = await attempt(words, onceReady(world, { key, create, tell, stop }));
  if (session === undefined) {
    complain(GIVEN_UP);
    return undefined;
  }
  const options = { key, keys: new LockKeys(world), session, world, retryCountMax };
  const givenUp = Promise.race([stop(), session.ended]);
  const lock = await Promise.race([
    waitForLock(options, limit, tell),
    givenUp.then(() => undefined),
  ]).catch(async (error: unknown) => {
    await session.destroy().catch(() => undefined);
    throw error instanceof AgentError
      ? new AgentError(error.code, `${words}: ${error.detail}`)
      : error;
  });
  if (lock === undefined) {
    complain(GIVEN_UP);
    await session.destroy().catch(() => undefined);
    return undefined;
  }
  if (flags.isOn('verbose')) say(`Lock acquired: ${key}`);
  const fencingToken = lock.fencingToken?.();
  return {
    lost: Promise.race([lock.watch(), session.ended]),
    env: fencingToken === undefined ? {} : { KONSUL_FENCING_TOKEN: `${fencingToken}` },
    async release() {
      try {
        await lock.release();
      } finally {
        // Always delete the session. Otherwise other commands wait until it expires.
        await session.destroy();
      }
    },
  };
}

/** A session belongs to the agent's node, which no other datacenter has. */
function withDatacenterAdvice(error: unknown): unknown {
  if (!(error instanceof AgentError && error.detail.includes('Missing node registration')))
    return error;
  const advice =
    "-datacenter can only name the agent's own. To lock across the datacenters of a federation, leave it out and use a PREFIX below global/.";
  return new AgentError(error.code, `${error.detail}\n${advice}`, { cause: error.cause });
}

/** @returns the held lock, or undefined if the command has lost its place among those that wait. */
async function waitForLock(
  options: MutexOptions,
  limit: number,
  tell: (error: unknown) => void,
): Promise<Lock | undefined> {
  const isGlobal = (await isLockedGlobally(options.world, options.key, tell)) !== undefined;
  const [mutex, semaphore] = isGlobal
    ? [createGlobalMutex, createGlobalSemaphore]
    : [createMutex, createSemaphore];
  const lock = limit > 1 ? semaphore(options, limit) : mutex(options);
  const givenUp = lock.givenUp === undefined ? [] : [lock.givenUp.then(() => undefined)];
  return await Promise.race([...givenUp, lock.acquire().then(() => lock)]);
}

/**
 * Waits for the program to exit. If `isOver` resolves first (the lock is lost, or the command is
 * interrupted), the program gets SIGTERM and later SIGKILL.
 * @returns whether the program exited with 0.
 */
async function endWith(
  child: RunningProgram,
  isOver: Promise<void>,
  { host, complain }: CommandContext,
): Promise<boolean> {
  const ended = child.ended.catch((error: unknown) => {
    complain(
      `Error running the program: ${error instanceof Error ? error.message : String(error)}`,
    );
    return 1;
  });
  const patience = new AbortController();
  void isOver.then(async () => {
    if (patience.signal.aborted) return;
    complain('Lock lost or command interrupted: ending the program');
    child.kill('SIGTERM');
    await host.pause(KILL_AFTER_MS, patience.signal);
    if (!patience.signal.aborted) child.kill('SIGKILL');
  });
  const code = await ended;
  patience.abort();
  return code === 0;
}
