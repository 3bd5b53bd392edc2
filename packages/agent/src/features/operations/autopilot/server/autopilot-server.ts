import { askOther, otherServers } from '../../../../cluster/other-servers.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { loadServer } from '../../load/server/load-server.js';
import { autopilotSettings, autopilotState } from '../endpoints.js';
import { OPINION_TIMEOUT_MS, statusOpinion } from '../opinion.js';
import { Autopilot } from './autopilot.js';
import { ServingPoll } from './serving-poll.js';

/** The server module of autopilot, with the facts that other features read. */
export interface AutopilotModule extends ServerModule {
  /** Whether zones or versions leave this server without a vote on purpose. */
  readonly isStandby: boolean;
}

/** The server module of autopilot: gives new servers a vote once they are stable, and removes dead ones. */
export function autopilotServer(server: ServerParts): AutopilotModule {
  const { context, group, holder, lan, lanServers } = server;
  const autopilot = new Autopilot({
    ...context,
    raft: group.raft,
    state: () => holder.state,
    lanServers,
    servingReports: new ServingPoll(server.router, context.config.datacenter),
    async askOpinion(name) {
      const peer = otherServers(server).find((other) => other.name === name)?.peer;
      const options = { timeoutMs: OPINION_TIMEOUT_MS };
      return peer && (await askOther(server, peer, statusOpinion, options).catch(() => undefined));
    },
    lagMs: () => server.use(loadServer).lag.frequentMs,
    forceLeave: (name) => lan.forceLeave(name),
  });
  return {
    answers: [
      bind(autopilotState, () => autopilot.report()),
      bind(autopilotSettings, () => autopilot.settings),
    ],
    get isProbationWanted() {
      return autopilot.isProbationWanted;
    },
    get isStandby() {
      return autopilot.isStandby;
    },
    begin: () => autopilot.begin(),
    end: () => autopilot.end(),
    stop: () => autopilot.stop(),
  };
}
