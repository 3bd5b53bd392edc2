import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { TenantQuota } from './tenant-quota.js';
import { TenantTime } from './tenant-time.js';

export interface TenantShares extends ServerModule {
  readonly time: TenantTime;
  readonly callRule: CallRule;
}

/** Holds each tenant to its share of this server's time, and of the datacenter's stored bytes. */
export function tenantShares({ context, holder }: ServerParts): TenantShares {
  const { config, clock, conditions } = context;
  const percentMax = (): number => config.limits.tenantMaxTimePercent;
  const bytesMax = (): number => config.limits.tenantMaxBytes;
  const time = new TenantTime({ percentMax, clock, conditions });
  const quota = new TenantQuota({
    bytesMax,
    tombstoneTtlMs: config.tombstoneTtlMs,
    holder,
    clock,
    conditions,
  });
  return {
    time,
    callRule: {
      restrict({ options: { tenant } }, may) {
        if (tenant !== undefined) time.require(tenant);
        return may;
      },
      interceptWrite: (write, next) => quota.intercept(write, next),
    },
    // The shares may have been raised. The next refusal reports a tenant again.
    reloaded() {
      conditions.replace('tenant-quota-reached', []);
      conditions.replace('tenant-throttled', []);
    },
  };
}
