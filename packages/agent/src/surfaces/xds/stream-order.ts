// Decides what one ADS stream sends next, in the protocol "state of the world". It does no I/O.
import { type Offer, RESOURCE_TYPES, type Resource, type ResourceType } from './resource.js';

/** A request of the peer. It may also be the ACK or NACK of a response. */
export interface Subscription {
  readonly type: ResourceType;
  readonly names: readonly string[];
  /** Whether the peer has ACKed resources of this type, possibly in an earlier stream. */
  readonly hasVersion: boolean;
  /** That of the last response which the peer has seen. */
  readonly nonce: string;
  /** The peer's reason if this is a NACK of that response. */
  readonly errorDetail: string | undefined;
}

/** A response to send. */
export interface DiscoveryResponse {
  readonly type: ResourceType;
  readonly nonce: string;
  readonly resources: readonly Resource[];
}

/** A part of the configuration that the peer has rejected with a NACK. */
export interface Nack {
  readonly type: ResourceType;
  /** Empty if the response had a list of resources. */
  readonly name: string;
  readonly reason: string;
}

/** The state of one type of resources. */
interface Channel {
  asked: ReadonlySet<string>;
  /** The names of the resources that the peer has from an earlier stream. */
  readonly inherited: Set<string>;
  sent: Map<string, Resource>;
  /** The names that must be sent again although they are unchanged. */
  readonly due: Set<string>;
  /** The response that waits for its ACK or NACK. There is at most one. */
  pending: DiscoveryResponse | undefined;
  isNew: boolean;
  readonly nacked: Map<string, { readonly digest: string; readonly reason: string }>;
}

/** A response of these types has all resources, and the peer deletes those that it lacks. */
const LISTED_WHOLE: readonly ResourceType[] = ['Cluster', 'Listener'];
/** These go one by one: Envoy drops the rest of a response after a bad resource, even a denial. */
const SENT_SINGLY: readonly ResourceType[] = ['Secret', 'Routes'];
/** A changed cluster or listener may stay unused until these come again, even unchanged. */
const AWAITED_AFTER: Partial<Record<ResourceType, readonly ResourceType[]>> = {
  Cluster: ['Secret', 'Endpoints'],
  Listener: ['Secret', 'Routes'],
};

/**
 * Changes a proxy's configuration in an order that loses no call: new clusters, then the resources
 * that lead to them, and last the removal of old clusters. Each step waits until the proxy has
 * ACKed the one before. Certificates and access rules wait for no other type.
 */
export class StreamOrder {
  readonly #isProxy: boolean;
  readonly #channels = new Map<ResourceType, Channel>();
  #offered = byType([]);
  /** Clusters and their endpoints that are not offered, but that the peer may still use. */
  readonly #retired = byType([]);
  #isComplete = false;
  #responseCount = 0;

  /** @param isProxy - false for a gRPC client, which asks for everything by name, in its own order. */
  constructor(isProxy: boolean) {
    this.#isProxy = isProxy;
  }

  /** Replaces the configuration. An offer that is not complete only changes its own resources. */
  offer({ resources, isComplete }: Offer): void {
    const before = this.#offered;
    const kept = isComplete ? [] : RESOURCE_TYPES.flatMap((type) => [...before[type].values()]);
    this.#offered = byType([...kept, ...resources]);
    this.#isComplete = isComplete;
    for (const type of ['Cluster', 'Endpoints'] as const) {
      const sent = this.#channels.get('Cluster')?.sent;
      for (const [name, resource] of before[type]) {
        if (sent?.has(name)) this.#retired[type].set(name, resource);
      }
      for (const name of this.#offered[type].keys()) this.#retired[type].delete(name);
    }
  }

  receive({ type, names, hasVersion, nonce, errorDetail }: Subscription): void {
    const channel = this.#channels.get(type) ?? newChannel(hasVersion ? names : []);
    this.#channels.set(type, channel);
    if (channel.pending?.nonce === nonce) noteAckOrNack(channel, channel.pending, errorDetail);
    if (this.#isWildcard(type)) return;
    const asked = new Set(names);
    for (const name of channel.asked) {
      if (asked.has(name)) continue;
      for (const known of [channel.sent, channel.inherited, channel.due, channel.nacked])
        known.delete(name);
    }
    channel.asked = asked;
  }

  /** Sends NACKed listeners again. A port that was in use may be free by now. */
  retry(): void {
    const channel = this.#channels.get('Listener');
    if (channel?.nacked.has('')) channel.isNew = true;
  }

  /** The responses that are due. They count as sent. */
  take(): readonly DiscoveryResponse[] {
    this.#dropRetired();
    return RESOURCE_TYPES.flatMap((type) => {
      const channel = this.#channels.get(type);
      if (channel === undefined || channel.pending !== undefined) return [];
      const resources = this.#dueOf(type, channel);
      if (resources === undefined) return [];
      this.#responseCount += 1;
      channel.pending = { type, nonce: String(this.#responseCount), resources };
      channel.isNew = false;
      if (LISTED_WHOLE.includes(type)) channel.sent = new Map();
      for (const resource of resources) {
        channel.sent.set(resource.name, resource);
        channel.due.delete(resource.name);
      }
      for (const awaited of this.#isProxy ? (AWAITED_AFTER[type] ?? []) : []) {
        const other = this.#channels.get(awaited);
        for (const name of other?.sent.keys() ?? []) other?.due.add(name);
      }
      return channel.pending;
    });
  }

  get nacks(): readonly Nack[] {
    return [...this.#channels].flatMap(([type, { nacked }]) =>
      [...nacked].map(([name, { reason }]) => ({ type, name, reason })),
    );
  }

  #isWildcard(type: ResourceType): boolean {
    return this.#isProxy && LISTED_WHOLE.includes(type);
  }

  /** The resources of the next response, or undefined if none is due. */
  #dueOf(type: ResourceType, channel: Channel): readonly Resource[] | undefined {
    if (LISTED_WHOLE.includes(type)) {
      if (!this.#isComplete || (type === 'Listener' && !this.#hasClusters())) return undefined;
      const list = type === 'Cluster' ? this.#nextClusters(channel) : this.#wantedOf(type, channel);
      const isSame = list.length === channel.sent.size && list.every((one) => isSent(channel, one));
      const isEmptyStart = channel.isNew && this.#isProxy;
      return isSame && !isEmptyStart ? undefined : list;
    }
    const mayLeadToClusters = type === 'Routes' && this.#hasClusters();
    const due = this.#wantedOf(type, channel)
      .filter((one) => !isSent(channel, one) || channel.due.has(one.name))
      .filter(({ needsClusters }) => !needsClusters || mayLeadToClusters);
    if (due.length === 0) return undefined;
    if (!SENT_SINGLY.includes(type)) return due;
    const urgent = due.find((one) => !one.needsClusters && !isSent(channel, one));
    return urgent === undefined ? due.slice(0, 1) : [urgent];
  }

  /** The resources that the peer has asked for, each in the form that it should get. */
  #wantedOf(type: ResourceType, { asked, sent, inherited, nacked }: Channel): readonly Resource[] {
    const all = [...this.#offered[type].values(), ...this.#retired[type].values()];
    if (this.#isWildcard(type)) return all;
    return all.flatMap((resource) => {
      const { name, digest, isPlaceholder, fallback } = resource;
      if (!asked.has(name)) return [];
      if (isPlaceholder) return sent.get(name) ?? (inherited.has(name) ? [] : resource);
      return nacked.get(name)?.digest === digest ? (fallback ?? []) : resource;
    });
  }

  /** Holds back the clusters that lead to other clusters, while some of those are new. */
  #nextClusters(channel: Channel): readonly Resource[] {
    const all = this.#wantedOf('Cluster', channel);
    const isAnyNew = all.some(
      ({ name, needsClusters }) => !needsClusters && !channel.sent.has(name),
    );
    // The first response would delete those that the proxy has from an earlier stream.
    if (!this.#isProxy || channel.isNew || !isAnyNew) return all;
    return all.flatMap((one) => (one.needsClusters ? (channel.sent.get(one.name) ?? []) : one));
  }

  /** Whether the proxy has all offered clusters. Envoy ACKs once they have their endpoints. */
  #hasClusters(): boolean {
    return !this.#isProxy || (this.#isComplete && this.#isSettled('Cluster'));
  }

  #isSettled(type: ResourceType): boolean {
    const channel = this.#channels.get(type);
    if (channel === undefined) return type === 'Routes';
    return (
      channel.pending === undefined &&
      this.#wantedOf(type, channel).every((one) => isSent(channel, one))
    );
  }

  #dropRetired(): void {
    if (this.#retired.Cluster.size === 0) return;
    const users = ['Cluster', 'Listener', 'Routes'] as const;
    // After a NACK, the old routes stay in force.
    const isDone = (type: ResourceType): boolean =>
      this.#isSettled(type) && !this.#channels.get(type)?.nacked.size;
    if (this.#isProxy && !(this.#isComplete && users.every(isDone))) return;
    for (const name of this.#retired.Cluster.keys()) {
      if (this.#channels.get('Cluster')?.asked.has(name)) continue;
      this.#retired.Cluster.delete(name);
      this.#retired.Endpoints.delete(name);
    }
  }
}

function byType(resources: readonly Resource[]): Record<ResourceType, Map<string, Resource>> {
  const entries = RESOURCE_TYPES.map((type) => [type, new Map()]);
  const maps: Record<ResourceType, Map<string, Resource>> = Object.fromEntries(entries);
  for (const resource of resources) maps[resource.type].set(resource.name, resource);
  return maps;
}

function newChannel(inherited: readonly string[]): Channel {
  return {
    asked: new Set(),
    inherited: new Set(inherited),
    sent: new Map(),
    due: new Set(),
    pending: undefined,
    isNew: true,
    nacked: new Map(),
  };
}

function isSent({ sent }: Channel, { name, digest }: Resource): boolean {
  return sent.get(name)?.digest === digest;
}

function noteAckOrNack(
  channel: Channel,
  { type, resources }: DiscoveryResponse,
  reason: string | undefined,
): void {
  channel.pending = undefined;
  const single = SENT_SINGLY.includes(type) ? resources[0] : undefined;
  const { name = '', digest = '', isFallback = false } = single ?? {};
  // The NACK of a resource lasts while its fallback is in force.
  if (isFallback) return;
  if (reason === undefined) channel.nacked.delete(name);
  else channel.nacked.set(name, { digest, reason });
}
