import { type AclDemand, type AclPermissions, denial } from '../../../../request/access-rule.js';
import type { CallRule } from '../../../../request/call-rule.js';
import type { ReadEndpoint } from '../../../../request/endpoint.js';
import { RequestError } from '../../../../request/request-error.js';
import type { State } from '../../../../store/state.js';
import { globalPermissions } from '../../../global/federation/global-rights.js';
import { residencyOf, watchRegionsHook } from '../../../residency.js';

export interface RegionRuleOptions {
  readonly datacenter: string;
  readonly holder: { readonly state: State };
  /** Why this datacenter may belong to regions that it does not know; undefined if it knows them. */
  readonly blocker: () => string | undefined;
}

/**
 * Takes from a caller outside of a region its rights on the region's data. So each access rule also
 * guards regions, with or without access control. A call that asks for such data by name is denied.
 */
export function regionRule({ datacenter, holder, blocker }: RegionRuleOptions): CallRule {
  return {
    restrict(call, granted) {
      const { route } = call.options;
      if (!route?.length) return granted;
      const unknownBecause = blocker();
      if (unknownBecause !== undefined)
        return untilRegionsAreKnown(granted, datacenter, unknownBecause);
      const residency = residencyOf(holder.state, datacenter);
      const may = residency?.restrict(granted, route) ?? granted;
      const refusal = residency?.entryRefusal(call, may);
      if (refusal !== undefined) throw denial(refusal);
      return may;
    },
    wrapRead: (endpoint, { options }) =>
      options.route?.length ? followingRegions(endpoint) : endpoint,
  };
}

/**
 * The rights of a caller from another datacenter while any key or service may belong to a region. A
 * question about one throws, because callers would take an answer without it for the truth.
 */
function untilRegionsAreKnown(
  may: AclPermissions,
  datacenter: string,
  blocker: string,
): AclPermissions {
  const text = `"${datacenter}" shows other datacenters no keys and services until it knows its regions: ${blocker}`;
  const refusalOf = ({ resource, ignoresRegions }: AclDemand): undefined => {
    const mayBeConfined = (resource === 'key' || resource === 'service') && ignoresRegions !== true;
    if (mayBeConfined) throw new RequestError('NOT_READY', text);
  };
  return Object.assign((demand: AclDemand) => refusalOf(demand) ?? may(demand), may, {
    globally: () => globalPermissions(may),
    withheld: {
      id: '[unknown]',
      refusalOf,
      refusalOfAll: `Permission denied: ${text}`,
      granted: may,
    },
  });
}

/**
 * Makes a change of the regions a change of an endpoint's answer. Watches and caches in other
 * datacenters then drop the data that a region withholds, and get the data that it releases.
 */
function followingRegions<Request, Response, Found>(
  endpoint: ReadEndpoint<Request, Response, Found>,
): ReadEndpoint<Request, Response, Found> {
  return {
    ...endpoint,
    read(state, request, watch) {
      const found = endpoint.read(state, request, watch);
      const index = state.hooks.only(watchRegionsHook)?.(state, watch) ?? 0;
      return index > found.index ? { ...found, index } : found;
    },
  };
}
