import { createHash } from 'node:crypto';
import { MIRROR_META, mirrorNodeOf } from '../../../data/catalog/mirror-nodes.js';
import { nodeAddress, serviceAddress } from '../../../data/catalog/reachable-address.js';
import { type ServiceHealth, worstOf } from '../../../data/catalog/service-health.js';

const ABROAD = { isTranslated: true } as const;

/** One instance as Consul's catalogue gets it. */
export interface MirrorEntry {
  readonly id: string;
  /** The body of `PUT /v1/catalog/register`. */
  readonly registration: object;
  /** A hash of all its content. Consul keeps it in the check's notes, for later comparisons. */
  readonly version: string;
}

/** The origin of mirrored instances, and their naming. */
export interface MirrorTerms {
  readonly datacenter: string;
  readonly mergesNames: boolean;
}

/** The name of one of our services in Consul's catalogue. */
export function mirroredName(service: string, { datacenter, mergesNames }: MirrorTerms): string {
  return mergesNames ? service : `${service}-${datacenter}`;
}

/**
 * Converts an instance. All instances of a datacenter are on one node, so that one right covers them
 * and one call removes them. A single check has the worst status of the instance's checks. Outputs
 * stay here: they change all the time, and may hold details that Consul's readers must not see.
 */
export function mirrorEntryOf(
  { node, service, checks }: ServiceHealth,
  terms: MirrorTerms,
): MirrorEntry {
  const { datacenter } = terms;
  const name = mirroredName(service.service, terms);
  // Consul compares ids without letter case.
  const id = JSON.stringify([name, node.node, service.id]).toLowerCase();
  const { address, port } = serviceAddress(service, ABROAD);
  const Service = {
    ID: `${name}-${hashOf(id)}`,
    Service: name,
    Tags: service.tags,
    Address: address || nodeAddress(node, ABROAD),
    Port: port,
    Meta: service.meta,
    Weights: { Passing: service.weights.passing, Warning: service.weights.warning },
  };
  const Status = worstOf(checks);
  const version = hashOf(JSON.stringify([Service, Status]));
  const Output = `${service.id} on ${node.node} in ${datacenter}`;
  const Check = {
    CheckID: Service.ID,
    Name: `Health in ${datacenter}`,
    ServiceID: Service.ID,
    Status,
    Output,
    Notes: version,
  };
  const Node = mirrorNodeOf(datacenter);
  // The node is no machine. Its address is a name that never resolves, and no answer contains it.
  const registration = { Node, Address: `${Node}.invalid`, NodeMeta: MIRROR_META, Service, Check };
  return { id: Service.ID, registration, version };
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
