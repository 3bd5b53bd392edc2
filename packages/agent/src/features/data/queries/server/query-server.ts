import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { linkedDatacenters } from '../../../../config/consul-link-settings.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { GradualReturn } from '../../summary/gradual-return.js';
import { summaryServer } from '../../summary/server/summary-server.js';
import { queryExecute } from '../endpoints.js';
import { QueryRunner } from './query-runner.js';

/** Runs prepared queries, first in this datacenter and then in others. */
export function queryServer({ context, holder, use }: ServerParts): ServerModule {
  const linked = (): readonly string[] => linkedDatacenters(context.config);
  const runner = new QueryRunner({
    ...context,
    datacenter: context.config.datacenter,
    state: () => holder.state,
    mayLearn: (neighbour, datacenter) => use(reachServer).mayLearn(neighbour, datacenter),
    datacenters: () => [...new Set([...use(reachServer).datacenters(), ...linked()])],
    // Consul answers no heartbeats.
    isSilent: (other) =>
      use(reachServer).reach.pathsTo(other).length === 0 && !linked().includes(other),
    lastKnownWith: (service) => use(summaryServer).lastKnownWith(service),
    mayExist: (other) => use(reachServer).reach.mayExist(other),
    linked,
    returns: new GradualReturn(context.config.failoverReturnMs),
  });
  return {
    answers: [bind(queryExecute, (request, asker) => runner.run(request, asker))],
    connect: (requester) => runner.connect(requester),
  };
}
