import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { boundsServer } from '../../global-bounds/server/bounds-server.js';
import {
  rolloutOverview,
  rolloutPrefixApply,
  rolloutReport,
  rolloutStart,
  rolloutSteer,
  rolloutSurvey,
} from '../endpoints.js';
import { isSameRollout, withoutValues } from '../model.js';
import type { DatacenterReport } from '../reports.js';
import type { RolloutParts } from './rollout-parts.js';
import { Starter } from './starter.js';
import { requireRollout, steer } from './steering.js';
import { Surveyor } from './surveyor.js';
import { Watchdog } from './watchdog.js';
import { WaveDriver } from './wave-driver.js';

/** The part of rollouts that runs only on servers. */
export function rolloutServer(server: ServerParts): ServerModule {
  return rolloutModule({
    ...server,
    federation: server.use(federationServer).federation,
    quotaUse: () => server.use(boundsServer).quotaUse(),
  });
}

/**
 * The leader of every datacenter monitors that datacenter's health during rollouts. The primary's
 * leader also opens the waves.
 */
export function rolloutModule(parts: RolloutParts): ServerModule {
  let duties: { readonly watchdog: Watchdog; readonly waves: WaveDriver } | undefined;
  const ownReport = (): DatacenterReport => {
    if (duties === undefined) throw new RequestError('NO_LEADER', 'No cluster leader');
    return { ...duties.watchdog.report(), quotaUse: parts.quotaUse?.() };
  };
  const surveyor = new Surveyor(parts, ownReport);
  const starter = new Starter(parts, surveyor);
  parts.federation.addGate(starter);
  const end = (): void => {
    duties?.watchdog.stop();
    duties?.waves.stop();
    duties = undefined;
  };
  return {
    answers: [
      bind(rolloutStart, (request, asker) => starter.start(request, asker)),
      bind(rolloutSteer, (request, asker) => steer(parts, request, asker)),
      bind(rolloutPrefixApply, (request, asker) => starter.applyPrefix(request, asker)),
      bind(rolloutOverview, async (id) => {
        const rollout = withoutValues(requireRollout(parts.holder.state, id));
        // Leave out the other rollouts, which the caller may have no right to see.
        const reports = (await surveyor.survey()).map((report) => ({
          ...report,
          quotaUse: undefined,
          statuses: report.statuses.filter((one) => isSameRollout(one, rollout)),
        }));
        return { rollout, reports };
      }),
      bind(rolloutReport, (question) => {
        surveyor.admit(question);
        return ownReport();
      }),
      bind(rolloutSurvey, (question) => {
        surveyor.admit(question);
        return surveyor.askAll();
      }),
    ],
    begin() {
      end();
      duties = { watchdog: new Watchdog(parts), waves: new WaveDriver(parts, surveyor) };
    },
    end,
    stop: end,
  };
}
