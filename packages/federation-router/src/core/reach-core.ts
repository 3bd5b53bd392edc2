import { type ProtocolCore, unreachable } from '@konsul/runtime/core/internal';
import type { Advert, AdvertCursor, AdvertMessage } from './advert.js';
import { AdvertSchedule } from './advert-schedule.js';
import { Advertiser } from './advertiser.js';
import { type LastingFailure, type Neighbour, NeighbourState } from './neighbour.js';
import type { ReachCoreOptions, ReachEffect, ReachInput } from './reach-messages.js';
import { type DatacenterRoute, RouteTable } from './route-table.js';

/** Time between two heartbeats to each server. */
const BEAT_INTERVAL_MS = 500;
/**
 * The maximum number of heartbeats per second. If there are too many servers for this rate, the
 * interval grows, and so do the timeouts below, which are counted in intervals.
 */
const BEATS_PER_SECOND_MAX = 200;
/** The number of heartbeat intervals without an answer after which calls prefer other routes. */
const DOUBT_BEATS = 2;
/** The number of heartbeat intervals without an answer after which the connections are replaced. */
const RENEW_BEATS = 4;
/** The number of heartbeat intervals without an answer after which calls fail at once. */
const OUT_BEATS = 8;
/**
 * If a timer tick is this late, the process must have been paused, and could not receive any
 * answers meanwhile.
 */
const LATE_TICK_MS = 250;

interface Beat {
  readonly peer: NeighbourState;
  readonly sentAtMs: number;
  readonly cursor: AdvertCursor | undefined;
}

/**
 * Tracks which datacenters this server can reach, and by which routes.
 *
 * Servers of directly linked datacenters exchange heartbeats that carry route adverts. Each advert
 * names a datacenter that the sender reaches, with the whole path. A server ignores an advert whose
 * path contains its own datacenter, so no route has a loop. Changed adverts are sent at once.
 * Otherwise a change would need one heartbeat interval for each hop. A heartbeat names the version
 * of the adverts that its sender has, and the answer carries only later changes.
 */
export class ReachCore implements ProtocolCore<ReachInput, ReachEffect> {
  readonly #options: ReachCoreOptions;
  #peers = new Map<string, NeighbourState>();
  readonly #beats = new Map<number, Beat>();
  #lastHeartbeatId = 0;
  #nextBeatAtMs = 0;
  readonly #table: RouteTable;
  #areRoutesStale = false;
  readonly #schedule = new AdvertSchedule();
  readonly #advertiser: Advertiser;
  readonly #revised = new Set<string>();

  constructor(options: ReachCoreOptions) {
    this.#options = options;
    this.#table = new RouteTable(options.localDatacenter);
    this.#advertiser = new Advertiser(options, this.#table);
  }

  step(input: ReachInput, nowMs: number): readonly ReachEffect[] {
    this.#forgiveLateness(nowMs);
    return [
      ...this.#handle(input, nowMs),
      ...this.#judge(nowMs),
      ...this.#updateRoutes(nowMs),
      ...this.#pushAdverts(nowMs),
    ];
  }

  nextDeadlineMs(): number {
    let earliestMs = Math.min(this.#nextBeatAtMs, this.#schedule.dueAtMs ?? this.#nextBeatAtMs);
    for (const peer of this.#peers.values()) {
      const dueAtMs = peer.isSilent ? peer.renewAtMs : peer.heardAtMs + this.#msOf(DOUBT_BEATS);
      earliestMs = Math.min(earliestMs, dueAtMs);
    }
    return earliestMs;
  }

  /**
   * The routes to a datacenter, best first, without those that go through a datacenter in `passed`.
   */
  routesTo(datacenter: string, passed: readonly string[] = []): readonly DatacenterRoute[] {
    return this.#table.routesTo(datacenter, passed);
  }

  /** All datacenters that are currently reachable. */
  get datacenters(): readonly string[] {
    return this.#table.datacenters;
  }

  /**
   * Whether a datacenter is reachable, or became unreachable so recently that it may be back in a
   * moment.
   */
  isExpected(datacenter: string, nowMs: number): boolean {
    if (this.#table.routesTo(datacenter, []).length > 0) return true;
    const lostAtMs = this.#table.lostAtMs(datacenter) ?? Number.NEGATIVE_INFINITY;
    return nowMs < lostAtMs + this.#msOf(OUT_BEATS - DOUBT_BEATS);
  }

  /** Whether the present or last route to a datacenter leads through a relay. */
  wasRelayed(datacenter: string): boolean {
    return this.#table.wasRelayed(datacenter);
  }

  /** Why servers of a neighbouring datacenter cannot be called. */
  failuresOf(datacenter: string): readonly (LastingFailure & { readonly server: string })[] {
    return [...this.#peers.values()].flatMap(({ neighbour, failure }) => {
      const { server } = neighbour;
      const isMeant = failure !== undefined && server.datacenter === datacenter;
      return isMeant ? [{ ...failure, server: server.name }] : [];
    });
  }

  /** When a server of a neighbouring datacenter last answered; undefined: none ever did. */
  heardAtMsOf(datacenter: string): number | undefined {
    const times = [...this.#peers.values()]
      .filter((peer) => peer.neighbour.server.datacenter === datacenter && peer.rttMs !== undefined)
      .map(({ heardAtMs }) => heardAtMs);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  /** Whether a ping that was sent at `sinceMs` waits on a busy link, as the heartbeats after it do. */
  isDelayed(neighbour: Neighbour, sinceMs: number): boolean {
    return this.#peers.get(keyOf(neighbour))?.isDelayedSince(sinceMs, this.#msOf(1)) === true;
  }

  /** The datacenters that a neighbour may reach through this one. */
  advertsFor(neighbour: string): readonly Advert[] {
    return this.#advertiser.advertsFor(neighbour);
  }

  /** The datacenters that some neighbour may reach, but that do not fit its 256 adverts. */
  get leftOut(): readonly string[] {
    return this.#advertiser.leftOut;
  }

  /** The answer to a neighbour's heartbeat: the changes after its cursor, or else all adverts. */
  answerFor(neighbour: string, cursor: AdvertCursor | undefined): AdvertMessage {
    return this.#advertiser.logOf(neighbour).after(cursor);
  }

  /** The datacenters whose routes carry other revisions than at the last call. */
  takeRevised(): readonly string[] {
    const revised = [...this.#revised];
    this.#revised.clear();
    return revised;
  }

  /**
   * Discounts the time for which this process was paused, so that peers do not appear silent. No
   * answer could be received during the pause.
   */
  #forgiveLateness(nowMs: number): void {
    const lateMs = nowMs - this.#nextBeatAtMs;
    if (this.#peers.size === 0 || lateMs < LATE_TICK_MS) return;
    for (const peer of this.#peers.values()) {
      peer.heardAtMs = Math.min(nowMs, peer.heardAtMs + lateMs);
    }
    this.#nextBeatAtMs = nowMs;
  }

  #handle(input: ReachInput, nowMs: number): readonly ReachEffect[] {
    switch (input.type) {
      case 'answered':
        return this.#onAnswered(input, nowMs);
      case 'missed': {
        const beat = this.#takeBeat(input.heartbeatId);
        // Ignore the failure of a heartbeat if a later one has been answered.
        if (beat !== undefined && beat.peer.heardAtMs <= beat.sentAtMs) {
          beat.peer.fail(input.failure, nowMs);
        }
        return [];
      }
      case 'advertised':
        for (const peer of this.#peersNamed(input)) {
          peer.advertisedAtMs = nowMs;
          this.#takeAdverts(peer, input);
        }
        return [];
      case 'asked':
        for (const peer of this.#peersNamed(input)) {
          peer.confirmed = input.cursor;
          if (input.isReceiving === true) peer.activity.reportedAtMs = nowMs;
        }
        return [];
      case 'publish':
        this.#advertiser.publish(input.revision);
        this.#schedule.note(nowMs);
        return [];
      case 'renewed': {
        const peer = this.#peers.get(keyOf(input.neighbour));
        return peer === undefined ? [] : [this.#beat(peer, nowMs)];
      }
      case 'tick':
        return nowMs < this.#nextBeatAtMs ? [] : this.#beatAll(nowMs);
      default:
        return unreachable(input);
    }
  }

  #peersNamed(named: { datacenter: string; serverName: string }): readonly NeighbourState[] {
    return [...this.#peers.values()].filter(
      ({ neighbour: { server } }) =>
        server.name === named.serverName && server.datacenter === named.datacenter,
    );
  }

  #onAnswered(
    { heartbeatId, refusal, ...message }: Extract<ReachInput, { readonly type: 'answered' }>,
    nowMs: number,
  ): readonly ReachEffect[] {
    const beat = this.#takeBeat(heartbeatId);
    if (beat === undefined) return [];
    const { peer, sentAtMs } = beat;
    const wasUsable = peer.isUsable;
    const isBack = peer.isSilent || (peer.failure !== undefined && refusal === undefined);
    if (peer.isSilent) peer.sent = undefined;
    peer.hear(sentAtMs, nowMs);
    peer.isSilent = false;
    if (refusal === undefined) peer.failure = undefined;
    else peer.fail(refusal, nowMs);
    // Deltas are ordered by their versions, and complete lists by time.
    if (message.delta !== undefined || peer.advertisedAtMs < sentAtMs) {
      this.#takeAdverts(peer, message, beat.cursor);
    }
    if (peer.isUsable !== wasUsable) this.#areRoutesStale = true;
    return isBack ? [{ type: 'heard', neighbour: peer.neighbour }] : [];
  }

  #takeBeat(heartbeatId: number): Beat | undefined {
    const beat = this.#beats.get(heartbeatId);
    this.#beats.delete(heartbeatId);
    return beat;
  }

  #takeAdverts(peer: NeighbourState, message: AdvertMessage, asked?: AdvertCursor): void {
    if (peer.received.take(message, asked)) this.#areRoutesStale = true;
  }

  /** Updates the list of servers, and sends a heartbeat to each. */
  #beatAll(nowMs: number): readonly ReachEffect[] {
    const known = this.#peers;
    this.#peers = new Map();
    for (const neighbour of this.#options.neighbours()) {
      const key = keyOf(neighbour);
      const peer = known.get(key);
      // Reset the state of a server whose address has changed: it must answer at the new one.
      const isSame = peer !== undefined && isSamePlace(peer.neighbour, neighbour);
      if (isSame) peer.neighbour = neighbour;
      this.#peers.set(key, isSame ? peer : new NeighbourState(neighbour, nowMs));
    }
    this.#nextBeatAtMs = nowMs + this.#msOf(1);
    // Mark the routes as outdated: costs change with every heartbeat, and the areas may have
    // changed as well.
    this.#areRoutesStale = true;
    const peers = [...this.#peers.values()];
    for (const { activity, neighbour } of peers) {
      const reading = this.#options.readLink?.(neighbour);
      if (reading !== undefined) activity.note(reading, nowMs);
    }
    this.#advertiser.review(new Set(peers.map(({ neighbour }) => neighbour.server.datacenter)));
    return peers.map((peer) => this.#beat(peer, nowMs));
  }

  #beat(peer: NeighbourState, nowMs: number, pushed?: AdvertMessage): ReachEffect {
    const { cursor } = peer.received;
    this.#lastHeartbeatId += 1;
    this.#beats.set(this.#lastHeartbeatId, { peer, sentAtMs: nowMs, cursor });
    return {
      type: 'heartbeat',
      heartbeatId: this.#lastHeartbeatId,
      neighbour: peer.neighbour,
      adverts: undefined,
      ...pushed,
      ...(cursor && { cursor, isReceiving: pushed === undefined && peer.activity.isReceiving }),
    };
  }

  /** The duration of this many heartbeat intervals. */
  #msOf(beatCount: number): number {
    const fastestMs = (this.#peers.size * 1000) / BEATS_PER_SECOND_MAX;
    return beatCount * Math.max(BEAT_INTERVAL_MS, fastestMs);
  }

  /**
   * Marks servers as silent if they have not answered for too long, and requests new connections to
   * those that stay silent.
   */
  #judge(nowMs: number): readonly ReachEffect[] {
    const effects: ReachEffect[] = [];
    for (const peer of this.#peers.values()) {
      if (!peer.isSilent && nowMs >= peer.heardAtMs + this.#msOf(DOUBT_BEATS)) {
        effects.push(...this.#seekEvidence(peer, nowMs));
      }
      const { neighbour, heardAtMs } = peer;
      if (!peer.isSilent && nowMs >= heardAtMs + this.#msOf(DOUBT_BEATS)) {
        peer.isSilent = true;
        peer.renewAtMs = heardAtMs + this.#msOf(RENEW_BEATS);
        peer.failure ??= { type: 'silent', reason: 'it does not answer', sinceMs: heardAtMs };
        this.#areRoutesStale = true;
        effects.push({ type: 'silent', neighbour, failure: peer.failure });
      }
      if (peer.isSilent && nowMs >= peer.renewAtMs) {
        peer.renewAtMs = nowMs + this.#msOf(1);
        effects.push({ type: 'renew', neighbour });
      }
    }
    return effects;
  }

  #seekEvidence(peer: NeighbourState, nowMs: number): readonly ReachEffect[] {
    // No call passes without a connection, whatever else the link carries.
    if (peer.failure !== undefined && peer.failure.type !== 'silent') return [];
    const reading = this.#options.readLink?.(peer.neighbour);
    if (reading === undefined) return [];
    // A queue on the link stops the answers of all servers within one round.
    const sinceMs = peer.activity.answeredAtMs + this.#msOf(1) / 2;
    const isLinkClear = [...this.#peers.values()].some(
      ({ neighbour, activity }) =>
        neighbour.server.datacenter === peer.neighbour.server.datacenter &&
        activity.answeredAtMs > sinceMs,
    );
    peer.heardAtMs = Math.max(
      peer.heardAtMs,
      peer.activity.reachedAtMs(reading, isLinkClear, nowMs),
    );
    // The traffic may be that of other connections, while ours is dead.
    const { answeredAtMs, reportedAtMs } = peer.activity;
    const quietMs = nowMs - Math.max(answeredAtMs, reportedAtMs, reading.heardAtMs);
    const isHeld = nowMs < peer.heardAtMs + this.#msOf(DOUBT_BEATS);
    if (!isHeld || quietMs < this.#msOf(OUT_BEATS) || nowMs < peer.renewAtMs) return [];
    peer.renewAtMs = nowMs + this.#msOf(OUT_BEATS);
    return [{ type: 'renew', neighbour: peer.neighbour }];
  }

  /** Recomputes the routes if something has changed. */
  #updateRoutes(nowMs: number): readonly ReachEffect[] {
    if (!this.#areRoutesStale) return [];
    this.#areRoutesStale = false;
    const hops = [...this.#peers.values()].flatMap(
      ({ neighbour, rttMs, cost, received, isUsable }) => {
        const { datacenter, name: serverName } = neighbour.server;
        if (!isUsable || rttMs === undefined) return [];
        const { adverts, revision } = received;
        const believed = this.#believed(datacenter, adverts);
        return [{ datacenter, serverName, rttMs, stableMs: cost.ms, revision, adverts: believed }];
      },
    );
    this.#schedule.note(nowMs);
    const { changes, touched, revised } = this.#table.renew(hops, nowMs, this.#msOf(OUT_BEATS));
    this.#advertiser.routesChanged(touched);
    for (const datacenter of revised) this.#revised.add(datacenter);
    return changes.map((change) => ({ type: 'route-changed', ...change }));
  }

  #believed(neighbour: string, adverts: readonly Advert[]): readonly Advert[] {
    const { isDirectOnly } = this.#options;
    if (isDirectOnly === undefined) return adverts;
    if (isDirectOnly(neighbour)) return [];
    return adverts.filter(({ path }) => !path.some((name) => isDirectOnly(name)));
  }

  /**
   * Sends changed adverts to the neighbouring datacenters. Every server of a neighbour gets them,
   * if it answers.
   */
  #pushAdverts(nowMs: number): readonly ReachEffect[] {
    if (nowMs < (this.#schedule.dueAtMs ?? Number.POSITIVE_INFINITY)) return [];
    const peers = [...this.#peers.values()].filter(({ isUsable }) => isUsable);
    const due = this.#schedule.take(peers, (name) => this.#advertiser.logOf(name), nowMs);
    return [...due].map(([peer, message]) => this.#beat(peer, nowMs, message));
  }
}

function keyOf({ areaId, server }: Neighbour): string {
  return `${areaId} ${server.datacenter} ${server.name}`;
}

function isSamePlace({ server: a }: Neighbour, { server: b }: Neighbour): boolean {
  return a.endpoint.host === b.endpoint.host && a.endpoint.port === b.endpoint.port;
}
