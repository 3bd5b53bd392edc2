import { isRaftError } from '@konsul/raft';
import type { Cancel, Clock, LogFields, Logger } from '@konsul/runtime';

/** Gossip has given up a dead member by then, and a restarted one is back. */
const HOLD_MS = 15_000;
const HELD_COUNT_MAX = 4;
/** Raft's cures for these faults name functions that the users of a cluster do not call. */
const GROUP_REASONS: ReadonlySet<unknown> = new Set(['no-leader', 'quorum-lost', 'no-group']);
const GROUP_CURE = 'a majority of the voters must run and reach each other; see status().problem';

/** The run of the living member at an address; null if that is gone, undefined if there is none. */
export type PresenceOf = (address: string) => string | null | undefined;

interface Held {
  readonly run: ReturnType<PresenceOf>;
  readonly lines: (readonly [string, LogFields])[];
  readonly cancel: Cancel;
}

/**
 * The logger of the packages below. They warn of every peer that they cannot reach, and guess at
 * causes. A member that dies or restarts has a line of its own, so such a warning is held back, and
 * logged only if the same process is still alive and the fault has not ended.
 */
export function lowerLogger(logger: Logger, clock: Clock, presenceOf: PresenceOf): Logger {
  const held = new Map<string, Held>();
  const release = (address: string): void => {
    const { run, lines = [], cancel } = held.get(address) ?? {};
    const level = run !== null && presenceOf(address) === run ? 'warn' : 'debug';
    cancel?.();
    for (const [message, fields] of lines) logger[level](message, fields);
    held.delete(address);
  };
  const hold = (address: string, message: string, fields: LogFields): void => {
    const run = presenceOf(address);
    if (held.get(address)?.run !== run) release(address);
    const entry = held.get(address) ?? {
      run,
      lines: [],
      cancel: clock.schedule(clock.nowMs() + HOLD_MS, () => release(address)),
    };
    held.set(address, entry);
    if (entry.lines.length < HELD_COUNT_MAX) entry.lines.push([message, fields]);
  };
  return {
    ...logger,
    error(message, fields = {}) {
      // A member reports a fault that stops it by itself, in the terms of its own API.
      logger[isRaftError(fields['error'], 'STATE_MACHINE_FAILED') ? 'debug' : 'error'](
        message,
        fields,
      );
    },
    info(message, fields = {}) {
      const address = String(fields['address']);
      held.get(address)?.cancel();
      logger[held.delete(address) ? 'debug' : 'info'](message, fields);
    },
    warn(message, fields = {}) {
      const { reason, address } = fields;
      if (reason === 'no-address') logger.debug(message, fields);
      else if (presenceOf(String(address)) !== undefined) hold(String(address), message, fields);
      else
        logger.warn(message, GROUP_REASONS.has(reason) ? { ...fields, cure: GROUP_CURE } : fields);
    },
  };
}
