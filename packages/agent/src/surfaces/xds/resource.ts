/** The types of resources. Each may refer to those before it. */
export const RESOURCE_TYPES = ['Secret', 'Cluster', 'Endpoints', 'Listener', 'Routes'] as const;

export type ResourceType = (typeof RESOURCE_TYPES)[number];

/** One piece of a peer's configuration. */
export interface Resource {
  readonly type: ResourceType;
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Equal exactly if the bytes are. */
  readonly digest: string;
  /** Whether it leads to clusters, and so must wait until the proxy can use them. */
  readonly needsClusters?: boolean;
  /** Whether it stands for a list that cannot be read. A peer that has the list from before keeps it. */
  readonly isPlaceholder?: boolean;
  /** Sent instead if the peer refuses this resource, since the peer would keep the old one. */
  readonly fallback?: Resource;
  readonly isFallback?: boolean;
}

/** The configuration that a peer should have. */
export interface Offer {
  readonly resources: readonly Resource[];
  /** False while resources are missing. The peer then keeps its listeners and clusters. */
  readonly isComplete: boolean;
}
