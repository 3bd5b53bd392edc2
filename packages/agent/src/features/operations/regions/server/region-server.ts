import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { dataLossServer } from '../../../global/federation/server/data-loss-server.js';
import { regionWrite } from '../../../mesh/config-entries/region-entry.js';
import { regionCheck, regionList, regionPin } from '../endpoints.js';
import { wakeAtRemovals } from '../forbidden-places.js';
import { Pins } from './pins.js';
import { regionRule } from './region-rule.js';
import { writeRegion } from './write-region.js';

/** The part of regions that runs only on servers: changes them, and keeps this datacenter's copy. */
export function regionServer(server: ServerParts): ServerModule & { readonly callRule: CallRule } {
  const pins = new Pins(server);
  const stopWaking = wakeAtRemovals(server.holder);
  return {
    callRule: regionRule({
      datacenter: server.context.config.datacenter,
      holder: server.holder,
      blocker: () => server.use(dataLossServer).dataLossGuard.regionsBlocker(),
    }),
    answers: [
      bind(regionWrite, (change, caller) => writeRegion(server, change, caller)),
      bind(regionCheck, () => ''),
      bind(regionPin, (request, { route = [] }) => pins.replace(request, route)),
      bind(regionList, () => pins.enforced),
    ],
    begin: () => pins.begin(),
    stop() {
      stopWaking();
      return pins.stop();
    },
  };
}
