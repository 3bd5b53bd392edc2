import type { SwimConfig } from '@konsul/swim/core';

/**
 * All tuning options of a Serf member. The options of the gossip protocol are in `swim`. Complete and
 * readonly. Durations are in milliseconds of the core's clock.
 *
 * Source: the defaults are those of Serf unless stated otherwise.
 */
export interface SerfConfig {
  /**
   * The configuration of SWIM. Its `name` is that of this member, and its `delegateVersions` are
   * those of Serf's protocol.
   */
  readonly swim: SwimConfig;
  /** Serf protocol that is used, 2 to 5. Queries need 4, relayed answers need 5. Default 5. */
  readonly protocolVersion: number;

  /**
   * How long to wait until a leave or a change of tags has been gossiped often enough. Default
   * 5,000. At most an hour.
   */
  readonly broadcastTimeoutMs: number;
  /**
   * How long `leave` waits after announcing the leave, so that the announcement can spread before
   * the member stops. Default 1,000. At most an hour.
   */
  readonly leavePropagateDelayMs: number;

  /**
   * Time between two searches for members to forget. Default 15,000. At most a day; 0 turns them
   * off.
   */
  readonly reapIntervalMs: number;
  /**
   * Time between attempts to reach failed members. Default 30,000. At most a day; 0 turns them off.
   */
  readonly reconnectIntervalMs: number;
  /**
   * How long a failed member is remembered, and reconnecting to it is attempted. Default 24 h. At
   * most a year.
   */
  readonly reconnectTimeoutMs: number;
  /** How long a member that left is remembered. Default 24 h. At most a year. */
  readonly tombstoneTimeoutMs: number;
  /**
   * A member that returns within this time after its failure counts as flapping. Default 60,000. At
   * most a year.
   */
  readonly flapTimeoutMs: number;
  /**
   * How long join and leave messages about unknown members are kept. Default 300,000. At most a
   * year.
   */
  readonly recentIntentTimeoutMs: number;

  /**
   * User events are remembered for this many of the most recent Lamport times. Default 512. At most
   * 65,536.
   */
  readonly eventBufferCount: number;
  /**
   * Queries are remembered for this many of the most recent Lamport times. Default 512. At most
   * 65,536.
   */
  readonly queryBufferCount: number;
  /** Largest encoded user event. Default 512, at most 9,216. */
  readonly userEventBytesMax: number;
  /** Largest encoded query. Default 1,024. At most 65,536. */
  readonly queryBytesMax: number;
  /** Largest encoded answer to a query. Default 1,024. At most 65,536. */
  readonly queryResponseBytesMax: number;
  /**
   * Scales the default timeout of a query, which is this many gossip intervals for each power of
   * ten of the pool's size. Default 16. At most 1,000.
   */
  readonly queryTimeoutMultiplier: number;
  /**
   * End a query as soon as every member that was asked has answered, instead of at its deadline.
   * Default true. Not in the original Serf.
   */
  readonly isQueryEndedEarly: boolean;
  /**
   * Maximum number of this member's own queries that are open at the same time; further ones are
   * refused. Default 1,024. Not in the original Serf. At most 1,048,576.
   */
  readonly openQueryCountMax: number;
  /**
   * Maximum number of received queries that wait for our answer. A further query replaces the
   * oldest. Default 4,096. Not in the original Serf. At most 1,048,576.
   */
  readonly pendingQueryCountMax: number;

  /** Time between checks of the queues. Default 30,000. At most a day; 0 turns them off. */
  readonly queueCheckIntervalMs: number;
  /**
   * A warning is logged when a broadcast queue reaches this length. Default 128. At most 1,048,576.
   */
  readonly queueDepthWarning: number;
  /**
   * The periodic check cuts each broadcast queue to this length, dropping the messages that were
   * sent most often first. Default 4,096. At most 1,048,576.
   */
  readonly queueDepthMax: number;
  /**
   * If above 0, it replaces `queueDepthMax`: a queue may have this length, or twice the number of
   * members if that is more. Default 0. At most 1,048,576.
   */
  readonly queueDepthMin: number;

  /**
   * Longest time to collect member events; only the last event of each member in this time is
   * delivered. Default 0: events are not collected. At most an hour.
   */
  readonly memberCoalesceMs: number;
  /**
   * Deliver the collected member events when none came for this long. Default 0: events are not
   * collected. At most an hour.
   */
  readonly memberQuiescentMs: number;
  /**
   * Longest time to collect user events that may be coalesced; only the latest event of each name
   * is delivered. Default 0: events are not collected. At most an hour.
   */
  readonly userCoalesceMs: number;
  /**
   * Deliver the collected user events when none came for this long. Default 0: events are not
   * collected. At most an hour.
   */
  readonly userQuiescentMs: number;

  /** Estimate the round-trip times between all members. Default true. */
  readonly isCoordinatesEnabled: boolean;
  /**
   * Take the user events and queries of other members, those for keys included. Turn it off in a pool
   * whose members are not trusted; they are then dropped, and not passed on. Default true.
   */
  readonly areEventsAccepted?: boolean;
  /** Ask the pool for a decision when another member uses our name. Default true. */
  readonly isConflictResolutionEnabled: boolean;
  /**
   * Shortest time between two votes about a name conflict. Default 60,000. Not in the original
   * Serf. At most a year.
   */
  readonly conflictIntervalMs: number;
  /**
   * Reject members whose name has more than 128 characters, or characters other than letters, digits,
   * `.` and `-`. Default false.
   */
  readonly isNameValidated: boolean;
}

/** Oldest Serf protocol that is announced. */
export const SERF_PROTOCOL_VERSION_MIN = 2;

/** Newest Serf protocol. */
export const SERF_PROTOCOL_VERSION_MAX = 5;

const DAY_MS = 24 * 60 * 60 * 1_000;

/** Serf's defaults, with this configuration of SWIM. */
export function defaultSerfConfig(swim: SwimConfig): SerfConfig {
  return {
    swim,
    protocolVersion: SERF_PROTOCOL_VERSION_MAX,
    broadcastTimeoutMs: 5_000,
    leavePropagateDelayMs: 1_000,
    reapIntervalMs: 15_000,
    reconnectIntervalMs: 30_000,
    reconnectTimeoutMs: DAY_MS,
    tombstoneTimeoutMs: DAY_MS,
    flapTimeoutMs: 60_000,
    recentIntentTimeoutMs: 300_000,
    eventBufferCount: 512,
    queryBufferCount: 512,
    userEventBytesMax: 512,
    queryBytesMax: 1_024,
    queryResponseBytesMax: 1_024,
    queryTimeoutMultiplier: 16,
    isQueryEndedEarly: true,
    openQueryCountMax: 1_024,
    pendingQueryCountMax: 4_096,
    queueCheckIntervalMs: 30_000,
    queueDepthWarning: 128,
    queueDepthMax: 4_096,
    queueDepthMin: 0,
    memberCoalesceMs: 0,
    memberQuiescentMs: 0,
    userCoalesceMs: 0,
    userQuiescentMs: 0,
    isCoordinatesEnabled: true,
    areEventsAccepted: true,
    isConflictResolutionEnabled: true,
    conflictIntervalMs: 60_000,
    isNameValidated: false,
  };
}
