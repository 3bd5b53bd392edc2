import type { Wanted } from '../core/index.js';
import type { SharePlan } from '../core/mesh-plan.js';
import type { QueryResult, Reading } from '../core/plan-source.js';
import { queryShare } from '../core/plan-upstream.js';
import { callAgent } from './agent-call.js';
import type { CallingService } from './calling-service.js';

/** A cached result of this age is refreshed before it is used. */
const FRESH_MS = 1000;

/** Runs a prepared query when a connection needs it, since such a query does not block. */
export class QueryRunner {
  readonly #caller: CallingService;
  readonly #wanted: Wanted;
  readonly #onShare: (share: SharePlan) => void;
  #running: Promise<void> = Promise.resolve();
  #freshUntilMs = Number.NEGATIVE_INFINITY;
  #hasAddresses = false;

  constructor(caller: CallingService, wanted: Wanted, onShare: (share: SharePlan) => void) {
    this.#caller = caller;
    this.#wanted = wanted;
    this.#onShare = onShare;
  }

  /** Runs the query unless its result is fresh. If it fails, the last addresses stay in use. */
  refresh(): Promise<void> {
    const { clock } = this.#caller.world;
    if (clock.nowMs() >= this.#freshUntilMs) {
      this.#freshUntilMs = Number.POSITIVE_INFINITY;
      this.#running = this.#run()
        .catch((error: Error) => {
          if (!this.#hasAddresses) this.#report({ error });
        })
        .finally(() => {
          this.#freshUntilMs = clock.nowMs() + FRESH_MS;
        });
    }
    return this.#running;
  }

  async #run(): Promise<void> {
    const { service: id, datacenters } = this.#wanted;
    const call = { params: { id }, query: { connect: true, dc: datacenters[0] } };
    const answer = await callAgent(this.#caller.world, 'GET /v1/query/:id/execute', call);
    this.#report({ value: answer.json() });
  }

  #report(reading: Reading<QueryResult>): void {
    const { calling, resolvers, identity } = this.#caller;
    const wanted = this.#wanted;
    const share = queryShare(reading, {
      ...{ calling, wanted, resolvers, trustDomain: identity.trustDomain },
      connectTimeoutMs: wanted.connectTimeoutMs,
    });
    this.#hasAddresses = share.problem === undefined;
    this.#onShare(share);
  }
}
