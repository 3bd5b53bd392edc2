import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { readValues } from '../../../../store/read-table.js';
import type { State } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { dataLossServer } from '../../../global/federation/server/data-loss-server.js';
import { roleOf } from '../../../global/federation/table.js';
import { areaTable } from '../../../links/areas/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { residencyOf } from '../../../residency.js';
import { SUMMARY_RIGHTS } from '../endpoints.js';
import { anonymousRightsHook } from '../hooks.js';
import { digestOf } from './digest.js';
import type { OwnSummary } from './own-summary.js';

const LOOK_INTERVAL_MS = 250;
/** Each new revision makes all other datacenters ask, so they follow each other no faster. */
const PAUSE_MS = 1000;

interface OtherDatacenters {
  readonly others: readonly string[];
  onListed(listener: () => void): () => void;
}

/**
 * Publishes the revision of this datacenter's summary with the routes, while this server serves.
 * It depends on content alone, so all servers agree on it, also after a restart.
 */
export class OwnRevision {
  readonly #server: ServerParts;
  readonly #summary: OwnSummary;
  readonly #repeater: Repeater;
  #published: number | undefined;
  #pauseEndMs = 0;
  #rules: { readonly index: number; readonly text: string } | undefined;

  constructor(server: ServerParts, summary: OwnSummary, fetcher: OtherDatacenters) {
    this.#server = server;
    this.#summary = summary;
    const { clock, rng, logger } = server.context;
    this.#repeater = createRepeater({
      intervalMs: LOOK_INTERVAL_MS,
      clock,
      rng,
      subject: {
        exists: () => this.#published !== undefined || fetcher.others.length > 0,
        onChanged: (listener) => fetcher.onListed(listener),
      },
      task: () => this.#look(fetcher.others),
      onError: (error) => {
        this.#publish(undefined);
        logger.warn('the services of this datacenter cannot be summarised', { error });
      },
    });
  }

  /** Returns the function that turns a summary's digest into its revision, under the present rules. */
  underPresentRules(): (digest: number) => number {
    const { holder, clusterId, use } = this.#server;
    const { appliedIndex: index } = holder;
    if (this.#rules?.index !== index) this.#rules = { index, text: rulesText(this.#server) };
    const knowsRegions = use(dataLossServer).dataLossGuard.regionsBlocker() === undefined;
    const rules = `${clusterId()} ${knowsRegions} ${this.#rules.text}`;
    return (digest) => digestOf(`${digest} ${rules}`);
  }

  stop(): void {
    this.#repeater.stop();
  }

  async #look(others: readonly string[]): Promise<void> {
    const { context, serving, use } = this.#server;
    const isWanted =
      this.#published !== undefined ||
      others.some((name) => use(reachServer).reach.routesTo(name).length > 0);
    if (!isWanted || serving.state !== 'serving') return this.#publish(undefined);
    if (context.clock.nowMs() < this.#pauseEndMs) return;
    const digest = await this.#summary.digest();
    this.#publish(this.underPresentRules()(digest));
  }

  #publish(revision: number | undefined): void {
    if (revision === this.#published) return;
    this.#published = revision;
    this.#pauseEndMs = this.#server.context.clock.nowMs() + PAUSE_MS;
    this.#server.use(reachServer).reach.publish(revision);
  }
}

/** Everything in the state that decides which callers get which part of the summary. */
function rulesText(server: ServerParts): string {
  const { state } = server.holder;
  const areas = [...readValues(state, areaTable, ignoredWatches).value];
  return JSON.stringify([
    residencyOf(state, server.context.config.datacenter)?.id,
    areas.filter(({ isTenant }) => isTenant).map(({ peerDatacenter }) => peerDatacenter),
    secretsDigest(state),
    isOpenToAll(server),
  ]);
}

/** Changes with the secrets by which members of the federation recognise each other. */
export function secretsDigest(state: State): number {
  return digestOf(JSON.stringify(roleOf(state).record?.secrets ?? []));
}

function isOpenToAll({ context: { config, clock }, holder }: ServerParts): boolean {
  if (config.acl.isEnabled !== true) return true;
  const may = holder.state.hooks.only(anonymousRightsHook)?.(holder.state, {
    datacenter: config.datacenter,
    defaultPolicy: config.acl.defaultPolicy,
    wallMs: () => clock.wallMs(),
  });
  return SUMMARY_RIGHTS.every((right) => may?.(right));
}
