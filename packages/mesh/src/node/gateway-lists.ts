import type { Place, ResolverEntry } from '../core/index.js';
import { type AddressedEntry, placeOf } from './addressed-entry.js';
import type { MeshWorld } from './mesh-world.js';

/** The healthy addresses that a connection can be passed on to. */
export type GatewayList =
  | { readonly type: 'service'; readonly service: string; readonly subset: string }
  | { readonly type: 'gateways'; readonly datacenter: string };

interface Known {
  places: readonly Place[];
  readAtMs: number;
  reading: Promise<void> | undefined;
}

/** A list of this age is read anew when it is used. */
const FRESH_MS = 1000;
const READ_MS_MAX = 5000;
/** Names come from strangers: above this number of lists, the one that was not used for longest is forgotten. */
const LIST_COUNT_MAX = 1000;
/** Lists that are read at the same time. Further unknown names are refused. */
const READ_COUNT_MAX = 50;

/**
 * The addresses behind a gateway. They are read when a connection needs them, and no read waits for changes: an
 * agent takes a limited number of connections, and a gateway may serve many services.
 */
export class GatewayLists {
  readonly #world: MeshWorld;
  readonly #known = new Map<string, Known>();
  #readCount = 0;

  constructor(world: MeshWorld) {
    this.#world = world;
  }

  /**
   * The addresses of a list; none if nothing of it is healthy. An old list is given at once, and read anew.
   *
   * @throws Error if a list that was never read cannot be read.
   */
  async get(list: GatewayList): Promise<readonly Place[]> {
    const key = JSON.stringify(Object.values(list));
    const known = this.#known.get(key) ?? { places: [], readAtMs: -Infinity, reading: undefined };
    this.#known.delete(key);
    this.#known.set(key, known);
    const [oldest] = this.#known.keys();
    if (this.#known.size > LIST_COUNT_MAX && oldest !== undefined) this.#known.delete(oldest);
    if (this.#world.clock.nowMs() - known.readAtMs >= FRESH_MS) {
      known.reading ??= this.#read(list, known).finally(() => {
        known.reading = undefined;
      });
      if (known.places.length === 0) await known.reading;
      else known.reading.catch((error: unknown) => this.#warn(list, error));
    }
    return known.places;
  }

  #warn(list: GatewayList, error: unknown): void {
    this.#world.logger.warn('a list of addresses may be outdated', { ...list, error });
  }

  async #read(list: GatewayList, known: Known): Promise<void> {
    if (this.#readCount >= READ_COUNT_MAX) throw new Error('too many unknown names at a time');
    this.#readCount += 1;
    try {
      const text = await this.#fetch(await this.#pathOf(list));
      const isFar = list.type === 'gateways';
      const entries = JSON.parse(text ?? '[]') as readonly AddressedEntry[];
      known.places = entries.map((entry) => placeOf(entry, isFar));
      known.readAtMs = this.#world.clock.nowMs();
    } finally {
      this.#readCount -= 1;
    }
  }

  async #pathOf(list: GatewayList): Promise<string> {
    switch (list.type) {
      case 'gateways':
        return `health/service/mesh-gateway?passing=true&dc=${encodeURIComponent(list.datacenter)}`;
      default: {
        const { service, subset } = list;
        const path = `health/connect/${encodeURIComponent(service)}?passing=true`;
        if (subset === '') return path;
        return `${path}&filter=${encodeURIComponent(await this.#filterOf(service, subset))}`;
      }
    }
  }

  async #filterOf(service: string, subset: string): Promise<string> {
    const text = await this.#fetch(`config/service-resolver/${encodeURIComponent(service)}`);
    const entry = text === undefined ? undefined : (JSON.parse(text) as ResolverEntry);
    if (entry?.Subsets?.[subset] === undefined) {
      throw new Error(`"${service}" has no subset "${subset}"`);
    }
    return entry.Subsets[subset].Filter ?? '';
  }

  /** Undefined: there is nothing at this path. */
  async #fetch(path: string): Promise<string | undefined> {
    const signal = AbortSignal.timeout(READ_MS_MAX);
    const { status, text } = await this.#world.api.send({ path: `/v1/${path}`, signal });
    if (status === 404) return undefined;
    if (status === 200) return text;
    throw new Error(`the agent answers ${status}: ${text.trim().slice(0, 200)}`);
  }
}
