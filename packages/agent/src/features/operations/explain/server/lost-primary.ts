import { hasElections } from '@konsul/replicator/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { roleOf } from '../../../global/federation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import { someNames } from '../verdict.js';

/**
 * The cause for a secondary whose primary does not work. Only `primary-unreachable` advises a promotion, so it
 * needs routes to most secondaries, this one included: two sides of a partition cannot both have those.
 * With automatic failover, a promotion needs a majority anyway.
 *
 * @param neighbour the caller's datacenter, if it is another one.
 */
export function lostPrimaryCause(
  { holder, context, use }: ServerParts,
  primary: string,
  neighbour: string | undefined,
): Cause {
  const { reach, mayLearn } = use(reachServer);
  const own = context.config.datacenter;
  const { record } = roleOf(holder.state);
  const secondaries = record?.members.filter((name) => name !== primary) ?? [];
  const unreached = secondaries.filter((name) => name !== own && reach.pathsTo(name).length === 0);
  const mayShow = (name: string): boolean => mayLearn(neighbour, name);
  const referral = `an agent of ${own} tells more`;
  const role = mayShow(primary) ? `${own} is a secondary of ${primary}` : referral;
  if (hasElections(record) || 2 * unreached.length < secondaries.length) {
    const subject = mayShow(primary) ? primary : 'another datacenter';
    return { cause: 'primary-unreachable', subject, evidence: [role] };
  }
  const evidence = [primary, ...unreached].every(mayShow)
    ? [role, `secondaries without a route from here: ${someNames(unreached)}`]
    : [referral];
  return { cause: 'federation-unreachable', subject: own, evidence };
}
