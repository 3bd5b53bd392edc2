import type { LogFields, Logger } from '@konsul/runtime';

const DIVERGED =
  'this server has committed writes that its leader lacks, as after a recovery, and cannot follow; save them with "konsul snapshot save -stale" here, then restart it with an empty data directory';

/** The cures of Raft that name its functions and options, in the terms of an operator. */
const CURES: ReadonlyMap<unknown, string> = new Map([
  ...['no-leader', 'quorum-lost'].map((reason): [string, string] => [
    reason,
    'a majority of the servers must run and reach each other; if it is lost for good, see "konsul cluster recover -help"',
  ]),
  ['storage-stalled', 'check the load and the health of the disk'],
  ['timeout', 'check the machine, and the firewall for the server port'],
  ['stays-learner', 'check that the server runs, and that its disk and its link keep up'],
]);

/** Adapts the lines of Raft to the agent, whose operators cannot call the library. */
export function raftLogger(logger: Logger): Logger {
  const withCure = (fields: LogFields | undefined): LogFields | undefined => {
    const cure = CURES.get(fields?.['reason']);
    return cure === undefined ? fields : { ...fields, cure };
  };
  return {
    debug: (message, fields) => logger.debug(message, fields),
    info: (message, fields) => logger.info(message, fields),
    warn(message, fields) {
      // The founder reports a server that waits for its group.
      if (fields?.['reason'] !== 'no-group') logger.warn(message, withCure(fields));
    },
    error(message, fields) {
      if (fields?.['reason'] !== 'conflict-below-commit') logger.error(message, fields);
      else logger.warn(DIVERGED, { leader: fields['peer'] });
    },
  };
}
