/** The version ranges that a member announces; see memberlist's `Vsn`. */
export interface VersionRange {
  /** Oldest version spoken, 0 to 255. */
  readonly min: number;
  /** Newest version spoken, 0 to 255. */
  readonly max: number;
  /** Version in use, between the two. */
  readonly current: number;
}

/**
 * All tuning options of a member. Complete and readonly: start from a profile and change single values.
 * Durations are in milliseconds of the core's clock.
 */
export interface SwimConfig {
  /** Unique name of this member within its cluster, 1 to 255 bytes. */
  readonly name: string;
  /**
   * memberlist protocol that we announce as current, 1 to 5. Default 2. Which features a peer gets depends on
   * the newest protocol it supports, not on this.
   */
  readonly protocolVersion: number;
  /**
   * The versions of the protocol that runs on top of SWIM, such as Serf; all 0 if there is none.
   */
  readonly delegateVersions: VersionRange;

  /** Time between probe rounds. Default 1,000 (WAN 5,000). 0 turns failure detection off. */
  readonly probeIntervalMs: number;
  /**
   * How long to wait for a direct ack before other members are asked to ping. Must be below
   * `probeIntervalMs`. Default 500 (WAN 3,000, local 200).
   */
  readonly probeTimeoutMs: number;
  /**
   * Number of other members that are asked to ping a target on our behalf (k in the SWIM paper).
   * Default 3 (local 1).
   */
  readonly indirectProbeCount: number;
  /**
   * Number of probes of a member that must fail in a row before the member is suspected. One failed
   * probe is enough if the member's machine refuses a connection, or if other members suspect it
   * too. The suspicion's timeout counts from the end of the first failed probe. Default 2; the SWIM
   * and Lifeguard papers and memberlist use 1.
   */
  readonly probeAttemptCount: number;
  /** Also ping over a stream when a direct ack is late. Default true. */
  readonly isStreamPingEnabled: boolean;
  /**
   * In clusters of up to 17 members, probe at the shorter gossip interval until each member has
   * been probed once. Default true. Not in SWIM or memberlist.
   */
  readonly isFirstProbeEager: boolean;
  /**
   * Suspect a member at once if it refuses a stream ping, which shows that no process listens.
   * Default true. Not in SWIM or memberlist.
   */
  readonly isRefusalTrusted: boolean;

  /**
   * Lifeguard's LHA-Probe: nacks, and longer probe intervals while our own health score
   * is above 0. Default true.
   */
  readonly isProbeHealthAware: boolean;
  /**
   * While our health score is above 0, also lengthen the wait for a direct ack, in proportion to the probe
   * interval: up to `healthMultiplierMax` times `probeTimeoutMs`. Default false, as in memberlist, which asks
   * other members after the usual wait. Needs `isProbeHealthAware`. Source: Lifeguard IV-A.
   */
  readonly isProbeTimeoutScaled: boolean;
  /**
   * Lifeguard's LHA-Suspicion: a suspicion starts with a long timeout, which each further
   * accuser shortens. Default true.
   */
  readonly isSuspicionDynamic: boolean;
  /**
   * Lifeguard's Buddy System: a ping to a suspected member carries the suspicion, so that the member learns
   * of it at once. Default true.
   */
  readonly isBuddySystemEnabled: boolean;
  /**
   * Speeds up the recovery of a member that could not receive for a while. Default true.
   * Not in SWIM or memberlist.
   *
   * - An ack to a member that we consider suspect or dead carries this accusation.
   * - While our health score is above 0, a ping is repeated every `probeIntervalMs`.
   * - A member that gets an accusation that it has already refuted repeats its refutation.
   */
  readonly isRecoveryEager: boolean;
  /**
   * The largest factor by which a bad health score stretches the probe interval. The health score
   * runs from 0 to this value minus 1. Default 8.
   */
  readonly healthMultiplierMax: number;
  /**
   * The minimum timeout of a suspicion, in units of `probeIntervalMs * max(1, log10(n))`. Default 4
   * (WAN 6, local 3).
   */
  readonly suspicionMultiplier: number;
  /** The maximum timeout of a suspicion, as a multiple of the minimum. Default 6. */
  readonly suspicionMaxMultiplier: number;
  /**
   * Number of accusers after the first that reduce a suspicion to its shortest time; Lifeguard's K. Default
   * -1: `suspicionMultiplier - 2`, as in memberlist. Needs `isSuspicionDynamic`.
   */
  readonly suspicionConfirmations: number;

  /** Time between gossip rounds. Default 200 (WAN 500, local 100). 0 turns gossip rounds off. */
  readonly gossipIntervalMs: number;
  /** Members that get a packet in each round. Default 3 (WAN 4). */
  readonly gossipFanoutCount: number;
  /**
   * How long a dead member stays in the table, and is told of its death so that it can refute.
   * Default 30,000 (WAN 60,000, local 15,000).
   */
  readonly gossipToTheDeadMs: number;
  /**
   * Each update is sent `this * ceil(log10(n + 1))` times. In clusters of more than 17 members, further
   * accusations of a suspected member are sent half as often, unless they replace an earlier one in the
   * queue. Default 4 (local 2).
   */
  readonly retransmitMultiplier: number;
  /**
   * Remember which members already have an update, and send it to all others before any member gets
   * it again. Default true; with false, each packet goes to randomly chosen members. Not in SWIM or
   * memberlist.
   */
  readonly isAudienceKept: boolean;
  /**
   * Send new updates at once instead of in the next round, and shorten the rounds while the updates
   * fill many packets. Default true. Not in SWIM or memberlist.
   */
  readonly isEagerGossipEnabled: boolean;
  /** How long an extra round waits for further updates. Default 2 (WAN 10). */
  readonly eagerGossipDelayMs: number;
  /**
   * Maximum number of extra gossip rounds in a row. The allowance refills by one round per gossip
   * interval. Default 16.
   */
  readonly eagerGossipBurstCount: number;

  /**
   * Time between exchanges of full state in clusters of up to 32 members; larger clusters use a
   * longer time. Default 30,000 (WAN 60,000, local 15,000). 0 turns them off.
   */
  readonly pushPullIntervalMs: number;
  /**
   * After our join, and after much of the cluster has changed, one extra push-pull exchange follows
   * after a random delay of one to two times this value. Default 500 (WAN 1,250). 0 turns it off.
   * Not in SWIM or memberlist.
   */
  readonly catchUpDelayMs: number;
  /**
   * With each exchange, also try a failed member, so that the two sides of a healed partition find
   * each other again. Default true. Not in SWIM or memberlist.
   */
  readonly isReconnectEnabled: boolean;
  /** How long a failed member is still tried. Default a day. Needs `isReconnectEnabled`. */
  readonly reconnectTimeoutMs?: number;
  /**
   * Time limit for opening a stream, and again for the messages on it. Default 10,000
   * (WAN 30,000, local 1,000).
   */
  readonly streamTimeoutMs: number;
  /**
   * Accepted streams that may be open at one time. A further one replaces the oldest stream that has not sent
   * a complete message; if there is none, the new one is closed. Default 128.
   */
  readonly acceptedStreamCountMax: number;
  /**
   * Maximum bytes of incomplete or undecoded messages that all accepted streams may hold together.
   * Above this, the stream that holds the most is closed. The allocated buffers may take twice this
   * much memory. Default 64 MiB. Not in SWIM or memberlist.
   */
  readonly acceptedStreamBytesMax: number;

  /** Largest datagram. Default 1,400. */
  readonly packetBytesMax: number;
  /**
   * Maximum number of received updates that are handled per turn of the event loop. The limit
   * applies separately to each of the two priorities. Further updates are dropped and counted.
   * Default 1,024.
   */
  readonly handOffCountMax: number;
  /**
   * Maximum number of members in the table. If it is full, a new member replaces the one that has
   * been gone for longest; if none is gone, the new member is rejected and counted. Default 65,536.
   */
  readonly memberCountMax: number;
  /**
   * Maximum number of `broadcast` payloads in the queue. Above this, those that were sent most
   * often are dropped first. Default 4,096.
   */
  readonly broadcastCountMax: number;
  /**
   * Time after which the name of a dead member may be used from another address. With 0 the name is free only
   * when the member is forgotten. Default 1 s.
   */
  readonly deadNodeReclaimMs: number;
  /** Send only to peers whose name is known, for transports that find peers by name. Default false. */
  readonly isNodeNameRequired: boolean;
  /** Networks that members must be in, for example `10.0.0.0/8`. Default empty: all networks. */
  readonly allowedCidrs: readonly string[];
  /**
   * Our own process counts as stalled when a timer fires more than this much late, on top of the 64
   * ms by which drivers may delay timers to batch them. After a stall, no member is suspected or
   * declared dead for this long, so that the messages that arrived meanwhile are read first. Also,
   * if we are late in asking other members for indirect pings, they still get their full time.
   * Default 100 (WAN 500). 0 turns both behaviours off. Not in SWIM or memberlist.
   */
  readonly stallThresholdMs: number;
  /** Time between samples of the broadcast queue's length. Default 30,000. 0 turns them off. */
  readonly queueCheckIntervalMs: number;
}

export const DEFAULT_RECONNECT_TIMEOUT_MS = 86_400_000;

/** Largest meta of a member in bytes. Source: memberlist's `MetaMaxSize`. */
export const META_BYTES_MAX = 512;

/** Largest user message on a stream in bytes. Source: memberlist's limit, 20 MiB. */
export const USER_MESSAGE_BYTES_MAX: number = 20 * 1024 * 1024;

/** Newest memberlist protocol; all its features are supported. */
export const PROTOCOL_VERSION_MAX = 5;

/** Oldest memberlist protocol that we announce. */
export const PROTOCOL_VERSION_MIN = 1;

/** For members in one network, with round trips of a few milliseconds and little loss. */
export function lanConfig(name: string): SwimConfig {
  return {
    name,
    protocolVersion: 2,
    delegateVersions: { min: 0, max: 0, current: 0 },
    probeIntervalMs: 1_000,
    probeTimeoutMs: 500,
    indirectProbeCount: 3,
    probeAttemptCount: 2,
    isStreamPingEnabled: true,
    isFirstProbeEager: true,
    isRefusalTrusted: true,
    isProbeHealthAware: true,
    isProbeTimeoutScaled: false,
    isSuspicionDynamic: true,
    isBuddySystemEnabled: true,
    isRecoveryEager: true,
    healthMultiplierMax: 8,
    suspicionMultiplier: 4,
    suspicionMaxMultiplier: 6,
    suspicionConfirmations: -1,
    gossipIntervalMs: 200,
    gossipFanoutCount: 3,
    gossipToTheDeadMs: 30_000,
    retransmitMultiplier: 4,
    isAudienceKept: true,
    isEagerGossipEnabled: true,
    eagerGossipDelayMs: 2,
    eagerGossipBurstCount: 16,
    pushPullIntervalMs: 30_000,
    catchUpDelayMs: 500,
    isReconnectEnabled: true,
    reconnectTimeoutMs: DEFAULT_RECONNECT_TIMEOUT_MS,
    streamTimeoutMs: 10_000,
    acceptedStreamCountMax: 128,
    acceptedStreamBytesMax: 64 * 1024 * 1024,
    packetBytesMax: 1_400,
    handOffCountMax: 1_024,
    memberCountMax: 65_536,
    broadcastCountMax: 4_096,
    deadNodeReclaimMs: 1_000,
    isNodeNameRequired: false,
    allowedCidrs: [],
    stallThresholdMs: 100,
    queueCheckIntervalMs: 30_000,
  };
}

/** For members at different sites, with round trips of up to a second and some loss. */
export function wanConfig(name: string): SwimConfig {
  return {
    ...lanConfig(name),
    probeIntervalMs: 5_000,
    probeTimeoutMs: 3_000,
    suspicionMultiplier: 6,
    gossipIntervalMs: 500,
    gossipFanoutCount: 4,
    gossipToTheDeadMs: 60_000,
    pushPullIntervalMs: 60_000,
    catchUpDelayMs: 1_250,
    streamTimeoutMs: 30_000,
    eagerGossipDelayMs: 10,
    stallThresholdMs: 500,
  };
}

/** For members on one machine, without delay or loss. Its clusters settle fast. */
export function localConfig(name: string): SwimConfig {
  return {
    ...lanConfig(name),
    probeTimeoutMs: 200,
    indirectProbeCount: 1,
    suspicionMultiplier: 3,
    gossipIntervalMs: 100,
    gossipToTheDeadMs: 15_000,
    retransmitMultiplier: 2,
    pushPullIntervalMs: 15_000,
    streamTimeoutMs: 1_000,
  };
}
