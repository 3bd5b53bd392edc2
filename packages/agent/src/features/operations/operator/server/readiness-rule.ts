import type { Configuration, ServerAddress } from '@konsul/raft';

/** The largest age of a ready server's state. It leaves room for an election. */
const DATA_AGE_MS_MAX = 3000;

/** A server's own view of its place in the Raft group. */
export interface ReadinessFacts {
  readonly id: string;
  readonly configuration: Configuration;
  /** How far the state is behind the leader's; undefined if it has never caught up. */
  readonly dataAgeMs: number | undefined;
  /** Whether the server is configured never to vote. */
  readonly isReadReplica: boolean;
  /** Whether autopilot leaves the server without a vote, because of its zone or version. */
  readonly isStandby: boolean;
}

/**
 * Returns why a server is not ready, or undefined if it is. An orchestrator takes the next server
 * down as soon as this one is ready, so a server that is meant to vote is ready only with its vote.
 */
export function whyNotReady(facts: ReadinessFacts): string | undefined {
  const { id, configuration, dataAgeMs, isReadReplica, isStandby } = facts;
  const { voters, votersOutgoing, learners } = configuration;
  const isIn = (servers: readonly ServerAddress[]): boolean =>
    servers.some((server) => server.id === id);
  if (dataAgeMs === undefined) return 'this server has not caught up with a leader yet';
  if (dataAgeMs > DATA_AGE_MS_MAX) {
    return `this server was last in sync with a leader ${Math.floor(dataAgeMs / 1000)} s ago`;
  }
  if (!isIn(voters) && !isIn(learners)) return 'this server is not in the Raft group';
  // During a change of the configuration, a decision needs a majority of the old voters, too.
  const isVoter = isIn(voters) && (votersOutgoing.length === 0 || isIn(votersOutgoing));
  return isVoter || isReadReplica || isStandby ? undefined : 'this server does not vote yet';
}
