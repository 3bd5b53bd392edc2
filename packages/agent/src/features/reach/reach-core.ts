import { type ProtocolCore, unreachable } from '@konsul/runtime/core';
import type { Advert } from './adverts.js';
import { News } from './news.js';
import { type BeatFailure, type LastingFailure, type Neighbour, Peer } from './peer.js';
import { WayBook, type WayChange } from './way-book.js';
import { haveSamePaths, type Way } from './ways.js';

export type ReachInput =
  /** A server answered a beat. `refusal`: it is alive, but takes no calls of this server. */
  | {
      readonly type: 'answered';
      readonly beatId: number;
      readonly adverts: readonly Advert[];
      readonly refusal?: BeatFailure;
    }
  | { readonly type: 'missed'; readonly beatId: number; readonly failure: BeatFailure }
  /** A server sent its adverts by itself, because they changed. */
  | {
      readonly type: 'told';
      readonly datacenter: string;
      readonly serverName: string;
      readonly adverts: readonly Advert[];
    }
  /** The connections to a silent server were replaced, so it may be heard now. */
  | { readonly type: 'renewed'; readonly neighbour: Neighbour }
  | { readonly type: 'tick' };

export type ReachEffect =
  /** Ask a server for its adverts, and return the result. `news`: tell it ours, which changed. */
  | {
      readonly type: 'beat';
      readonly beatId: number;
      readonly neighbour: Neighbour;
      readonly news: readonly Advert[] | undefined;
    }
  /** The server gets no calls until it is heard again. */
  | { readonly type: 'silent'; readonly neighbour: Neighbour; readonly failure: BeatFailure }
  | { readonly type: 'heard'; readonly neighbour: Neighbour }
  /** Only the connections to the server may be dead: replace them if it answers on new ones. */
  | { readonly type: 'renew'; readonly neighbour: Neighbour }
  | ({ readonly type: 'way' } & WayChange);

export interface ReachOptions {
  /** The name of this datacenter. */
  readonly datacenter: string;
  /** The known servers of all other datacenters. */
  readonly neighbours: () => readonly Neighbour[];
  /** Whether calls of a neighbour may pass here to a datacenter. */
  readonly mayRelay: (neighbour: string, datacenter: string) => boolean;
}

/** Time between two beats to each server. */
export const BEAT_INTERVAL_MS = 500;
/** Most beats a second. With more servers, the beats and all limits below take longer. */
const BEATS_PER_SECOND_MAX = 200;
/** Silence after which calls prefer other ways, in beats. */
const DOUBT_BEATS = 2;
/** Silence after which connections are renewed, in beats. */
const RENEW_BEATS = 4;
/** Silence after which calls fail at once, in beats. */
const OUT_BEATS = 8;
/** A tick that is later than this shows that this process did not run, and could not hear anybody. */
const LATE_TICK_MS = 250;

interface Beat {
  readonly peer: Peer;
  readonly sentAtMs: number;
}

/**
 * Knows which datacenters this server reaches, and by which ways.
 *
 * Servers of linked datacenters keep asking each other for adverts: the datacenters behind them, each
 * with the whole path. A server that finds itself in a path ignores the advert, so no way goes round in
 * a circle. Changed adverts are sent at once, since a chain of datacenters would otherwise take a beat
 * for each link to learn of a change.
 */
export class ReachCore implements ProtocolCore<ReachInput, ReachEffect> {
  readonly #options: ReachOptions;
  #peers = new Map<string, Peer>();
  readonly #beats = new Map<number, Beat>();
  #lastBeatId = 0;
  #nextBeatAtMs = 0;
  readonly #book: WayBook;
  #areWaysOld = false;
  readonly #news = new News();

  constructor(options: ReachOptions) {
    this.#options = options;
    this.#book = new WayBook(options.datacenter);
  }

  step(input: ReachInput, nowMs: number): readonly ReachEffect[] {
    this.#forgiveLateness(nowMs);
    return [
      ...this.#handle(input, nowMs),
      ...this.#judge(nowMs),
      ...this.#renewWays(nowMs),
      ...this.#tellNews(nowMs),
    ];
  }

  nextDeadlineMs(): number {
    let earliestMs = Math.min(this.#nextBeatAtMs, this.#news.dueAtMs ?? this.#nextBeatAtMs);
    for (const peer of this.#peers.values()) {
      const dueAtMs = peer.isSilent ? peer.renewAtMs : peer.heardAtMs + this.#msOf(DOUBT_BEATS);
      earliestMs = Math.min(earliestMs, dueAtMs);
    }
    return earliestMs;
  }

  /** The ways to a datacenter that avoid those passed, the best first. */
  waysTo(datacenter: string, passed: readonly string[] = []): readonly Way[] {
    return this.#book.waysTo(datacenter, passed);
  }

  /** All datacenters that are reached now. */
  get datacenters(): readonly string[] {
    return this.#book.datacenters;
  }

  /** Whether a datacenter is reached, or was so recently that it may be reached again in a moment. */
  isExpected(datacenter: string, nowMs: number): boolean {
    if (this.#book.waysTo(datacenter, []).length > 0) return true;
    const lostAtMs = this.#book.lostAtMs(datacenter) ?? Number.NEGATIVE_INFINITY;
    return nowMs < lostAtMs + this.#msOf(OUT_BEATS - DOUBT_BEATS);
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

  /** The datacenters that a neighbour may reach through this one. */
  advertsFor(neighbour: string): readonly Advert[] {
    const { mayRelay } = this.#options;
    return this.#book.advertsFor(neighbour, (datacenter) => mayRelay(neighbour, datacenter));
  }

  /** While this process did not run, it could not hear anybody: that time is nobody's silence. */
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
        const beat = this.#takeBeat(input.beatId);
        // An answer to a later beat shows that the failure is over.
        if (beat !== undefined && beat.peer.heardAtMs <= beat.sentAtMs) {
          beat.peer.fail(input.failure, nowMs);
        }
        return [];
      }
      case 'told':
        for (const peer of this.#peers.values()) {
          const { datacenter, name } = peer.neighbour.server;
          if (datacenter !== input.datacenter || name !== input.serverName) continue;
          peer.toldAtMs = nowMs;
          this.#takeAdverts(peer, input.adverts);
        }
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

  #onAnswered(
    { beatId, adverts, refusal }: Extract<ReachInput, { readonly type: 'answered' }>,
    nowMs: number,
  ): readonly ReachEffect[] {
    const beat = this.#takeBeat(beatId);
    if (beat === undefined) return [];
    const { peer, sentAtMs } = beat;
    const wasUsable = peer.isUsable;
    const isBack = peer.isSilent || (peer.failure !== undefined && refusal === undefined);
    if (peer.isSilent) this.#news.forget(peer.neighbour.server.datacenter);
    peer.hear(sentAtMs, nowMs);
    peer.isSilent = false;
    if (refusal === undefined) peer.failure = undefined;
    else peer.fail(refusal, nowMs);
    if (peer.toldAtMs < sentAtMs) this.#takeAdverts(peer, adverts);
    if (peer.isUsable !== wasUsable) this.#areWaysOld = true;
    return isBack ? [{ type: 'heard', neighbour: peer.neighbour }] : [];
  }

  #takeBeat(beatId: number): Beat | undefined {
    const beat = this.#beats.get(beatId);
    this.#beats.delete(beatId);
    return beat;
  }

  #takeAdverts(peer: Peer, adverts: readonly Advert[]): void {
    if (!haveSamePaths(peer.adverts, adverts)) this.#areWaysOld = true;
    peer.adverts = adverts;
  }

  /** Looks at the present servers, and asks each of them. */
  #beatAll(nowMs: number): readonly ReachEffect[] {
    const known = this.#peers;
    this.#peers = new Map();
    for (const neighbour of this.#options.neighbours()) {
      const key = keyOf(neighbour);
      const peer = known.get(key);
      // A server that moved must be heard at its new address.
      const isSame = peer !== undefined && isSamePlace(peer.neighbour, neighbour);
      this.#peers.set(key, isSame ? peer : new Peer(neighbour, nowMs));
    }
    this.#nextBeatAtMs = nowMs + this.#msOf(1);
    // Costs change with every beat, and the areas may have changed as well.
    this.#areWaysOld = true;
    return [...this.#peers.values()].map((peer) => this.#beat(peer, nowMs));
  }

  #beat(peer: Peer, nowMs: number, news?: readonly Advert[]): ReachEffect {
    this.#lastBeatId += 1;
    this.#beats.set(this.#lastBeatId, { peer, sentAtMs: nowMs });
    return { type: 'beat', beatId: this.#lastBeatId, neighbour: peer.neighbour, news };
  }

  /** The duration of some beats. */
  #msOf(beatCount: number): number {
    const fastestMs = (this.#peers.size * 1000) / BEATS_PER_SECOND_MAX;
    return beatCount * Math.max(BEAT_INTERVAL_MS, fastestMs);
  }

  /** Finds servers that have been silent for too long. */
  #judge(nowMs: number): readonly ReachEffect[] {
    const effects: ReachEffect[] = [];
    for (const peer of this.#peers.values()) {
      const { neighbour, heardAtMs } = peer;
      if (!peer.isSilent && nowMs >= heardAtMs + this.#msOf(DOUBT_BEATS)) {
        peer.isSilent = true;
        peer.renewAtMs = heardAtMs + this.#msOf(RENEW_BEATS);
        peer.failure ??= { type: 'silent', reason: 'it does not answer', sinceMs: heardAtMs };
        this.#areWaysOld = true;
        effects.push({ type: 'silent', neighbour, failure: peer.failure });
      }
      if (peer.isSilent && nowMs >= peer.renewAtMs) {
        peer.renewAtMs = nowMs + this.#msOf(1);
        effects.push({ type: 'renew', neighbour });
      }
    }
    return effects;
  }

  /** Lists the ways anew if something changed. */
  #renewWays(nowMs: number): readonly ReachEffect[] {
    if (!this.#areWaysOld) return [];
    this.#areWaysOld = false;
    const starts = [...this.#peers.values()].flatMap(({ neighbour, rttMs, adverts, isUsable }) => {
      const { datacenter, name: serverName } = neighbour.server;
      return isUsable && rttMs !== undefined ? [{ datacenter, serverName, rttMs, adverts }] : [];
    });
    this.#news.note(nowMs);
    return this.#book
      .renew(starts, nowMs, this.#msOf(OUT_BEATS))
      .map((change) => ({ type: 'way', ...change }));
  }

  /** Sends changed adverts to all servers of the datacenter that they are for. */
  #tellNews(nowMs: number): readonly ReachEffect[] {
    if (nowMs < (this.#news.dueAtMs ?? Number.POSITIVE_INFINITY)) return [];
    const peers = [...this.#peers.values()].filter(({ isSilent }) => !isSilent);
    const datacenters = new Set(peers.map(({ neighbour }) => neighbour.server.datacenter));
    const news = this.#news.take(datacenters, (datacenter) => this.advertsFor(datacenter), nowMs);
    return peers.flatMap((peer) => {
      const adverts = news.get(peer.neighbour.server.datacenter);
      return adverts === undefined ? [] : [this.#beat(peer, nowMs, adverts)];
    });
  }
}

function keyOf({ areaId, server }: Neighbour): string {
  return `${areaId} ${server.datacenter} ${server.name}`;
}

function isSamePlace({ server: a }: Neighbour, { server: b }: Neighbour): boolean {
  const isSameAddress = a.endpoint.host === b.endpoint.host && a.endpoint.port === b.endpoint.port;
  return isSameAddress && a.useTls === b.useTls;
}
