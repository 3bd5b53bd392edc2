import type { Clock, Metrics } from '@konsul/runtime';
import type { Call } from '../../../../request/call.js';
import { RequestError } from '../../../../request/request-error.js';

/** Endpoints whose requests name a service. */
const SERVICE_ENDPOINTS: ReadonlySet<string> = new Set([
  'Catalog.ServiceNodes',
  'Health.ServiceNodes',
]);

/** Endpoints that servers call for their own work. They count only if a user has named the datacenter. */
const INTERNAL_ENDPOINTS: ReadonlySet<string> = new Set([
  'ACL.ReplicationStatus',
  'ACL.TokenChanges',
  'ConnectCA.Found',
  'ConnectCA.Roots',
  'ConnectCA.SignForMember',
  'ConnectCA.SignIntermediate',
  'ConnectCA.SignWithRoot',
  'Federation.Call',
  'Internal.AnswerChanges',
  'KVS.Changes',
  'Region.Check',
  'Region.Exit',
  'Rollout.Report',
  'Rollout.Survey',
  'Status.Summary',
]);

/**
 * The maximum number of services that get their own metric label. A limit is needed because callers
 * can ask for any name.
 */
const SERVICE_COUNT_MAX = 500;

/** Counts the requests that this datacenter sends to others for its users. */
export class FarCallMetrics {
  readonly #parts: {
    readonly datacenter: string;
    readonly metrics: Metrics;
    readonly clock: Clock;
  };
  readonly #services = new Set<string>();

  constructor(parts: {
    readonly datacenter: string;
    readonly metrics: Metrics;
    readonly clock: Clock;
  }) {
    this.#parts = parts;
  }

  /** Records a finished request. Requests to datacenters that do not exist are not counted. */
  note(call: Call, datacenter: string, startedAtMs: number, error?: unknown): void {
    if (error instanceof RequestError && error.reason === 'NO_PATH_TO_DATACENTER') return;
    if (call.origin !== 'cache') this.count(call, datacenter, 1, startedAtMs);
  }

  /** Records requests, whether they were sent or got a cached answer. Without a start, they took no time. */
  count(call: Call, datacenter: string, count: number, startedAtMs?: number): void {
    const { metrics, clock, datacenter: own } = this.#parts;
    const { isNamed, isOverview } = call.options;
    if (isOverview || (!isNamed && INTERNAL_ENDPOINTS.has(call.endpoint.name))) return;
    const labels = { source_dc: own, target_dc: datacenter, service: this.#serviceOf(call) };
    metrics.increment('cross_dc.queries_total', count, labels);
    // Do not record the duration of a blocking query: it says nothing about the latency of the
    // route.
    if (call.options.minIndex > 0) return;
    const seconds = startedAtMs === undefined ? 0 : (clock.nowMs() - startedAtMs) / 1000;
    const ends = { source_dc: own, target_dc: datacenter };
    metrics.sample('cross_dc.query_duration_seconds', seconds, ends);
  }

  #serviceOf(call: Call): string {
    if (!SERVICE_ENDPOINTS.has(call.endpoint.name)) return '';
    const { service } = call.request as { readonly service: string };
    const isKnown = this.#services.has(service);
    if (!isKnown && this.#services.size >= SERVICE_COUNT_MAX) return 'other';
    this.#services.add(service);
    return service;
  }
}
