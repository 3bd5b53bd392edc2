import {
  type Clock,
  createOccasionalLog,
  type LogFields,
  type Logger,
} from '@konsul/runtime/internal';

/** Maximum number of an error's nested causes to follow. The chain of causes may be cyclic. */
const CAUSE_COUNT_MAX = 5;

/** The events by which Node reports an error that no code has caught. */
export interface UncaughtSource {
  on(
    event: 'uncaughtException' | 'unhandledRejection',
    listener: (error: unknown) => void,
  ): unknown;
  off(
    event: 'uncaughtException' | 'unhandledRejection',
    listener: (error: unknown) => void,
  ): unknown;
}

export interface LastGuardOptions {
  /** The part of Node's `process` that the guard uses. */
  readonly source: UncaughtSource;
  readonly logger: Logger;
  readonly clock: Clock;
}

/** Handles errors that no code has caught. By default, Node ends the process after one. */
export interface LastGuard {
  /** Resolves if an assumption in Konsul's own code was wrong. The agent must then stop. */
  readonly broken: Promise<void>;
  /** Stops handling such errors, so that they end the process again. */
  release(): void;
}

/**
 * Logs errors that no code has caught, with their causes, and lets the process go on.
 *
 * @remarks Going on is safe, because an uncaught error cannot corrupt essential state. The drivers
 * of gossip and consensus catch their own errors and stop the agent with a `fault` event, and the
 * replicated state is immutable. All other callbacks belong to sockets, checks, name servers and
 * requests, so an error there breaks only one of these. The exception is an `InvariantError`: it
 * means that an assumption in Konsul's own code was wrong, so going on is not safe.
 */
export function guardProcess({ source, logger, clock }: LastGuardOptions): LastGuard {
  const log = createOccasionalLog({ logger, clock });
  const { promise: broken, resolve: reportBroken } = Promise.withResolvers<void>();
  const onError = (error: unknown): void => {
    const fields = fieldsOf(error);
    if (isInvariantError(error)) {
      logger.error('an internal assertion failed, which is a bug in Konsul; exiting', fields);
      reportBroken();
      return;
    }
    // Limit the log lines: the same error may come with every packet.
    log.warn(String(fields['stack']), 'an uncaught error; the agent continues', fields);
  };
  source.on('uncaughtException', onError);
  source.on('unhandledRejection', onError);
  return {
    broken,
    release() {
      source.off('uncaughtException', onError);
      source.off('unhandledRejection', onError);
    },
  };
}

/** Recognises the error by its code, since more than one copy of its class may be loaded. */
function isInvariantError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'INVARIANT_BROKEN';
}

/** The error's message, stack and causes. */
function fieldsOf(error: unknown): LogFields {
  if (!(error instanceof Error)) return { error, stack: typeof error };
  const causes: string[] = [];
  for (let { cause } = error; cause instanceof Error && causes.length < CAUSE_COUNT_MAX;) {
    causes.push(cause.message);
    cause = cause.cause;
  }
  return { error, ...(causes.length === 0 ? {} : { causes }), stack: error.stack };
}
