import type { Clock, Metrics } from '@konsul/runtime';
import { type BrokenLink, isBetween } from '../endpoints.js';
import type { Opinion } from '../opinion.js';
import type { ObservedServer } from './autopilot-rule.js';

/** A round makes a call for each pair of servers, so a burst of looks shares one. */
const ROUND_MS_MIN = 1000;
/** A link is broken after this many failed calls in a row, since a busy server may miss one. */
const FAILURE_COUNT_MIN = 2;

type Voter = Pick<ObservedServer, 'name' | 'address' | 'isLeader'>;
type Pair = Readonly<Record<'server' | 'peer', string>>;

interface FailingLink extends BrokenLink {
  readonly count: number;
}

export interface LinkPollOptions {
  /** Asks a server whom it can call. Resolves with undefined if it does not answer. */
  readonly askOpinion: (name: string) => Promise<Opinion | undefined>;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly metrics: Metrics;
}

/**
 * Asks the healthy voters whether they can call each other. Raft uses only the leader's links, so it
 * would notice a broken one between followers first in the next election.
 */
export class LinkPoll {
  readonly #options: LinkPollOptions;
  readonly #asked = new Set<string>();
  #voters: readonly Voter[] = [];
  #failing: readonly FailingLink[] = [];
  #published: readonly Pair[] = [];
  #dueAtMs = 0;

  constructor(options: LinkPollOptions) {
    this.#options = options;
  }

  get broken(): readonly BrokenLink[] {
    return this.#failing
      .filter(({ count }) => count >= FAILURE_COUNT_MIN)
      .map(({ from, to, failure }) => ({ from, to, failure }))
      .sort((a, b) => (`${a.from} ${a.to}` < `${b.from} ${b.to}` ? -1 : 1));
  }

  /** Asks these voters again, and forgets all others. */
  refresh(voters: readonly Voter[]): void {
    this.#voters = voters;
    this.#failing = this.#failing.filter(({ from, to }) => this.#has(from) && this.#has(to));
    this.#publish();
    const nowMs = this.#options.clock.nowMs();
    if (nowMs < this.#dueAtMs || voters.length < 2) return;
    this.#dueAtMs = nowMs + ROUND_MS_MIN;
    for (const { name, isLeader } of voters) {
      if (!isLeader && !this.#asked.has(name)) void this.#ask(name);
    }
  }

  #has(voter: string): boolean {
    return this.#voters.some(({ name }) => name === voter);
  }

  async #ask(from: string): Promise<void> {
    this.#asked.add(from);
    const opinion = await this.#options.askOpinion(from);
    this.#asked.delete(from);
    if (opinion === undefined || !this.#has(from)) return;
    const found = this.#voters.flatMap(({ name: to, address }) => {
      const seen = opinion.others.find(({ name }) => name === to);
      if (to === from || seen?.callMs !== undefined) return [];
      // With TLS, a server lists another only after it has seen its certificate at the server port.
      const failure = seen?.failure ?? `${address}: no server has proven its identity there`;
      const before = this.#failing.find((link) => link.from === from && link.to === to);
      return { from, to, failure, count: (before?.count ?? 0) + 1 };
    });
    this.#failing = [...this.#failing.filter((link) => link.from !== from), ...found];
  }

  #publish(): void {
    const { metrics } = this.#options;
    const { broken } = this;
    for (const pair of this.#published) {
      if (this.#has(pair.server) && this.#has(pair.peer)) continue;
      metrics.gauge('autopilot.link_broken', Number.NaN, pair);
    }
    const names = this.#voters.map(({ name }) => name).sort();
    this.#published = names.flatMap((server, at) =>
      names.slice(at + 1).map((peer) => ({ server, peer })),
    );
    for (const pair of this.#published) {
      const isBroken = broken.some((link) => isBetween(link, pair.server, pair.peer));
      metrics.gauge('autopilot.link_broken', isBroken ? 1 : 0, pair);
    }
  }
}
