/** The promises of the guide to health. */
export const DROPS_DEAD = 'lookups drop a dead instance';
export const LISTS_WORKING = 'lookups list a working instance';
export const NEVER_RAISED = "the agent's token never raises a status above the service's last one";
export const STAYS_REGISTERED = 'an instance with an unreadable registration is critical';
export const REPORTS_OUT_OF_DATE = 'a node that cannot send updates is reported as out of date';
export const NO_FALSE_REPORT = 'a node that sends updates is not reported as out of date';
export const NO_FALSE_WORKS = 'no verdict says "works" while callers get no usable address';
export const NO_FALSE_ALARM = 'a working service raises no alarm';
export const RENEWS = 'no flood of reads holds back the renewal of a session';
export const ANSWERS = 'lookups are answered';

/** The bounds of that guide. */
export const BOUNDS_MS = {
  /** From a check's new status to all lookups that ask its datacenter. */
  spread: 1000,
  /** Added for global names. */
  summary: 2000,
  /** From the end of an agent to the critical status of its node. */
  failedNode: 15_000,
  /** From the start of an agent to current statuses. */
  start: 5000,
  /** From the end of a restore to current statuses. */
  restore: 5000,
  /** From the loss of a minority of the servers to answers from the others. */
  minority: 5000,
  /** From such a loss to the repetition of a write, if the lost server closes no connection. */
  lostWrite: 20_000,
  /** From the return of the servers, of the way to them or of a link to current answers. */
  reconnect: 40_000,
  /** From the return of a token's rights to the update that needs them. */
  rights: 30_000,
  /** From a death that an agent cannot send to the servers' report, and from a repair to its end. */
  report: 45_000,
} as const;
