import {
  type Cancel,
  type Clock,
  FaultLog,
  formatEndpoint,
  type Logger,
} from '@konsul/runtime/internal';
import type { FederationRouter } from './federation-router.js';

/** The router reports an outage once, but a warning that `FaultLog` holds back needs another call. */
const REPEAT_MS = 60_000;
const CURE = 'check that these servers run, and that their port can be reached';

/** Logs the datacenters in which no server answers, and their return. Cancel it when the router stops. */
export function logOfflineDatacenters(
  router: Pick<FederationRouter, 'on' | 'servers'>,
  host: { readonly logger: Logger; readonly clock: Clock },
): Cancel {
  const { clock } = host;
  const faults = new FaultLog(host);
  const repeats = new Map<string, Cancel>();
  const raise = (areaId: string, datacenter: string): void => {
    const key = `${areaId} ${datacenter}`;
    const addresses = router
      .servers(areaId, datacenter)
      .map(({ endpoint }) => formatEndpoint(endpoint));
    const fields = { datacenter, addresses, cure: CURE };
    faults.raise(key, 'offline', 'no server of a datacenter answers', fields);
    const repeat = (): void => {
      if (router.servers(areaId, datacenter).length > 0) raise(areaId, datacenter);
    };
    repeats.get(key)?.();
    repeats.set(key, clock.schedule(clock.nowMs() + REPEAT_MS, repeat));
  };
  router.on('datacenter-offline', ({ areaId, datacenter }) => raise(areaId, datacenter));
  router.on('datacenter-online', ({ areaId, datacenter }) => {
    const key = `${areaId} ${datacenter}`;
    repeats.get(key)?.();
    repeats.delete(key);
    faults.clear(key, 'calls go to the datacenter again', { datacenter });
  });
  return () => {
    for (const cancel of repeats.values()) cancel();
  };
}
