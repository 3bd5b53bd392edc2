/** The id and name of the service under which servers are registered. Reserved for them. */
export const SERVER_SERVICE = 'consul';

/** The check that shows a node's status in the gossip pool. */
export const SERF_CHECK_ID = 'serfHealth';

/** Begins the id of the critical check of a closed sidecar. The proxy's id follows. */
export const SIDECAR_CLOSED_PREFIX = '_sidecar_closed:';

/**
 * The gossip event with which the leader tells all agents that a backup has replaced the catalogue.
 * It lacks the prefix of users' events, so users can neither send nor see it.
 */
export const RESTORED_EVENT = 'konsul:restored';

/** The type of a check that stands for a registration that its agent holds but cannot use. */
export const UNREAD_CHECK_TYPE = 'unread';

/** Begins the output of the placeholder for a check that cannot run. */
export const CANNOT_RUN_OUTPUT = 'The agent cannot run this check';
