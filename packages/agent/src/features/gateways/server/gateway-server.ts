import type { ServerHalf, ServerParts } from '../../../cluster/server-half.js';
import { registeredGateways } from '../registered-gateways.js';

/**
 * Moves the calls of other datacenters off a gateway that drains. The gateway cannot ask them to
 * move, since it cannot write into their TLS connections. It closes its port and deregisters; this
 * server then asks them to dial again, and they find another gateway.
 */
export function gatewayServer({ context, holder, askToRedial }: ServerParts): ServerHalf {
  const { config, clock, logger } = context;
  if (config.wanGateways.length === 0) return {};
  let known: ReadonlySet<string> = new Set();
  let stopWatching = (): void => undefined;
  let isStopped = false;
  const look = (): void => {
    if (isStopped) return;
    const watches = holder.createWatchSet();
    const gateways = registeredGateways(holder.state, watches);
    stopWatching = watches.onFire(() => clock.defer(look));
    const gone = [...known].filter((gateway) => !gateways.has(gateway));
    known = gateways;
    // Without another gateway, the open connections are the only ones that work.
    if (gone.length === 0 || gateways.size === 0) return;
    logger.info('a gateway stops; other datacenters are asked to dial again', { gateways: gone });
    askToRedial(({ datacenter }) => datacenter !== config.datacenter);
  };
  return {
    start: look,
    stop() {
      isStopped = true;
      stopWatching();
    },
  };
}
