import { AgentError } from '../../../errors.js';
import { apiErrorOf } from '../../attempt.js';
import type { LockSession, LockWorld } from './lock-session.js';

const RETRY_MS = 500;

function isUnready(error: unknown): error is AgentError {
  const code = error instanceof AgentError && apiErrorOf(error)?.code;
  return code === 'NOT_READY' || code === 'GLOBAL_DATA_MISSING';
}

/** Returns a function that prints the first reason why the datacenter is not ready. */
export function reasonTeller(complain: (text: string) => void): (error: unknown) => void {
  let isTold = false;
  return (error) => {
    if (isTold || !isUnready(error)) return;
    isTold = true;
    complain(`The lock waits: ${error.detail}`);
  };
}

interface SessionWait {
  readonly key: string;
  readonly create: () => Promise<LockSession>;
  readonly tell: (error: unknown) => void;
  /** Resolves when the command gives up. */
  readonly stop: () => Promise<void>;
}

/**
 * Creates the session of a lock. For a global key it waits until the datacenter is ready: with access
 * control, a datacenter knows no token before its join.
 *
 * @returns undefined if the command has given up.
 */
export async function onceReady(
  { host, signal }: LockWorld,
  { key, create, tell, stop }: SessionWait,
): Promise<LockSession | undefined> {
  for (;;) {
    try {
      return await create();
    } catch (error) {
      if (!key.startsWith('global/') || !isUnready(error)) throw error;
      tell(error);
    }
    const pause = host.pause(RETRY_MS, signal).then(() => false);
    if (await Promise.race([stop().then(() => true), pause])) return undefined;
  }
}
