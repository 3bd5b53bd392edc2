import type { PortGuard } from '../../../../cluster/port-guard.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { grantRule } from './grants.js';
import { TenantPortGuard } from './tenant-port-guard.js';

export interface TenantModule extends ServerModule {
  readonly portGuard: PortGuard;
  readonly callRule: CallRule;
}

/** The rules only read the state, so they hold from the server's first accepted call on. */
export function tenantServer(server: ServerParts): TenantModule {
  const { config, conditions } = server.context;
  return {
    portGuard: new TenantPortGuard(config, server, conditions),
    callRule: grantRule(config.datacenter, server.holder),
  };
}
