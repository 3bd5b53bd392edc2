import type { LeaderDelay } from './leader-delay.js';

/**
 * Whether a server that answers can also do its work.
 *
 * - `serving`: it has a leader and the leader's data.
 * - `uncertain`: it has lost one of them a moment ago, as all servers do in an election. It keeps
 *   its callers, but takes over none from other servers.
 * - `not-serving`: it has had no leader for some election timeouts, or is far behind. Its callers
 *   move to a server that is `serving`, and stay if there is none.
 */
export type ServingState = 'serving' | 'uncertain' | 'not-serving';

/** A server's answer to a ping. */
export interface ServingReport {
  readonly serving: ServingState;
  /** If given, callers leave the server for one that is clearly nearer to the leader. */
  readonly leaderDelay?: LeaderDelay | undefined;
}

/** A server's knowledge of its own place in a replicated group. */
export interface ServingFacts {
  /** Whether the server leads, or knows the leader. */
  readonly isLeaderKnown: boolean;
  /** The time since its data was last known to be as new as the leader's; undefined: never. */
  readonly dataAgeMs: number | undefined;
  /** The longest election timeout of the group. Default 500 ms, as in `@konsul/raft`. */
  readonly electionTimeoutMs?: number;
  /**
   * How long a measurement of the data's age takes at present. Default 0. Slow links age the data of all
   * followers, so that much more is allowed before the server is `not-serving`.
   */
  readonly measuringMs?: number;
}

const ELECTION_TIMEOUT_MS = 500;
/** Two election timeouts leave room for the pause between two measurements of the data's age. */
const SERVING_TIMEOUT_COUNT = 2;
/** Four cover that pause, the detection of the leader's loss, and an election with a split vote. */
const NOT_SERVING_TIMEOUT_COUNT = 4;
/** A longer measurement shows a server that is far behind, rather than a slow link. */
const MEASURING_TIMEOUT_COUNT_MAX = 4;

/** Judges whether a server can serve. It should measure its data's age once per election timeout. */
export function servingStateOf(facts: ServingFacts): ServingState {
  const { isLeaderKnown, dataAgeMs = Infinity, electionTimeoutMs = ELECTION_TIMEOUT_MS } = facts;
  const measuringMs = Math.min(
    facts.measuringMs ?? 0,
    MEASURING_TIMEOUT_COUNT_MAX * electionTimeoutMs,
  );
  // The age counts from the start of one measurement until the end of the next.
  const limitMs = NOT_SERVING_TIMEOUT_COUNT * electionTimeoutMs + 2 * measuringMs;
  if (dataAgeMs > limitMs) return 'not-serving';
  const isCurrent = dataAgeMs <= SERVING_TIMEOUT_COUNT * electionTimeoutMs;
  return isLeaderKnown && isCurrent ? 'serving' : 'uncertain';
}
