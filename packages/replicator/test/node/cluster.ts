import {
  createReplicator,
  type Item,
  MemoryPeers,
  MemoryStore,
  type Replicator,
  type ReplicatorConfig,
  type ReplicatorOptions,
} from '../../src/index.js';

export interface Site {
  readonly name: string;
  readonly store: MemoryStore;
  readonly replicator: Replicator;
}

export interface Cluster {
  readonly peers: MemoryPeers;
  readonly sites: readonly Site[];
  stop(): void;
}

/** Starts real replicators that are connected in memory, with short waits. */
export function startCluster(
  names: readonly string[],
  parts: Partial<ReplicatorOptions> = {},
): Cluster {
  const peers = new MemoryPeers();
  const config: Partial<ReplicatorConfig> = {
    beatIntervalMs: 100,
    pullIntervalMs: 0,
    retryMsMin: 10,
    ...parts.config,
  };
  const sites = names.map((datacenter) => {
    const store = new MemoryStore(datacenter);
    const options = {
      mayJoin: () => true,
      ...parts,
      datacenter,
      store,
      peers: peers.of(datacenter),
      config,
    };
    const replicator = createReplicator(options);
    peers.attach(datacenter, replicator);
    return { name: datacenter, store, replicator };
  });
  return {
    peers,
    sites,
    stop: () => {
      for (const { replicator } of sites) replicator.stop();
    },
  };
}

/** Waits until a store meets a condition; the test's own timeout limits the wait. */
export function watchUntil(store: MemoryStore, isSo: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    if (isSo()) {
      resolve();
      return;
    }
    const cancel = store.watch(() => {
      if (!isSo()) return;
      cancel();
      resolve();
    });
  });
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

export const textOf = (item: Item | undefined): string | undefined =>
  item?.value === undefined ? undefined : new TextDecoder().decode(item.value);
