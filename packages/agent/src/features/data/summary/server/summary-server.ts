import { createHash } from 'node:crypto';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { isByMember } from '../../../global/federation/server/member-proof.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { summaryInstances, summaryServices } from '../../catalog/lookup-endpoints.js';
import { statusSummary, summaryPlaces } from '../endpoints.js';
import { GradualReturn } from '../gradual-return.js';
import { START, type SummaryPage, type SummaryRequest } from '../messages.js';
import { InstanceFinder } from './instance-finder.js';
import { listServicesOf } from './list-services.js';
import { OwnRevision } from './own-revision.js';
import { OwnSummary } from './own-summary.js';
import { SUMMARY_SUBJECT, SummaryFetcher } from './summary-fetcher.js';

/** The server module of service summaries, as other features use it. */
export interface SummaryModule extends ServerModule {
  /** The time since a datacenter last confirmed its summary. Undefined if it is not remembered. */
  silenceMsOf(datacenter: string): number | undefined;
  /** The other datacenters that had a service when they last answered. */
  lastKnownWith(service: string): readonly string[];
}

/**
 * Serves this datacenter's summary to the others, and answers lookups of services in all
 * datacenters.
 */
export function summaryServer(server: ServerParts): SummaryModule {
  const { context, holder, clusterId } = server;
  const { datacenter, acl, failoverReturnMs } = context.config;
  const own = new OwnSummary({ holder, clock: context.clock });
  const fetcher = new SummaryFetcher(server);
  const revision = new OwnRevision(server, own, fetcher);
  const returns = new GradualReturn(failoverReturnMs);
  const finder = new InstanceFinder({ server, fetcher, returns, names: fetcher.names });
  const summaryFor = async (
    request: SummaryRequest,
    { may }: RequestCaller,
  ): Promise<SummaryPage> => {
    const { from, seals, after } = request;
    const proof = { from, to: datacenter, subject: SUMMARY_SUBJECT };
    if (acl.isEnabled === true && seals.length > 0 && !isByMember(holder.state, proof, seals)) {
      const text = `Permission denied: "${from}" does not belong to the federation of "${datacenter}"`;
      throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
    }
    const { withheld } = may;
    // A cursor is valid only while the same services are withheld. Another id starts a full listing,
    // from which callers learn which services to drop or to add.
    const view = withheld ? `/${createHash('sha256').update(withheld.id).digest('base64url')}` : '';
    const id = `${clusterId() ?? ''}${view}`;
    const revisionOf = revision.underPresentRules();
    const { digest, ...page } = await own.pageAfter(
      id === request.clusterId ? after : START,
      (name) => withheld?.refusalOf({ resource: 'service', name, access: 'read' }) === undefined,
    );
    return { datacenter, clusterId: id, ...page, revision: revisionOf(digest) };
  };
  return {
    answers: [
      bind(statusSummary, summaryFor),
      bind(summaryInstances, (lookup, caller) => finder.find(lookup, caller)),
      bind(summaryPlaces, ({ service }, { neighbour }) => finder.placesOf(service, neighbour)),
      bind(summaryServices, (_, { neighbour, may }) =>
        // If the caller is another datacenter, list only local services. That caller asks the other
        // datacenters directly.
        listServicesOf(
          { holder, clock: context.clock },
          neighbour ? undefined : fetcher.known,
          may,
        ),
      ),
    ],
    lastKnownWith: (service) => finder.lastKnownWith(service).map((one) => one.datacenter),
    silenceMsOf: (other) => fetcher.known.silenceMsOf(other, context.clock.nowMs()),
    connect: (requester) => fetcher.connect(requester),
    prepare() {
      server.use(reachServer).recallHubs((other) => fetcher.names.hubOf(other));
      return fetcher.names.load();
    },
    stop() {
      revision.stop();
      own.stop();
      return fetcher.stop();
    },
  };
}
