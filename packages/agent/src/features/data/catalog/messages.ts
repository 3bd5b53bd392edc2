import type { Codec } from '../../../store/codec.js';
import {
  flag,
  listCodec,
  many,
  mappedCodec,
  maybe,
  messageCodec,
  nested,
  text,
  textMap,
  texts,
} from '../../../store/message.js';
import type { CatalogNode, HealthCheck, NodeService, TextMap } from './model.js';
import type { NodeDump } from './nodes.js';
import { checkCodec, nodeCodec, serviceCodec } from './records.js';
import type { ServiceHealth } from './service-health.js';
import type { ServiceTags } from './service-tags.js';
import type { ServiceInstance } from './services.js';

/** The request for nodes, or for objects on them. */
export interface NodesRequest {
  /** A node's metadata must contain all of these pairs. */
  readonly nodeMeta: TextMap;
  /** Sort by distance from this node; empty: sort by name. */
  readonly near: string;
  /** The expression of `?filter=`. */
  readonly filter?: string;
  /** Whether the filter sees WAN addresses. */
  readonly isTranslated?: boolean;
}

/** The request for the instances of a service. */
export interface ServiceRequest extends NodesRequest {
  readonly service: string;
  /** An instance must have all of these tags. */
  readonly tags: readonly string[];
  /** Leave out instances with a check that is not passing. Ignored by endpoints without health. */
  readonly passingOnly: boolean;
}

/** The request for checks. */
export interface ChecksRequest extends NodesRequest {
  /** The service name or the check status to select checks by, depending on the endpoint. */
  readonly name: string;
}

/**
 * A node, or one service on it. A node is sent as a list of such parts, since it may have thousands
 * of services.
 */
export type NodePart =
  | { readonly type: 'node'; readonly node: CatalogNode }
  | { readonly type: 'service'; readonly service: NodeService };

/** A node with its services. */
export interface NodeWithServices {
  readonly node: CatalogNode;
  readonly services: readonly NodeService[];
}

/** Joins the parts of a node; undefined if the node itself is missing among them. */
export function joinNode(parts: readonly NodePart[]): NodeWithServices | undefined {
  const [first] = parts;
  if (first?.type !== 'node') return undefined;
  return {
    node: first.node,
    services: parts.flatMap((part) => (part.type === 'service' ? [part.service] : [])),
  };
}

/** Codec of {@link NodesRequest}. */
export const nodesRequestCodec: Codec<NodesRequest> = messageCodec<NodesRequest>({
  nodeMeta: textMap(1),
  near: text(2),
  filter: maybe(text(14)),
  isTranslated: maybe(flag(15)),
});

/** Codec of {@link ServiceRequest}. */
export const serviceRequestCodec: Codec<ServiceRequest> = messageCodec<ServiceRequest>({
  service: text(1),
  tags: texts(2),
  nodeMeta: textMap(3),
  near: text(4),
  passingOnly: flag(5),
  filter: maybe(text(14)),
  isTranslated: maybe(flag(15)),
});

/** Codec of {@link ChecksRequest}. */
export const checksRequestCodec: Codec<ChecksRequest> = messageCodec<ChecksRequest>({
  name: text(1),
  nodeMeta: textMap(2),
  near: text(3),
  filter: maybe(text(14)),
  isTranslated: maybe(flag(15)),
});

/** Codec of nodes. */
export const nodesCodec: Codec<readonly CatalogNode[]> = listCodec(nodeCodec);

/** Codec of services with their tags. */
export const servicesCodec: Codec<readonly ServiceTags[]> = listCodec(
  messageCodec({ service: text(1), tags: texts(2) }),
);

/** Codec of service instances without their checks. */
export const serviceInstancesCodec: Codec<readonly ServiceInstance[]> = listCodec(
  messageCodec<ServiceInstance>({ node: nested(1, nodeCodec), service: nested(2, serviceCodec) }),
);

/** Codec of service instances with the checks that decide their health. */
export const serviceHealthCodec: Codec<readonly ServiceHealth[]> = listCodec(
  messageCodec<ServiceHealth>({
    node: nested(1, nodeCodec),
    service: nested(2, serviceCodec),
    checks: many(3, checkCodec),
  }),
);

/** Codec of checks. */
export const checksCodec: Codec<readonly HealthCheck[]> = listCodec(checkCodec);

/**
 * The encoded form of a {@link NodePart}. It can hold both a node and several services, because the
 * first release wrote a node and all its services into one message.
 */
interface PartMessage {
  readonly node?: CatalogNode;
  readonly services: readonly NodeService[];
}

/**
 * Codec of a node and its services, each in a message of its own. The list is empty if the node
 * does not exist.
 */
export const nodePartsCodec: Codec<readonly NodePart[]> = mappedCodec(
  listCodec(
    messageCodec<PartMessage>({
      node: maybe(nested(1, nodeCodec)),
      services: many(2, serviceCodec),
    }),
  ),
  {
    toInner: (parts: readonly NodePart[]) =>
      parts.map((part) =>
        part.type === 'node' ? { node: part.node, services: [] } : { services: [part.service] },
      ),
    toOuter: (messages) =>
      messages.flatMap(({ node, services }): NodePart[] => [
        ...(node === undefined ? [] : [{ type: 'node' as const, node }]),
        ...services.map((service) => ({ type: 'service' as const, service })),
      ]),
  },
);

/** Codec of nodes with everything registered on them. */
export const nodeDumpsCodec: Codec<readonly NodeDump[]> = listCodec(
  messageCodec<NodeDump>({
    node: nested(1, nodeCodec),
    services: many(2, serviceCodec),
    checks: many(3, checkCodec),
  }),
);
