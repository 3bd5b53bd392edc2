import type { Wanted } from '../core/index.js';
import { placeOf } from './addressed-entry.js';
import { callAgent } from './agent-call.js';
import type { CallingService } from './calling-service.js';
import { type PlaceSource, type TargetPlace, targetPlace } from './target-place.js';

/** A cached result of this age is refreshed before it is used. */
const FRESH_MS = 1000;

/**
 * The addresses that a prepared query finds. Prepared queries do not support blocking, so the query
 * runs when a connection needs it. As in Consul, its instances are called directly, and never
 * through a gateway.
 */
export class QueryPlaces implements PlaceSource {
  readonly #caller: CallingService;
  readonly #wanted: Wanted;
  readonly #onChange: (places: readonly TargetPlace[]) => void;
  #running: Promise<void> = Promise.resolve();
  #freshUntilMs = Number.NEGATIVE_INFINITY;
  problem: unknown;

  constructor(
    caller: CallingService,
    wanted: Wanted,
    onChange: (places: readonly TargetPlace[]) => void,
  ) {
    this.#caller = caller;
    this.#wanted = wanted;
    this.#onChange = onChange;
  }

  async start(): Promise<void> {}

  stop(): void {}

  /** Runs the query unless its result is fresh. If it fails, the last result stays in use. */
  refresh(): Promise<void> {
    const { clock } = this.#caller.world;
    if (clock.nowMs() >= this.#freshUntilMs) {
      this.#freshUntilMs = Number.POSITIVE_INFINITY;
      this.#running = this.#run()
        .catch((error: unknown) => {
          this.problem = error;
        })
        .finally(() => {
          this.#freshUntilMs = clock.nowMs() + FRESH_MS;
        });
    }
    return this.#running;
  }

  async #run(): Promise<void> {
    const { service: name, datacenters } = this.#wanted;
    const call = { params: { id: name }, query: { connect: true, dc: datacenters[0] } };
    const answer = await callAgent(this.#caller.world, 'GET /v1/query/:id/execute', call);
    const { Service: service, Datacenter: datacenter, Nodes } = answer.json();
    const target = { service, datacenter, subset: '', filter: '' };
    const isFar = datacenter !== this.#caller.datacenter;
    this.problem = new Error(`the query finds no healthy instance of "${service}" with a proxy`);
    this.#onChange((Nodes ?? []).map((entry) => targetPlace(placeOf(entry, isFar), target)));
  }
}
