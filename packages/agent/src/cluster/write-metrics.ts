import type { Metrics } from '@konsul/runtime';

/**
 * Records the duration of a write to keys, sessions or the catalogue, or of a transaction, in the
 * metrics that Consul's dashboards use.
 */
export function measureWrite(metrics: Metrics, endpoint: string, durationMs: number): void {
  switch (endpoint) {
    case 'KVS.Apply':
      metrics.sample('kvs.apply', durationMs);
      break;
    case 'Txn.Apply':
      metrics.sample('txn.apply', durationMs);
      break;
    case 'Session.Apply':
      metrics.sample('session.apply', durationMs);
      break;
    case 'Catalog.Register':
      metrics.sample('catalog.register', durationMs);
      break;
    case 'Catalog.Deregister':
      metrics.sample('catalog.deregister', durationMs);
      break;
  }
}
