import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { oldReleaseOf } from '../../../../cluster/upgrade-rule.js';
import { settingValues, valuesForOutsiders } from '../../../../config/agreed-settings.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import { VERSION } from '../../../../version.js';
import { isAwaitingTokens } from '../../../access/acl/authorizer.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { explainName, explainRelay, statusCondition } from '../endpoints.js';
import type { ServerCondition } from '../findings.js';
import { lostServers } from '../lost-servers.js';
import { statusMembership } from '../membership.js';
import type { ConditionRequest } from '../messages.js';
import { Explainer } from './explainer.js';
import { answerMembership } from './life-cycle-inquiry.js';
import { watchLostServers } from './lost-servers.js';
import { watchNameConflicts } from './name-conflicts.js';
import { Prober } from './prober.js';
import { isDiskFull, watchSelf } from './self-watch.js';
import { settingsOfMember } from './settings-inquiry.js';

const NO_DIAL_BACK: ConditionRequest = { backNode: '', backDatacenter: '' };

/**
 * Diagnoses why datacenters, services and nodes do not work, and reports this server's own status.
 */
export function explainServer(server: ServerParts): ServerModule {
  const prober = new Prober({ ...server, usesTls: dialsWithTls(server.context.config) });
  const explainer = new Explainer(server, prober);
  const nameConflict = watchNameConflicts(server, prober);
  const listLost = watchLostServers(server);
  server.members.index(settingsOfMember);
  server.members.index(oldReleaseOf);
  let stopWatching = (): void => undefined;
  return {
    start() {
      stopWatching = watchSelf(server);
    },
    stop: () => stopWatching(),
    answers: [
      bind(statusMembership, ({ name }, asker) => answerMembership(server, name, asker)),
      bind(statusCondition, async (request, { neighbour }) => {
        const isVisible = server.use(reachServer).mayLearn(neighbour, request.backDatacenter);
        const isNew = server.group.raft.status().configuration.voters.length === 0;
        const [condition, conflict] = await Promise.all([
          conditionOf(server, prober, isVisible ? request : NO_DIAL_BACK),
          isNew ? nameConflict() : undefined,
        ]);
        const settings = settingValues(server.context.config);
        return {
          ...condition,
          tokensProblem: tokensProblem(server, neighbour),
          nameConflict: conflict,
          settings: neighbour === undefined ? settings : valuesForOutsiders(settings),
        };
      }),
      bind(lostServers, listLost),
      bind(explainName, (request, asker) => explainer.explain(request, asker)),
      bind(explainRelay, (request, asker) => explainer.explainRelay(request, asker)),
    ],
  };
}

function tokensProblem(
  { context, holder, use }: ServerParts,
  neighbour: string | undefined,
): string | undefined {
  const { acl, datacenter } = context.config;
  if (acl.isEnabled !== true || !isAwaitingTokens(holder.state, datacenter)) return undefined;
  // The reason can name datacenters that are hidden from the caller's datacenter.
  const reason = neighbour === undefined ? use(federationServer).federation.blocker : undefined;
  return reason ?? 'its servers have yet to receive or create any tokens';
}

async function conditionOf(
  server: ServerParts,
  prober: Prober,
  request: ConditionRequest,
): Promise<ServerCondition> {
  const { context, group } = server;
  const { config, clock } = context;
  const {
    leader,
    configuration,
    isStorageStalled,
    isDiverged,
    emptiedVoters = [],
  } = group.raft.status();
  const [isFull, back] = await Promise.all([
    isDiskFull(server.dataDirectory),
    rejoinAdvice(server, prober, request),
  ]);
  return {
    node: config.nodeName,
    datacenter: config.datacenter,
    version: VERSION,
    wallMs: Math.max(0, Math.round(clock.wallMs())),
    leader: leader?.address ?? '',
    voterCount: configuration.voters.length,
    isDiskFull: isFull,
    isDiskStalled: isStorageStalled,
    isDiverged,
    emptiedVoters: emptiedVoters.map((id) => nameOfServer(id, server)),
    ...back,
  };
}

/** The node name of the server with a Raft id; the id itself if gossip does not know it. */
function nameOfServer(id: string, { lanServers }: ServerParts): string {
  const members = withoutFormerNames(lanServers());
  return members.find(({ tags }) => decodeServerTags(tags)?.id === id)?.name ?? id;
}

/**
 * Dials back to the requesting server to test the reverse direction, and returns the cause of a
 * failure. The cause is empty if the dial worked or this server does not know the requesting one.
 */
async function rejoinAdvice(
  { router }: ServerParts,
  prober: Prober,
  { backNode, backDatacenter }: ConditionRequest,
): Promise<Pick<ServerCondition, 'backCause' | 'backDetail'>> {
  const known = router
    .datacenters()
    .filter(({ datacenter }) => datacenter === backDatacenter)
    .flatMap(({ servers }) => servers)
    .find(({ name }) => name === backNode || name === `${backNode}.${backDatacenter}`);
  const failure = known && (await prober.dialBack(known));
  return { backCause: failure?.cause ?? '', backDetail: failure?.detail ?? '' };
}
