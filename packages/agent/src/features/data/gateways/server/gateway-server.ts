import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { registeredGateways } from '../registered-gateways.js';

/**
 * Moves calls from other datacenters off a gateway that is draining. The gateway cannot ask the
 * callers to move, since it cannot write into their TLS connections. Instead it closes its port and
 * deregisters. This server then asks the callers to dial again, and they connect through another
 * gateway.
 */
export function gatewayServer({ context, holder, askToRedial }: ServerParts): ServerModule {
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
    // If no other gateway is left, do not ask for a redial: the open connections are the only ones
    // that still work.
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
