import { paceOf } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { residencyOf } from '../../../../request/residency.js';
import { filteredOut } from '../../../../store/filtered.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { mirrorNodeOf } from '../../../data/catalog/mirror-nodes.js';
import { instancesOfService, withChecks } from '../../../data/catalog/services.js';
import { type ConsulApi, type ConsulRequest, LINK_TOKEN, textOfError } from './consul-api.js';
import {
  type MirrorEntry,
  type MirrorTerms,
  mirrorEntryOf,
  mirroredName,
} from './mirror-entries.js';

/** The time between two comparisons with Consul's catalogue, which somebody else may have changed. */
const COMPARE_INTERVAL_MS = 30_000;
const WRITES_AT_ONCE = 8;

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

/**
 * Keeps the chosen services of this datacenter in the catalogue of one datacenter of Consul. It
 * looks only at services that have changed, and writes only the instances that differ.
 */
export class Mirror {
  readonly #server: Pick<ServerParts, 'context' | 'holder'>;
  readonly #api: ConsulApi;
  readonly #hasMoved: () => boolean;
  readonly #node: string;
  readonly #controller = new AbortController();
  /** By the services' names in Consul, in lower case. */
  #copies = new Map<string, Copy>();
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  #isKonsul = false;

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
    const failures: unknown[] = [];
    for (const name of new Set([...wanted.keys(), ...this.#copies.keys()])) {
      try {
        await this.#updateCopy(name, wanted.get(name), terms);
      } catch (error) {
        failures.push(error);
        if (endsUpdate(error)) break;
      }
    }
    if (failures.length === 0) return;
    // The agent that answers next may be Konsul's, and a write without an answer may have happened.
    this.#comparedAtMs = Number.NEGATIVE_INFINITY;
    throw failures[0];
  }

  stop(): void {
    this.#controller.abort();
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
  async #updateCopy(name: string, service: string | undefined, terms: MirrorTerms): Promise<void> {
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
    if (found.index === copy.index) return;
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
    // Additions come first, so that a service whose instances are replaced is never empty.
    const notAdded = await inGroups(changed, async ({ id, registration, version }) => {
      await this.#call({ path: 'catalog/register', body: registration });
      copy.versions.set(id, version);
    });
    const notRemoved = await inGroups([...gone], async (ServiceID) => {
      await this.#call({ path: 'catalog/deregister', body: { Node: this.#node, ServiceID } });
      copy.versions.delete(ServiceID);
    });
    const refusals = [...notAdded, ...notRemoved];
    if (refusals.length > 0) throw refusals[0];
    copy.index = found.index;
  }

  #request(request: Pick<ConsulRequest, 'path' | 'body'>): ConsulRequest {
    return { ...request, token: LINK_TOKEN, signal: this.#controller.signal };
  }

  async #call(request: Pick<ConsulRequest, 'path' | 'body'>): Promise<unknown> {
    // An update of many instances may outlast the move.
    if (this.#hasMoved()) throw new RequestError('CANCELLED', 'the datacenter runs Konsul');
    const response = await this.#api.send(this.#request(request));
    if (response.status === 200) return JSON.parse(new TextDecoder().decode(response.body));
    throw new Error(`Consul answers ${textOfError(response)} to ${request.path}`);
  }
}

/** Whether a failure is more than Consul's refusal of one entry: no agent answers, or the mirror has ended. */
function endsUpdate(error: unknown): boolean {
  return error instanceof RequestError;
}

/**
 * Runs `work` for a few items at a time. An instance that Consul refuses must not freeze the health
 * of the others, so only a failure that ends the update rejects.
 *
 * @returns the refusals.
 */
async function inGroups<Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
): Promise<readonly unknown[]> {
  const refusals: unknown[] = [];
  for (let at = 0; at < items.length; at += WRITES_AT_ONCE) {
    const results = await Promise.allSettled(items.slice(at, at + WRITES_AT_ONCE).map(work));
    const failures = results.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
    if (failures.some(endsUpdate)) throw failures.find(endsUpdate);
    refusals.push(...failures);
  }
  return refusals;
}
