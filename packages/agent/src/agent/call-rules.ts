import { tenantServer } from '../features/links/tenants/server/tenant-server.js';
import type { ServerParts } from '../cluster/server-module.js';
import type { CallRule } from '../request/call-rule.js';

/**
 * The rules that the features' server modules supply for calls (ADR 56). They stand in one list,
 * since their order decides which refusal a caller gets.
 */
export function callRulesOf(use: ServerParts['use']): readonly CallRule[] {
  return [use(tenantServer).callRule];
}
