import { answerWithin } from '../../../../cluster/promises.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import { proveMember } from '../../../global/federation/server/member-proof.js';
import { roleOf } from '../../../global/federation/table.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { catalogDatacenters } from '../../catalog/endpoints.js';
import { statusSummary } from '../endpoints.js';
import {
  type Announcement,
  KnownSummaries,
  type SummaryEffect,
  type SummaryInput,
} from '../known-summaries.js';
import { secretsDigest } from './own-revision.js';
import { ServiceNames } from './service-names.js';

/** A datacenter is asked this often while its routes do not confirm the copy of its summary. */
const LOOK_INTERVAL_MS = 1000;
/** The timeout of a summary request. A datacenter that does not answer in time is asked again. */
const ANSWER_MS_MAX = 2000;
/** A hub withdraws a route this long after the last answer over it. */
const HUB_DELAY_MS = 1000;

/**
 * The subject text that a summary request signs to prove that its sender is a member of the
 * federation.
 */
export const SUMMARY_SUBJECT = 'summary';

type TagOf = (revision: number, path: readonly string[]) => string;

/** Asks the other datacenters for their summaries when these change, and keeps them in memory. */
export class SummaryFetcher {
  readonly known: KnownSummaries = new KnownSummaries();
  readonly names: ServiceNames;
  readonly #server: ServerParts;
  readonly #repeater: Repeater;
  readonly #listeners = new Set<() => void>();
  #requester: Requester | undefined;
  #others: readonly string[] = [];
  #isStopped = false;

  constructor(server: ServerParts) {
    this.#server = server;
    const { clock, rng, logger } = server.context;
    const mayExist = (name: string): boolean =>
      this.#others.includes(name) || server.use(reachServer).mayBeLinked(name);
    const isRemoved = (name: string): boolean =>
      roleOf(server.holder.state).record?.gone.includes(name) === true;
    const { dataDirectory } = server;
    this.names = new ServiceNames({ dataDirectory, clock, logger, mayExist, isRemoved });
    this.#repeater = createRepeater({
      intervalMs: LOOK_INTERVAL_MS,
      clock,
      rng,
      task: () => this.#look(),
      onError: (error) => logger.warn('the other datacenters cannot be listed', { error }),
    });
  }

  /** The other datacenters, nearest first. Tenants are not asked, so they enter no global name. */
  get others(): readonly string[] {
    return this.#others;
  }

  /** Calls `listener` each time that `others` was read. @returns a function that stops the calls. */
  onListed(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  connect(requester: Requester): void {
    this.#requester = requester;
    this.#server.use(reachServer).reach.onRevised((datacenter) => {
      const announcement = this.#announcementOf(datacenter, this.#tagMaker());
      if (announcement !== undefined) this.#step({ type: 'announced', datacenter, announcement });
    });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#repeater.stop();
    return this.names.stop();
  }

  async #look(): Promise<void> {
    const { datacenter: own } = this.#server.context.config;
    // Keep the previous list of datacenters if a busy server refuses the request. The list rarely
    // changes.
    const listed = await this.#requester?.serve(catalogDatacenters, {}).catch(() => undefined);
    const { state } = this.#server.holder;
    this.#others = (listed ?? this.#others).filter(
      (name) => name !== own && !isTenant(state, name),
    );
    for (const listener of this.#listeners) listener();
    const tagOf = this.#tagMaker();
    const announcements = new Map(
      this.#others.map((name) => [name, this.#announcementOf(name, tagOf)]),
    );
    this.#step({ type: 'look', datacenters: this.#others, announcements });
    if (!this.#isStopped) this.names.follow(this.known.names(this.#server.context.clock.nowMs()));
  }

  /** Makes tags for this datacenter's present membership. */
  #tagMaker(): TagOf {
    const { state } = this.#server.holder;
    const members = new Set(roleOf(state).record?.members);
    const secrets = secretsDigest(state);
    return (revision, path) => `${revision} ${path} ${members.has(path.at(-1) ?? '') && secrets}`;
  }

  /** Only the neighbour that a request would go to counts, since regions judge a call by its route. */
  #announcementOf(datacenter: string, tagOf: TagOf): Announcement | undefined {
    const { context, use } = this.#server;
    const { reach } = use(reachServer);
    const all = reach.routesTo(datacenter);
    const neighbour = all[0]?.path[0] ?? '';
    const routes = all.filter(({ path }) => path[0] === neighbour);
    const revision = routes.find((route) => route.revision !== undefined)?.revision;
    const silenceMs = reach.silenceMsOf(neighbour);
    if (revision === undefined || silenceMs === undefined) return undefined;
    return {
      tags: routes.map(({ path }) => tagOf(revision, path)),
      atMs: context.clock.nowMs() - silenceMs - (neighbour === datacenter ? 0 : HUB_DELAY_MS),
    };
  }

  #step(input: SummaryInput): void {
    if (this.#isStopped) return;
    const { clock, logger, metrics } = this.#server.context;
    for (const effect of this.known.step(input, clock.nowMs())) {
      if (effect.type === 'ask') void this.#ask(effect);
      else {
        const { datacenter, reason } = effect;
        metrics.increment('summary.refused', 1, { datacenter, reason });
        logger.warn('the summary of another datacenter was not taken', { datacenter, reason });
      }
    }
  }

  async #ask({
    datacenter,
    clusterId,
    after,
  }: Extract<SummaryEffect, { type: 'ask' }>): Promise<void> {
    const { context, holder, requester } = this.#server;
    const { config, clock, logger, metrics } = context;
    metrics.increment('summaries.requested', 1, { datacenter });
    const { datacenter: from } = config;
    const seals = proveMember(holder.state, { from, to: datacenter, subject: SUMMARY_SUBJECT });
    const request = { from, clusterId, after, seals };
    const tagOf = this.#tagMaker();
    const announced = this.#announcementOf(datacenter, tagOf)?.tags[0];
    let path: readonly string[] = [datacenter];
    const onRoute = (route: readonly string[]): void => {
      path = route;
    };
    try {
      const page = await answerWithin(ANSWER_MS_MAX, clock, (signal, onProgress) =>
        // Send no token: the other datacenter may be an untrusted member of the WAN pool, which
        // could keep it.
        requester().serve(statusSummary, request, { datacenter, signal, onRoute, onProgress }),
      );
      const tag = page.revision === undefined ? undefined : tagOf(page.revision, path);
      this.names.noteRoute(datacenter, path[0] ?? datacenter);
      this.#step({ type: 'answered', datacenter, page, tag });
    } catch (error) {
      logger.debug('another datacenter gave no summary', { datacenter, error });
      const isDenied = error instanceof RequestError && error.code === 'DENIED';
      const deniedTag = isDenied ? announced : undefined;
      this.#step({ type: 'failed', datacenter, isDenied, deniedTag });
    }
  }
}
