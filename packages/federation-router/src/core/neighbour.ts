import type { AdvertCursor } from './advert.js';
import { LinkActivity } from './link-activity.js';
import { LinkCost } from './link-cost.js';
import { ReceivedAdverts } from './received-adverts.js';
import type { RouterServer } from './router-server.js';

/** A server of a neighbouring datacenter, as a member of one area (gossip pool). */
export interface Neighbour {
  readonly areaId: string;
  readonly server: RouterServer;
}

/** The cause of a failed heartbeat. */
export interface HeartbeatFailure {
  /**
   * - `silent`: the server does not answer.
   * - `not-connected`: no connection to it could be opened.
   * - `refused`: it refuses this server, for example because of its certificate.
   */
  readonly type: 'silent' | 'not-connected' | 'refused';
  /** The cause in words. */
  readonly reason: string;
  /** The codes of the error, if the heartbeat ended with one. */
  readonly codes?: readonly string[];
}

/** A failure with the time at which it began, on the monotonic clock (`nowMs`). */
export interface LastingFailure extends HeartbeatFailure {
  readonly sinceMs: number;
}

/**
 * The maximum factor by which the round-trip estimate may grow with each heartbeat. The estimate
 * follows the smallest recent measurement, since larger ones include queueing at one of the two
 * servers.
 */
const RTT_GROWTH = 1.05;

/** The state of one server in a neighbouring datacenter, as learned from the heartbeats to it. */
export class NeighbourState {
  neighbour: Neighbour;
  /**
   * When the server last answered, or was otherwise shown to get our bytes. Before its first answer,
   * this is when the server became known.
   */
  heardAtMs: number;
  /** When the latest heartbeat that has been answered was sent. */
  askedAtMs: number = Number.NEGATIVE_INFINITY;
  /** The estimated round-trip time. Undefined until the first answer. */
  rttMs: number | undefined;
  readonly activity: LinkActivity = new LinkActivity();
  readonly cost: LinkCost = new LinkCost();
  readonly received: ReceivedAdverts = new ReceivedAdverts();
  /** The version of our adverts that the server last said it has. */
  confirmed: AdvertCursor | undefined;
  /** The version of our adverts that was last pushed to the server. */
  sent: AdvertCursor | undefined;
  pushedAtMs: number = Number.NEGATIVE_INFINITY;
  /**
   * When the server last pushed its adverts without being asked. Responses to heartbeats sent
   * before this time contain older adverts.
   */
  advertisedAtMs: number = Number.NEGATIVE_INFINITY;
  isSilent = false;
  /** When to replace the connections next, if the server is not answering. */
  renewAtMs = 0;
  failure: LastingFailure | undefined;

  constructor(neighbour: Neighbour, nowMs: number) {
    this.neighbour = neighbour;
    this.heardAtMs = nowMs;
  }

  /** Whether calls can go through this server. */
  get isUsable(): boolean {
    return !this.isSilent && this.rttMs !== undefined && this.failure?.type !== 'refused';
  }

  /**
   * Whether the link shows progress since that time, although all later heartbeats still wait.
   * @param sampleMs - the time between two readings of the link.
   */
  isDelayedSince(sinceMs: number, sampleMs: number): boolean {
    const isConnected = this.failure === undefined || this.failure.type === 'silent';
    const isMoving = Math.max(this.heardAtMs, this.activity.busyAtMs + sampleMs) >= sinceMs;
    return this.isUsable && isConnected && isMoving && this.askedAtMs < sinceMs;
  }

  /** Notes an answer. */
  hear(sentAtMs: number, nowMs: number): void {
    const rttMs = nowMs - sentAtMs;
    this.rttMs = this.rttMs === undefined ? rttMs : Math.min(this.rttMs * RTT_GROWTH, rttMs);
    this.activity.answeredAtMs = nowMs;
    this.askedAtMs = Math.max(this.askedAtMs, sentAtMs);
    // This answer may have waited for the link to return, or behind a transfer.
    if (this.isSilent || this.activity.busyAtMs > sentAtMs) this.cost.restartPeriod(nowMs);
    this.cost.note(rttMs, nowMs);
    this.heardAtMs = nowMs;
  }

  /** Notes a failure, and keeps the time of an earlier one of the same type. */
  fail(failure: HeartbeatFailure, nowMs: number): void {
    const sinceMs = this.failure?.type === failure.type ? this.failure.sinceMs : nowMs;
    this.failure = { ...failure, sinceMs };
  }
}
