/** A server of a group: its identifier and its present address. */
export interface ServerAddress {
  /**
   * Unique for the life of the group. A server that lost its data should return under a new
   * identifier, since only peers that knew its old log can tell that it is gone.
   */
  readonly id: string;
  /**
   * The core does not interpret it; the TCP transport expects `host:port`. May change over time.
   */
  readonly address: string;
}

/** A server that receives the log and does not vote. */
export interface LearnerAddress extends ServerAddress {
  /** `automatic` asks the leader to make this learner a voter once it has caught up. */
  readonly promotion?: 'automatic';
}

/**
 * The members of the group. A server uses a configuration as soon as it is in that server's log,
 * committed or not.
 *
 * While `votersOutgoing` is not empty the configuration is joint: every decision needs a majority
 * of `voters` and a majority of `votersOutgoing`.
 *
 * Source: dissertation, sections 4.1 to 4.3.
 */
export interface Configuration {
  readonly voters: readonly ServerAddress[];
  /** The old voters of a joint configuration; empty otherwise. */
  readonly votersOutgoing: readonly ServerAddress[];
  /**
   * The servers that receive the log and do not vote. The list may also name a server of
   * `votersOutgoing`, which becomes a learner when the joint configuration ends.
   */
  readonly learners: readonly LearnerAddress[];
}

/** The membership of a server that does not belong to a group yet. */
export const emptyConfiguration: Configuration = { voters: [], votersOutgoing: [], learners: [] };

/** True while every decision needs two majorities. */
export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

function includes(servers: readonly ServerAddress[], id: string): boolean {
  return servers.some((server) => server.id === id);
}

/**
 * True when the server is a voter. In a joint configuration, both the old and the new voters count.
 */
export function isVoter(configuration: Configuration, id: string): boolean {
  return includes(configuration.voters, id) || includes(configuration.votersOutgoing, id);
}

/** True when the server will vote once the configuration is no longer joint. */
export function isIncomingVoter(configuration: Configuration, id: string): boolean {
  return includes(configuration.voters, id);
}

/** All voters, old and new ones of a joint configuration, without duplicates. */
export function allVoters(configuration: Configuration): readonly ServerAddress[] {
  if (!isJoint(configuration)) return configuration.voters;
  const outgoing = configuration.votersOutgoing.filter(
    (server) => !includes(configuration.voters, server.id),
  );
  return [...configuration.voters, ...outgoing];
}

/** All servers that receive the log, without duplicates. */
export function allMembers(configuration: Configuration): readonly LearnerAddress[] {
  const voters = allVoters(configuration);
  const learners = configuration.learners.filter((server) => !includes(voters, server.id));
  return [...voters, ...learners];
}

/** The configuration that follows a joint one. Source: dissertation, section 4.3. */
export function leaveJoint(configuration: Configuration): Configuration {
  return { ...configuration, votersOutgoing: [] };
}
