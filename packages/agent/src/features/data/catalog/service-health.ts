import type { CatalogNode, CheckStatus, HealthCheck, NodeService } from './model.js';

/** A service instance with its node and all checks that decide its health. */
export interface ServiceHealth {
  readonly node: CatalogNode;
  readonly service: NodeService;
  /** The checks of the node, and those of the instance. */
  readonly checks: readonly HealthCheck[];
}

/** The worst status among some checks. */
export function worstOf(checks: readonly HealthCheck[]): CheckStatus {
  if (checks.some(({ status }) => status === 'critical')) return 'critical';
  return checks.some(({ status }) => status === 'warning') ? 'warning' : 'passing';
}
