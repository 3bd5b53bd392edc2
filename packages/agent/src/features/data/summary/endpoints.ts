import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import {
  type AclDemand,
  type AclVerdict,
  demandAll,
  listOf,
} from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { servicesCodec } from '../catalog/messages.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import type { ServiceTags } from '../catalog/service-tags.js';
import {
  type CoveredDatacenter,
  type GlobalLookup,
  type GlobalPiece,
  globalLookupCodec,
  globalPiecesCodec,
  type PlacesRequest,
  placesCodec,
  placesRequestCodec,
} from './lookup-messages.js';
import {
  type SummaryPage,
  type SummaryRequest,
  summaryPageCodec,
  summaryRequestCodec,
} from './messages.js';

const everything: readonly AclDemand[] = [
  { resource: 'node', name: '', access: 'read', isPrefix: true },
  { resource: 'service', name: '', access: 'read', isPrefix: true },
];

/**
 * Another datacenter calls this to get the changes in this datacenter's service summary. The name
 * begins with `Status`, which exempts the method from rate limits. Otherwise rate limiting could
 * make a live datacenter look dead.
 */
export const statusSummary: ServerEndpoint<SummaryRequest, SummaryPage> = {
  name: 'Status.Summary',
  kind: 'server',
  // A member of the same federation needs no rights; its `seals` prove its membership. This is safe
  // because a member has a copy of all tokens anyway, and filters the summary by the rights of its
  // own callers.
  rule: demandAll(({ seals }) => (seals.length > 0 ? [] : everything)),
  request: summaryRequestCodec,
  response: summaryPageCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** The names and tags of the services of all datacenters, by name. */
export const summaryServices: ServerEndpoint<NoRequest, readonly ServiceTags[]> = {
  name: 'Summary.Services',
  kind: 'server',
  rule: listOf(({ service }, may) => may({ resource: 'service', name: service, access: 'read' })),
  request: noRequestCodec,
  response: servicesCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** The other datacenters that have a service, or had it when they last answered. */
export const summaryPlaces: ServerEndpoint<PlacesRequest, readonly CoveredDatacenter[]> = {
  name: 'Summary.Places',
  kind: 'server',
  rule: listOf(({ service }, may) => may({ resource: 'service', name: service, access: 'read' })),
  request: placesRequestCodec,
  response: placesCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

function maySee({ node, service }: ServiceHealth, may: AclVerdict): boolean {
  return (
    may({ resource: 'node', name: node.node, access: 'read' }) &&
    may({ resource: 'service', name: service.service, access: 'read' })
  );
}

/**
 * Removes from one piece of an answer whatever the caller may not see. Returns the same object if
 * nothing is removed.
 */
function shown(piece: GlobalPiece, may: AclVerdict): GlobalPiece {
  const { covered } = piece;
  if (covered !== undefined) {
    const isSeen = may({ resource: 'service', name: covered.service, access: 'read' });
    if (isSeen || covered.passing + covered.warning === 0) return piece;
    return { ...piece, covered: { ...covered, passing: 0, warning: 0 } };
  }
  const instances = piece.instances.filter((instance) => maySee(instance, may));
  return instances.length === piece.instances.length ? piece : { ...piece, instances };
}

/**
 * The instances of a service in several datacenters. A server answers from its memory, without a
 * call to another datacenter.
 */
export const summaryInstances: ServerEndpoint<GlobalLookup, readonly GlobalPiece[]> = {
  name: 'Summary.Instances',
  kind: 'server',
  rule: {
    authorise: () => undefined,
    show(pieces, may) {
      const value = pieces.map((piece) => shown(piece, may));
      return { value, isTrimmed: value.some((piece, at) => piece !== pieces[at]) };
    },
  },
  request: globalLookupCodec,
  response: globalPiecesCodec,
  isLeaderOnly: false,
  freshness: ({ consistency, maxStaleMs }) => ({ consistency, maxStaleMs }),
  isRepeatable: true,
};
