import type { Clock } from '@konsul/runtime';
import type { GroupObserver } from '../../../../request/load/scheduler.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import { overShare, reportOverShare } from '../../../links/tenants/server/tenant-room.js';

/** A tenant may use its share of this much time at once. */
const BURST_MS = 10_000;
/** Refused calls cost time, too. Without this bound, a flood of them could shut a tenant out for hours. */
const RECOVERY_MS_MAX = 60_000;
/** A longer step has met a stall of the process, which is not the tenant's work. */
const STEP_MS_MAX = 250;

export interface TenantTimeOptions {
  /** Read for every call, since a reload may change it. */
  readonly percentMax: () => number;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly conditions: Conditions;
}

/** Limits the time that a server spends on each tenant, by a leaky bucket. */
export class TenantTime implements GroupObserver {
  readonly #options: TenantTimeOptions;
  readonly #buckets = new Map<string, { readonly usedMs: number; readonly atMs: number }>();

  constructor(options: TenantTimeOptions) {
    this.#options = options;
  }

  spend(tenant: string, ms: number): void {
    const { percentMax, clock } = this.#options;
    const usedMsMax = ((BURST_MS + RECOVERY_MS_MAX) * percentMax()) / 100;
    const usedMs = Math.min(usedMsMax, this.#usedMs(tenant) + Math.min(ms, STEP_MS_MAX));
    this.#buckets.set(tenant, { usedMs, atMs: clock.nowMs() });
  }

  noteRefusal(tenant: string, waitMs: number): void {
    const load = `requests that would wait ${Math.round(waitMs)} ms for their turn`;
    reportOverShare(tenant, load, this.#options.conditions);
  }

  /** @throws RequestError RATE_LIMITED while the tenant has used more than its share. */
  require(tenant: string): void {
    const { percentMax, conditions } = this.#options;
    const percent = percentMax();
    if (percent >= 100 || this.#usedMs(tenant) <= (BURST_MS * percent) / 100) return;
    const load = `used ${percent} % of the time (limits.tenant_max_time_percent)`;
    throw overShare(tenant, load, conditions);
  }

  #usedMs(tenant: string): number {
    const { percentMax, clock } = this.#options;
    const bucket = this.#buckets.get(tenant);
    if (bucket === undefined) return 0;
    return Math.max(0, bucket.usedMs - ((clock.nowMs() - bucket.atMs) * percentMax()) / 100);
  }
}
