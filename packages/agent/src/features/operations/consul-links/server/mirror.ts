import { paceOf } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { filteredOut } from '../../../../store/filtered.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { mirrorNodeOf } from '../../../data/catalog/mirror-nodes.js';
import { instancesOfService, withChecks } from '../../../data/catalog/services.js';
import { residencyOf } from '../../../residency.js';
import { CONNECTION_COUNTS } from './consul-agent.js';
import { type ConsulApi, type ConsulRequest, LINK_TOKEN, textOfError } from './consul-api.js';
import { inParallel } from './in-parallel.js';
import {
  type MirrorEntry,
  type MirrorTerms,
  mirrorEntryOf,
  mirroredName,
} from './mirror-entries.js';

/** The time between two comparisons with Consul's catalogue, which somebody else may have changed. */
const COMPARE_INTERVAL_MS = 30_000;

interface ListedCheck {
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly Notes: string;
}

/** The copy of one service in Consul's catalogue. */
interface Copy {
  /** The versions of its instances, by their ids. */
  readonly versions: Map<string, string>;
  /** The index of our service that it equals; undefined if that is not known. */
  index?: number | undefined;
}

/** The writes that make a copy equal to our service at `index`. */
interface Difference {
  readonly copy: Copy;
  readonly index: number;
  readonly changed: readonly MirrorEntry[];
  /** The ids of the instances to remove. */
  readonly gone: readonly string[];
}

/**
 * Keeps the chosen services of this datacenter in the catalogue of one datacenter of Consul. It
 * looks only at services that have changed, and writes only the instances that differ, several at once.
 */
export class Mirror {
  readonly #server: Pick<ServerParts, 'context' | 'holder'>;
  readonly #api: ConsulApi;
  readonly #hasMoved: () => boolean;
  readonly #node: string;
  /** By the services' names in Consul, in lower case. */
  #copies = new Map<string, Copy>();
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  #isKonsul = false;
  #isStopped = false;

  constructor(
    server: Pick<ServerParts, 'context' | 'holder'>,
    api: ConsulApi,
    hasMoved: () => boolean,
  ) {
    this.#hasMoved = hasMoved;
    this.#server = server;
    this.#api = api;
    this.#node = mirrorNodeOf(server.context.config.datacenter);
  }

  /** Rejects with the reason if a part of the mirror is out of date. Other parts are still written. */
  async update(): Promise<void> {
    const { clock, config } = this.#server.context;
    if (clock.nowMs() - this.#comparedAtMs >= COMPARE_INTERVAL_MS) await this.#compare();
    if (this.#isKonsul) return;
    const terms = { datacenter: config.datacenter, mergesNames: this.#api.settings.mergesNames };
    const wanted = new Map(
      this.#api.settings.mirror.map((name) => [mirroredName(name, terms).toLowerCase(), name]),
    );
    const differences: Difference[] = [];
    const pace = paceOf(clock);
    for (const name of new Set([...wanted.keys(), ...this.#copies.keys()])) {
      await pace.spend();
      const difference = await this.#differenceOf(name, wanted.get(name), terms);
      if (difference !== undefined) differences.push(difference);
    }
    await this.#write(differences);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Finds out which program answers, and reads the entries that it has. */
  async #compare(): Promise<void> {
    const startedAtMs = this.#server.context.clock.nowMs();
    const self = await this.#api.send(this.#request({ path: 'agent/self' }));
    // Konsul takes over Consul's addresses. It marks its refusals, so the token needs no right here.
    this.#isKonsul =
      self.headers['x-konsul-error'] !== undefined ||
      new TextDecoder().decode(self.body).includes('"KonsulVersion"');
    const checks = this.#isKonsul
      ? []
      : await this.#call({ path: `health/node/${encodeURIComponent(this.#node)}` });
    this.#copies = new Map();
    for (const { ServiceID, ServiceName, Notes } of checks as readonly ListedCheck[]) {
      if (ServiceID !== '') this.#copyOf(ServiceName.toLowerCase()).versions.set(ServiceID, Notes);
    }
    this.#comparedAtMs = startedAtMs;
  }

  #copyOf(name: string): Copy {
    const copy = this.#copies.get(name) ?? { versions: new Map() };
    this.#copies.set(name, copy);
    return copy;
  }

  /** @param service - our name of the service; undefined if it is not to be mirrored. */
  async #differenceOf(
    name: string,
    service: string | undefined,
    terms: MirrorTerms,
  ): Promise<Difference | undefined> {
    const {
      holder: { state },
      context,
    } = this.#server;
    const copy = this.#copyOf(name);
    const isShown =
      service !== undefined && residencyOf(state, terms.datacenter)?.confines(service) !== true;
    const found = isShown
      ? instancesOfService(state, { service }, ignoredWatches)
      : { index: 0, value: [] };
    if (found.index === copy.index) return undefined;
    const changed: MirrorEntry[] = [];
    const gone = new Set(copy.versions.keys());
    const pace = paceOf(context.clock);
    for (const health of withChecks(state, found.value)) {
      await pace.spend();
      if (health === filteredOut) continue;
      const entry = mirrorEntryOf(health, terms);
      gone.delete(entry.id);
      if (copy.versions.get(entry.id) !== entry.version) changed.push(entry);
    }
    return { copy, index: found.index, changed, gone: [...gone] };
  }

  /** An instance that Consul refuses must not freeze the health of the others, so it ends nothing. */
  async #write(differences: readonly Difference[]): Promise<void> {
    const refusals = new Map<Copy, unknown>();
    const write = async (copy: Copy, id: string, entry?: MirrorEntry): Promise<void> => {
      // A write that fails may still have happened.
      copy.versions.set(id, '');
      try {
        await this.#call(
          entry === undefined
            ? { path: 'catalog/deregister', body: { Node: this.#node, ServiceID: id } }
            : { path: 'catalog/register', body: entry.registration },
        );
        if (entry === undefined) copy.versions.delete(id);
        else copy.versions.set(id, entry.version);
      } catch (error) {
        refusals.set(copy, error);
        if (!(error instanceof RequestError)) return;
        // The agent that answers next may be Konsul's.
        this.#comparedAtMs = Number.NEGATIVE_INFINITY;
        throw error;
      }
    };
    const additions = differences.flatMap(({ copy, changed }) =>
      changed.map((entry) => () => write(copy, entry.id, entry)),
    );
    const removals = differences.flatMap(({ copy, gone }) =>
      gone.map((id) => () => write(copy, id)),
    );
    // Additions come first, so that a service whose instances are replaced is never empty.
    await inParallel(additions, CONNECTION_COUNTS.mirror);
    await inParallel(removals, CONNECTION_COUNTS.mirror);
    for (const { copy, index } of differences) copy.index = refusals.has(copy) ? undefined : index;
    if (refusals.size > 0) throw [...refusals.values()][0];
  }

  #request(request: Pick<ConsulRequest, 'path' | 'body'>): ConsulRequest {
    // An update of many instances may outlast the move.
    const isWanted = (): boolean => !this.#isStopped && !this.#hasMoved();
    return { kind: 'mirror', token: LINK_TOKEN, isWanted, ...request };
  }

  /** Rejects with a RequestError if further calls are useless, and with an Error if Consul refuses this one. */
  async #call(request: Pick<ConsulRequest, 'path' | 'body'>): Promise<unknown> {
    const response = await this.#api.send(this.#request(request));
    if (response.status === 200) return JSON.parse(new TextDecoder().decode(response.body));
    const text = `Consul answers ${textOfError(response)} to ${request.path}`;
    if (response.status === 429) throw new RequestError('RATE_LIMITED', text);
    const isOfKonsul = response.headers['x-konsul-error'] !== undefined;
    throw isOfKonsul ? new RequestError('INTERNAL', text) : new Error(text);
  }
}
