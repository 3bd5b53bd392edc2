import manifest from '../package.json' with { type: 'json' };

/** The version of this release, which people see and gossip announces. */
export const VERSION: string = manifest.version;

/** The oldest release whose agents run beside this one, as `MAJOR.MINOR`. */
export const OLDEST_PEER_RELEASE = '0.11';

/**
 * The Consul release whose API this agent implements. Answers report it wherever clients look for
 * Consul's version, because some clients demand a minimum. For example, Nomad places no service on
 * a node whose agent has a `Config.Version` below 1.8.0. Konsul's own version would be too low, and
 * says nothing about the API.
 */
export const CONSUL_VERSION = '1.21.0';

/**
 * The newest format of log entries that this release reads and writes. Raise it together with the
 * first command or field that the previous release would misread, and return the new format from
 * the command's `format`. Such entries are refused until every server can read them.
 */
export const LOG_FORMAT = 10;

/** The log format that every peer reads: the `LOG_FORMAT` of the oldest release that may run beside this one. */
export const PEER_LOG_FORMAT = 10;
