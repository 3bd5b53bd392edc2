import { silentMetrics } from '@konsul/runtime';
import { expect } from 'vitest';
import { kvApply } from '../../src/features/data/kv/endpoints.js';
import { STALE_LEASE_MS } from '../../src/request/cache/remote-validator.js';
import { type Command, encodeCommand } from '../support/commands.js';
import { firstCommands, put, SECRETS } from './commands.js';
import { Compressions } from './compressions.js';
import { type AgentName, type ClusterChanges, SmallCluster, settle } from './small-cluster.js';
import { type HttpResult, type Reloadable, Surfaces } from './surfaces.js';

/** A read that an application repeats. */
export type Question =
  | {
      readonly type: 'http';
      readonly agent: AgentName;
      readonly path: string;
      readonly mode: '' | 'stale' | 'max_stale=700ms' | 'consistent';
      readonly token: string;
      readonly takesGzip: boolean;
    }
  | {
      readonly type: 'dns';
      readonly agent: AgentName;
      readonly name: string;
      readonly record: 'A' | 'AAAA' | 'SRV';
    };

/** Something that happens between two rounds of reads. */
export type Event =
  | { readonly type: 'commit'; readonly command: Command }
  /** The command is committed while the answers to one round of reads are on their way. */
  | { readonly type: 'race'; readonly command: Command }
  | { readonly type: 'put-by-client'; readonly key: string; readonly value: string }
  | { readonly type: 'time'; readonly durationMs: number }
  | { readonly type: 'leader'; readonly isNotified: boolean }
  | { readonly type: 'lag' | 'catch-up' | 'hold-watches' | 'deliver-watches' | 'watch' }
  /** Restores a snapshot of the initial state. */
  | { readonly type: 'restore' }
  | { readonly type: 'reload'; readonly defaultToken: string };

export interface Mistakes extends ClusterChanges {
  readonly isReloadForgotten?: boolean;
}

/** A blocking query, sent once with the answer cache and once without it. */
interface Watch {
  readonly question: Question;
  cached?: HttpResult;
  anew?: HttpResult;
}

/**
 * The DNS server only answers from its cache once it holds several responses to a question, so each
 * question is asked more often than that.
 */
const DNS_REPEAT_COUNT = 12;

/**
 * Queries agents that cache answers, and compares each answer with one that the same agent computes
 * without the cache.
 */
export class Comparison {
  /** How many responses came from the cache, by metric. */
  readonly cacheCounts: Record<string, number> = {};
  readonly #cluster: SmallCluster;
  readonly #mistakes: Mistakes;
  readonly #questions: readonly Question[];
  readonly #settings: Reloadable = { defaultToken: SECRETS.direct, version: 0 };
  readonly #surfaces = new Map<AgentName, { readonly cached: Surfaces; readonly anew: Surfaces }>();
  readonly #restore: () => void;
  #watches: Watch[] = [];
  #areWatchesHeld = false;
  /**
   * Until this time, a stale read at the client may miss a change, because the answer to the
   * client's watch is held back.
   */
  #mayBeOldUntilMs = -1;

  constructor(questions: readonly Question[], mistakes: Mistakes = {}) {
    this.#cluster = new SmallCluster(mistakes);
    this.#mistakes = mistakes;
    this.#questions = questions;
    for (const command of firstCommands(this.#cluster.clock.wallMs())) {
      expect(this.#cluster.commit(encodeCommand(command)).type).not.toBe('failure');
    }
    this.#restore = this.#cluster.save();
  }

  async run(events: readonly Event[]): Promise<void> {
    const compressions = new Compressions();
    try {
      await this.#compareAll();
      for (const event of events) {
        await this.#compareAll();
        await this.#happen(event);
        await compressions.settle();
        this.#compareWatches();
        await this.#compareAll();
      }
    } finally {
      compressions.stop();
    }
  }

  async #happen(event: Event): Promise<void> {
    const cluster = this.#cluster;
    if (this.#areWatchesHeld && event.type !== 'time') {
      this.#mayBeOldUntilMs = cluster.clock.nowMs() + STALE_LEASE_MS;
    }
    switch (event.type) {
      case 'commit':
        return this.#commit(event.command);
      case 'race':
        return await this.#race(event.command);
      case 'put-by-client':
        await cluster.paths.client.write(kvApply, put(event.key, event.value), {
          token: SECRETS.root,
        });
        this.#mayBeOldUntilMs = -1;
        return;
      case 'time':
        return cluster.clock.advanceBy(event.durationMs);
      case 'leader':
        return cluster.changeLeader(event.isNotified);
      case 'restore':
        // Stop comparing the open blocking queries, since their results may differ: servers wake
        // every query after a restore, but a shared wait continues if its answer is the same.
        this.#watches = [];
        return this.#restore();
      case 'lag':
        return cluster.lag();
      case 'catch-up':
        return cluster.catchUp();
      case 'hold-watches':
        this.#areWatchesHeld = true;
        return cluster.hold('waiting');
      case 'deliver-watches':
        this.#areWatchesHeld = false;
        this.#mayBeOldUntilMs = -1;
        return cluster.deliver('waiting');
      case 'watch':
        return await this.#startWatches();
      case 'reload':
        this.#settings.defaultToken = event.defaultToken;
        if (this.#mistakes.isReloadForgotten !== true) this.#settings.version += 1;
        // Stop comparing the open blocking queries: a waiting request may use either the old
        // default token or the new one.
        this.#watches = [];
        return;
    }
  }

  #commit(command: Command): void {
    this.#cluster.commit(encodeCommand(command));
  }

  /**
   * Commits a command while reads are in flight. Reads that begin after the commit must reflect it,
   * even though older answers arrive later.
   */
  async #race(command: Command): Promise<void> {
    const cluster = this.#cluster;
    cluster.hold('plain');
    const early = this.#questions.map((question) => this.#ask(question, 'cached'));
    await settle();
    this.#commit(command);
    await settle();
    const late = this.#questions.map((question) => this.#compare(question));
    await Promise.all([...early, ...late, settle().then(() => cluster.deliver('plain'))]);
  }

  async #compareAll(): Promise<void> {
    for (const question of this.#questions) await this.#compare(question);
  }

  async #compare(question: Question): Promise<void> {
    const isStaleAtClient = question.agent === 'client' && isStale(question);
    const repeatCount = question.type === 'dns' ? DNS_REPEAT_COUNT : 1;
    const cached: unknown[] = [];
    while (cached.length < repeatCount) cached.push(await this.#ask(question, 'cached'));
    if (isStaleAtClient && this.#cluster.clock.nowMs() <= this.#mayBeOldUntilMs) return;
    const anew = await this.#ask(question, 'anew');
    if (question.type === 'http' && isStaleAtClient) {
      // A client agent adds the time since it last confirmed a cached answer to that answer's age.
      // So the cached answer may report a greater age than the fresh one, but never a smaller one.
      const [ours, theirs] = [cached[0], anew].map((result) => splitAge(result as HttpResult));
      expect(ours?.rest, JSON.stringify(question)).toEqual(theirs?.rest);
      expect(ours?.ageMs).toBeGreaterThanOrEqual(theirs?.ageMs ?? 0);
    } else for (const one of cached) expect(one, JSON.stringify(question)).toEqual(anew);
  }

  async #startWatches(): Promise<void> {
    for (const question of this.#questions) {
      if (question.type !== 'http') continue;
      const { headers } = (await this.#ask(question, 'anew')) as HttpResult;
      const waiting = `&index=${headers['X-Consul-Index']}&wait=10m`;
      const watch: Watch = { question };
      this.#watches.push(watch);
      for (const side of ['cached', 'anew'] as const) {
        void this.#ask(question, side, waiting).then((result) => {
          watch[side] = result as HttpResult;
        });
      }
    }
  }

  /**
   * Checks that a blocking query in a shared wait returns no later than the same query waiting
   * alone.
   */
  #compareWatches(): void {
    if (this.#areWatchesHeld) return;
    for (const { question, cached, anew } of this.#watches) {
      if (anew?.status === 200)
        expect(cached, `watch of ${JSON.stringify(question)}`).toBeDefined();
    }
    this.#watches = this.#watches.filter(({ cached }) => cached === undefined);
  }

  #ask(question: Question, side: 'cached' | 'anew', waiting = ''): Promise<unknown> {
    const surfaces = this.#surfacesOf(question.agent)[side];
    if (question.type === 'dns') return surfaces.dig(question.name, question.record);
    const { path, mode, token, takesGzip } = question;
    return surfaces.get(`${path}${path.includes('?') ? '&' : '?'}${mode || 'leader'}${waiting}`, {
      'x-consul-token': token,
      'accept-encoding': takesGzip ? 'gzip' : 'identity',
    });
  }

  #surfacesOf(agent: AgentName): { readonly cached: Surfaces; readonly anew: Surfaces } {
    const settings = this.#settings;
    const increment = (name: string): void => {
      this.cacheCounts[name] = (this.cacheCounts[name] ?? 0) + 1;
    };
    const metrics = { ...silentMetrics, increment };
    const surfaces = this.#surfaces.get(agent) ?? {
      cached: new Surfaces(this.#cluster, agent, {
        settings,
        metrics,
        responseCacheBytesMax: 1_000_000,
      }),
      anew: new Surfaces(this.#cluster, agent, { settings, responseCacheBytesMax: 0 }),
    };
    this.#surfaces.set(agent, surfaces);
    return surfaces;
  }
}

function isStale(question: Question): boolean {
  return question.type === 'dns' || question.mode.includes('stale');
}

function splitAge({ headers, ...others }: HttpResult): { ageMs: number; rest: unknown } {
  const { 'X-Consul-Lastcontact': age, ...rest } = headers;
  return { ageMs: Number(age), rest: { ...others, headers: rest } };
}
