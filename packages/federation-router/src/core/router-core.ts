import {
  type ProtocolCore,
  type Rng,
  randomBetween,
  randomRatio,
  unreachable,
} from '@konsul/runtime/core/internal';
import { AreaTable, type ListedDatacenter } from './area-table.js';
import type { Breaker } from './breaker.js';
import { isFar, ListCheck } from './list-check.js';
import {
  compareNumbers,
  type DistanceOf,
  orderByDistance,
  upperMedian,
} from './route-selection.js';
import type { FinishedPing, RouterEffect, RouterInput, ServerKey } from './router-messages.js';
import type { IsDelayed, RouterServer } from './router-server.js';
import type { ListedServer, ServerList } from './server-list.js';
import { StickyOrder } from './sticky-order.js';

export type RouteResult =
  | { readonly type: 'route'; readonly areaId: string; readonly server: RouterServer }
  /** Servers of the datacenter are known, but none of them gets calls. */
  | { readonly type: 'unreachable' }
  | { readonly type: 'unknown' };

export interface RouterTimings {
  readonly rebalanceIntervalMs: number;
  readonly rebalanceJitterMs: number;
  readonly rebalanceConnectionsPerSecond: number;
  readonly rebalanceLoadJitterRatio?: number;
  readonly offlineCheckIntervalMs: number;
}

export interface RouterCoreOptions {
  readonly localDatacenter: string;
  readonly timings: RouterTimings;
  readonly distanceOf: DistanceOf;
  /** Default: no link is known to be busy. */
  readonly isDelayed?: IsDelayed;
  /** Whether the checks keep the order of the local datacenter's servers. Default false. */
  readonly isSticky?: boolean | undefined;
  readonly rng: Rng;
}

/** Time limit for a server to answer a ping. After it, the server gets no more calls. */
const TIMEOUT_MS = 3000;
/** Delay before the first ping to a server whose breaker has opened. */
const PROBE_DELAY_MS_MIN = 1000;
/** The pings that a server should get in a second from all members whose calls wait there. */
const PINGS_PER_SECOND = 500;
const PING_INTERVAL_MS_MIN = 1000;
/** It limits the time for which a call waits at a frozen server. */
const PING_INTERVAL_MS_MAX = 4000;
/** The ping intervals between two early checks. They vary, since all callers of a server begin together. */
const EARLY_CHECK_INTERVAL_COUNT_MIN = 6;
const EARLY_CHECK_INTERVAL_COUNT_MAX = 10;

/**
 * Decides which server, in which area, gets a call for a datacenter.
 *
 * Gossip is only a hint: a server that gossip reports as failed is pinged, and moves to the end of
 * its list if it was the first. A failed call has the same effect. A server is only excluded from
 * calls if it does not answer a ping or the host's heartbeats, and only until it answers or joins
 * again. A server that cannot serve loses its place to one that says it can, and is never excluded.
 * So does one that is far from its leader, to one that is near; see `list-check.ts`.
 */
export class RouterCore implements ProtocolCore<RouterInput, RouterEffect> {
  readonly #options: RouterCoreOptions;
  readonly #table: AreaTable;
  /**
   * Running pings to suspected servers, by the id of the ping. Pings for the periodic checks of
   * whole lists are not included.
   */
  readonly #probes = new Map<number, { areaId: string; list: ServerList; listed: ListedServer }>();
  #nextPingId = 1;

  constructor(options: RouterCoreOptions) {
    this.#options = options;
    const { offlineCheckIntervalMs: probeDelayMsMax } = options.timings;
    this.#table = new AreaTable({
      patienceMs: TIMEOUT_MS,
      probeDelayMsMin: Math.min(PROBE_DELAY_MS_MIN, probeDelayMsMax),
      probeDelayMsMax,
    });
  }

  step(input: RouterInput, nowMs: number): readonly RouterEffect[] {
    const effects = this.#handle(input, nowMs);
    return [...effects, ...this.#probe(nowMs), ...this.#reportChanges()];
  }

  #handle(input: RouterInput, nowMs: number): readonly RouterEffect[] {
    switch (input.type) {
      case 'area-added':
        this.#table.add(input.areaId);
        return [];
      case 'area-removed':
        this.#table.remove(input.areaId);
        return [];
      case 'area-resized':
        return this.#onAreaResized(input.areaId, input.memberCount);
      case 'server-joined':
        this.#table.putServer(
          input.areaId,
          input.server,
          nowMs + this.#options.timings.rebalanceIntervalMs,
        );
        return [];
      case 'server-failed':
      case 'call-failed':
        this.#table.list(input.areaId, input.datacenter)?.setBack(input.name);
        this.#doubt(input, nowMs);
        return [];
      case 'call-slow':
        this.#doubt(input, nowMs);
        return [];
      case 'call-answered-late':
        return this.#checkEarly(input, nowMs);
      case 'server-not-serving':
        return this.#onNotServing(input, nowMs);
      case 'server-silent':
        this.#breakerOf(input)?.onDead(nowMs);
        return [];
      case 'server-heard':
        this.#breakerOf(input)?.onAlive();
        return [];
      case 'server-left':
        this.#table.removeServer(input.areaId, input.datacenter, input.name);
        return [];
      case 'ping-finished':
        return this.#onPingFinished(input, nowMs);
      case 'tick':
        return this.#onTick(nowMs);
      default:
        return unreachable(input);
    }
  }

  nextDeadlineMs(): number | undefined {
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const { list } of this.#table.all()) {
      if (list.check === undefined) earliestMs = Math.min(earliestMs, list.nextCheckAtMs);
      for (const { breaker } of list.listed)
        earliestMs = Math.min(earliestMs, breaker.deadlineMs ?? earliestMs);
    }
    return earliestMs === Number.POSITIVE_INFINITY ? undefined : earliestMs;
  }

  /**
   * Finds the server for a call: the first one whose breaker is closed and that was not tried. The
   * areas are searched in the order in which they were added. If there is no such server, the
   * result is `unreachable`, or `unknown` if no server of the datacenter is known at all.
   *
   * @param isTried - true for servers that this call has already been sent to.
   */
  findRoute(
    datacenter: string,
    isTried: (server: RouterServer) => boolean = () => false,
  ): RouteResult {
    const lists = this.#table.listsOf(datacenter);
    for (const { area, list } of lists) {
      const found = list.listed.find(({ server, breaker }) => !breaker.isOpen && !isTried(server));
      if (found !== undefined) return { type: 'route', areaId: area.id, server: found.server };
    }
    return lists.length === 0 ? { type: 'unknown' } : { type: 'unreachable' };
  }

  /**
   * The servers of a datacenter in one area, in the order in which calls try them. Includes those
   * whose breaker is open.
   */
  servers(areaId: string, datacenter: string): readonly RouterServer[] {
    return this.#table.list(areaId, datacenter)?.servers ?? [];
  }

  /** The other servers of a server's list that get calls. */
  alternativesTo({ areaId, datacenter, name }: ServerKey): readonly RouterServer[] {
    const servers = this.#table.list(areaId, datacenter)?.callable ?? [];
    return servers.filter((server) => server.name !== name);
  }

  /**
   * Whether a server has just said that it cannot serve, so that asking it again is of no use. That
   * lasts for one pause between pings, so that a large pool searches less often.
   */
  isLastResort({ areaId, datacenter, name }: ServerKey, nowMs: number): boolean {
    const atMs = this.#table.list(areaId, datacenter)?.find(name)?.notServingAtMs;
    return atMs !== undefined && nowMs - atMs < this.pingIntervalMs(areaId, datacenter);
  }

  /** The pause between two pings to a server at which calls wait. It grows with the area's pool. */
  pingIntervalMs(areaId: string, datacenter: string): number {
    const memberCount = this.#table.area(areaId)?.memberCount ?? 0;
    const callerCount = memberCount / Math.max(1, this.servers(areaId, datacenter).length);
    const intervalMs = (callerCount * 1000) / PINGS_PER_SECOND;
    return Math.min(Math.max(intervalMs, PING_INTERVAL_MS_MIN), PING_INTERVAL_MS_MAX);
  }

  /** All known server lists, with their area and datacenter. */
  datacenters(): { areaId: string; datacenter: string; servers: readonly RouterServer[] }[] {
    return this.#table.all().map(({ area, datacenter, list }) => ({
      areaId: area.id,
      datacenter,
      servers: list.servers,
    }));
  }

  /**
   * Known datacenters, nearest first, by name where the distance is equal; our own has distance
   * 0. The distance of a datacenter is the upper median over its servers. If several areas reach
   * it, the smallest one counts.
   */
  datacentersByDistance(): string[] {
    const secondsTo = new Map<string, number>([[this.#options.localDatacenter, 0]]);
    for (const { area, datacenter, list } of this.#table.all()) {
      const distances = list.servers.map((server) => this.#options.distanceOf(area.id, server));
      const seconds = upperMedian(distances) ?? Number.POSITIVE_INFINITY;
      const known = secondsTo.get(datacenter) ?? Number.POSITIVE_INFINITY;
      secondsTo.set(datacenter, Math.min(known, seconds));
    }
    return [...secondsTo]
      .sort(([nameA, a], [nameB, b]) => compareNumbers(a, b) || (nameA < nameB ? -1 : 1))
      .map(([datacenter]) => datacenter);
  }

  #onAreaResized(areaId: string, memberCount: number): readonly RouterEffect[] {
    const area = this.#table.area(areaId);
    if (area !== undefined) area.memberCount = memberCount;
    return [];
  }

  #onNotServing({ areaId, datacenter, name }: ServerKey, nowMs: number): readonly RouterEffect[] {
    const list = this.#table.list(areaId, datacenter);
    const listed = list?.find(name);
    if (list === undefined || listed === undefined) return [];
    list.noteNotServing(listed, nowMs);
    return [];
  }

  #doubt(server: ServerKey, nowMs: number): void {
    this.#breakerOf(server)?.onDoubt(nowMs);
  }

  #breakerOf({ areaId, datacenter, name }: ServerKey): Breaker | undefined {
    return this.#table.list(areaId, datacenter)?.find(name)?.breaker;
  }

  /** Pings every server whose breaker asks for it. */
  #probe(nowMs: number): RouterEffect[] {
    const effects: RouterEffect[] = [];
    for (const { area, list } of this.#table.all()) {
      for (const listed of list.listed) {
        const { server, breaker } = listed;
        if (!breaker.isDue(nowMs)) continue;
        const pingId = this.#takePingId();
        this.#probes.set(pingId, { areaId: area.id, list, listed });
        breaker.onAsked(nowMs);
        effects.push({ type: 'ping', pingId, areaId: area.id, server });
      }
    }
    return effects;
  }

  /** Reports each datacenter that went offline or came back since the last report. */
  #reportChanges(): RouterEffect[] {
    const effects: RouterEffect[] = [];
    for (const { area, datacenter, list } of this.#table.all()) {
      const { isOffline } = list;
      if (isOffline === list.isReportedOffline) continue;
      list.isReportedOffline = isOffline;
      const type = isOffline ? 'datacenter-offline' : 'datacenter-online';
      effects.push({ type, areaId: area.id, datacenter });
    }
    return effects;
  }

  #takePingId(): number {
    const pingId = this.#nextPingId;
    this.#nextPingId += 1;
    return pingId;
  }

  #onTick(nowMs: number): readonly RouterEffect[] {
    const { isDelayed } = this.#options;
    for (const { area, list } of this.#table.all())
      for (const { breaker, server } of list.listed)
        breaker.onTick(nowMs, (sinceMs) => isDelayed?.(area.id, server, sinceMs) === true);
    return this.#table
      .all()
      .filter(({ list }) => list.check === undefined && list.nextCheckAtMs <= nowMs)
      .flatMap((due) =>
        this.#ping(due.area.id, due.list, new ListCheck(this.#order(due), true), nowMs),
      );
  }

  /** Checks a list in its present order, so that the first server stays first unless it is far. */
  #checkEarly({ areaId, datacenter, name }: ServerKey, nowMs: number): readonly RouterEffect[] {
    const list = this.#table.list(areaId, datacenter);
    if (list === undefined || list.check !== undefined || nowMs < list.nextEarlyCheckAtMs)
      return [];
    const { callable } = list;
    if (callable.length < 2 || callable[0]?.name !== name) return [];
    const { rng } = this.#options;
    const count = randomBetween(
      rng,
      EARLY_CHECK_INTERVAL_COUNT_MIN,
      EARLY_CHECK_INTERVAL_COUNT_MAX,
    );
    list.nextEarlyCheckAtMs = nowMs + count * this.pingIntervalMs(areaId, datacenter);
    return this.#ping(areaId, list, new ListCheck(callable, false), nowMs);
  }

  #order({ area, datacenter, list }: ListedDatacenter): readonly RouterServer[] {
    const { rng, distanceOf, isSticky = false, localDatacenter } = this.#options;
    const secondsTo = (server: RouterServer): number => distanceOf(area.id, server);
    if (!isSticky || datacenter !== localDatacenter)
      return orderByDistance(rng, list.servers, secondsTo);
    list.stickyOrder ??= new StickyOrder(rng);
    return list.stickyOrder.next(list.servers, secondsTo);
  }

  /** Pings the next candidate of a check, if there is one. */
  #ping(areaId: string, list: ServerList, check: ListCheck, nowMs: number): RouterEffect[] {
    const server = check.candidate;
    if (server === undefined) return [];
    const pingId = this.#takePingId();
    check.ping = { id: pingId, sentAtMs: nowMs };
    list.check = check;
    return [{ type: 'ping', pingId, areaId, server }];
  }

  #onPingFinished(ping: FinishedPing, nowMs: number): readonly RouterEffect[] {
    const { pingId, isAlive, serving = 'serving', leaderDelay } = ping;
    const probed = this.#probes.get(pingId);
    if (probed !== undefined) {
      const { areaId, list, listed } = probed;
      this.#probes.delete(pingId);
      list.notePing(listed, isAlive && serving, nowMs);
      return isFar(leaderDelay) ? this.#checkEarly({ areaId, ...listed.server }, nowMs) : [];
    }
    const listed = this.#table.all().find(({ list }) => list.check?.ping?.id === pingId);
    const check = listed?.list.check;
    if (listed === undefined || check === undefined) return [];
    const { area, list } = listed;
    const name = check.candidate?.name ?? '';
    const candidate = list.find(name);
    if (candidate !== undefined) list.notePing(candidate, isAlive && serving, nowMs);
    check.note(isAlive && { serving, leaderDelay }, list.callable[0]?.name === name, nowMs);
    const next = this.#ping(area.id, list, check, nowMs);
    if (next.length > 0) return next;
    const chosen = check.chosen();
    if (chosen !== undefined) list.adopt(check.candidates, chosen);
    list.check = undefined;
    if (check.isPeriodic) this.#scheduleCheck(listed, nowMs);
    return [];
  }

  #scheduleCheck({ area, list }: ListedDatacenter, nowMs: number): void {
    const { timings, rng } = this.#options;
    const ratio = randomRatio(rng);
    const jitteredMs = timings.rebalanceIntervalMs + ratio * timings.rebalanceJitterMs;
    const perServerMs = 1000 / timings.rebalanceConnectionsPerSecond;
    const loadMs = (area.memberCount * perServerMs) / Math.max(1, list.servers.length);
    const loadJitterMs = ratio * loadMs * (timings.rebalanceLoadJitterRatio ?? 0);
    list.nextCheckAtMs = nowMs + Math.max(jitteredMs, loadMs + loadJitterMs);
  }
}
