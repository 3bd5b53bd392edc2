import type { Place } from '../core/index.js';
import { type AddressedEntry, placeOf } from './addressed-entry.js';
import { callAgent } from './agent-call.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';

/** The healthy addresses that a connection can be passed on to. */
export type GatewayList =
  | { readonly type: 'service'; readonly name: string; readonly filter: string }
  | { readonly type: 'gateways'; readonly name: string };

/** A value of this age is read anew when it is used. */
const FRESH_MS = 1000;
/** A connection waits for that read if the list is older than this, but no longer than `PATIENCE_MS`. */
const STALE_MS = 5000;
const PATIENCE_MS = 1000;
/** Above this number of simultaneous reads, only names that the catalogue has are looked up. */
const READ_COUNT_MAX = 8;

/**
 * The addresses behind a gateway. They are read when a connection needs them, and no read waits for changes: an
 * agent takes a limited number of connections, and a gateway may serve many services. Names come from strangers, so
 * only lists that have addresses are kept, and a flood of invented names neither fills memory nor delays real ones.
 */
export class GatewayLists {
  readonly #world: MeshWorld;
  readonly #warn: ReturnType<typeof limitedLog>;
  readonly #known = new Map<string, { places: readonly Place[]; readAtMs: number }>();
  readonly #reading = new Map<string, Promise<readonly Place[]>>();
  readonly #names = new Map<string, { names: Promise<Set<string>>; readAtMs: number }>();

  constructor(world: MeshWorld) {
    this.#world = world;
    this.#warn = limitedLog(world, 'warn', 'a list of addresses may be outdated');
  }

  /**
   * The addresses of a list; none if nothing of it is healthy. While the agent is away: the last ones.
   *
   * @throws MeshError NOT_READY if a list that is not known cannot be read.
   */
  async get(list: GatewayList): Promise<readonly Place[]> {
    const { clock } = this.#world;
    const path = pathOf(list);
    const known = this.#known.get(path);
    if (known === undefined) {
      const isCrowded = this.#reading.size >= READ_COUNT_MAX && !this.#reading.has(path);
      return isCrowded && !(await this.#isInCatalog(list)) ? [] : await this.#read(path, list);
    }
    const ageMs = clock.nowMs() - known.readAtMs;
    if (ageMs < FRESH_MS) return known.places;
    const renewed = this.#read(path, list).catch((error: unknown) => {
      this.#warn({ ...list, error });
      return known.places;
    });
    if (ageMs < STALE_MS) return known.places;
    return await new Promise((resolve) => {
      const cancel = clock.schedule(clock.nowMs() + PATIENCE_MS, () => resolve(known.places));
      void renewed.then(resolve).then(cancel);
    });
  }

  #read(path: string, { type }: GatewayList): Promise<readonly Place[]> {
    const read = async (): Promise<readonly Place[]> => {
      const { status, text } = await callAgent(this.#world, { path, accepts: 404 });
      const entries = (status === 200 ? JSON.parse(text) : []) as readonly AddressedEntry[];
      const places = entries.map((entry) => placeOf(entry, type === 'gateways'));
      if (places.length === 0) this.#known.delete(path);
      else this.#known.set(path, { places, readAtMs: this.#world.clock.nowMs() });
      return places;
    };
    const reading = this.#reading.get(path) ?? read().finally(() => this.#reading.delete(path));
    this.#reading.set(path, reading);
    return reading;
  }

  /** Whether the catalogue has this service or datacenter. One read a second answers for all names. */
  async #isInCatalog({ type, name }: GatewayList): Promise<boolean> {
    const path = type === 'service' ? 'catalog/services' : 'catalog/datacenters';
    const nowMs = this.#world.clock.nowMs();
    let known = this.#names.get(path);
    if (known === undefined || nowMs - known.readAtMs >= FRESH_MS) {
      known = { names: this.#readNames(path), readAtMs: nowMs };
      this.#names.set(path, known);
    }
    const names = await known.names;
    // A service may be registered by its proxy alone.
    return ['', '-proxy', '-sidecar-proxy'].some((end) => names.has(name + end));
  }

  async #readNames(path: string): Promise<Set<string>> {
    const all: object = JSON.parse((await callAgent(this.#world, { path })).text);
    const names: readonly string[] = Array.isArray(all) ? all : Object.keys(all);
    return new Set(names.map((name) => name.toLowerCase()));
  }
}

function pathOf(list: GatewayList): string {
  const name = encodeURIComponent(list.name);
  if (list.type === 'gateways') return `health/service/mesh-gateway?passing=true&dc=${name}`;
  const filter = list.filter && `&filter=${encodeURIComponent(list.filter)}`;
  return `health/connect/${name}?passing=true${filter}`;
}
