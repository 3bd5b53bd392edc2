import type { LogFields, Logger } from '@konsul/runtime';

/** Raft's cures for these faults name functions that the users of a cluster do not call. */
const GROUP_REASONS: ReadonlySet<unknown> = new Set(['no-leader', 'quorum-lost', 'no-group']);
const GROUP_CURE = 'a majority of the voters must run and reach each other; see status().problem';

/**
 * The logger of the packages below. They warn of every peer that they cannot reach, which is no
 * fault if the peer has closed, or this member is closing.
 */
export function lowerLogger(
  logger: Logger,
  isSilenceExpected: (address: string) => boolean,
): Logger {
  const warn = (message: string, fields: LogFields = {}): void => {
    if (isSilenceExpected(String(fields['address']))) logger.debug(message, fields);
    else if (GROUP_REASONS.has(fields['reason']))
      logger.warn(message, { ...fields, cure: GROUP_CURE });
    else logger.warn(message, fields);
  };
  return { ...logger, warn };
}
