import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { ServiceRequest } from '../../catalog/messages.js';
import { type ServiceHealth, worstOf } from '../../catalog/service-health.js';
import { healthServiceNodes } from '../../health/endpoints.js';

/** DNS clients do not wait much longer. */
const ANSWER_MS_MAX = 1500;
/** An answer is as fresh as a summary. */
const KEEP_MS = 1000;
const KEPT_COUNT_MAX = 1024;

/** A lookup in one linked datacenter. */
export interface LinkedLookup extends Pick<ServiceRequest, 'service' | 'tags' | 'passingOnly'> {
  readonly datacenter: string;
  readonly token: string;
}

/**
 * Reads instances from linked datacenters. Consul sends no summaries, and a copy would need a token
 * that sees everything. So each lookup asks with its caller's token, and equal ones share an answer.
 */
export class LinkedPlaces {
  readonly #server: Pick<ServerParts, 'context' | 'requester'>;
  /** In the order of their times. */
  readonly #kept = new Map<
    string,
    { readonly untilMs: number; readonly answer: Promise<readonly ServiceHealth[]> }
  >();

  constructor(server: Pick<ServerParts, 'context' | 'requester'>) {
    this.#server = server;
  }

  /** The instances that are not critical. Rejects with a RequestError. */
  instancesOf(lookup: LinkedLookup): Promise<readonly ServiceHealth[]> {
    const nowMs = this.#server.context.clock.nowMs();
    for (const [key, { untilMs }] of this.#kept) {
      if (untilMs > nowMs && this.#kept.size < KEPT_COUNT_MAX) break;
      this.#kept.delete(key);
    }
    const key = JSON.stringify(lookup);
    const kept = this.#kept.get(key) ?? { untilMs: nowMs + KEEP_MS, answer: this.#ask(lookup) };
    this.#kept.set(key, kept);
    return kept.answer;
  }

  async #ask({ datacenter, token, ...wanted }: LinkedLookup): Promise<readonly ServiceHealth[]> {
    const { context, requester } = this.#server;
    const request = { ...wanted, nodeMeta: {}, near: '' };
    const { value } = await answerWithin(ANSWER_MS_MAX, context.clock, (signal) =>
      requester().read(healthServiceNodes, request, {
        datacenter,
        token,
        signal,
        consistency: 'stale',
      }),
    );
    return value.filter(({ checks }) => worstOf(checks) !== 'critical');
  }
}
