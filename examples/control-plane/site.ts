// One server of a site. It knows nothing of flags: copy it for your own control plane.
import { randomUUID } from 'node:crypto';
import type { Cluster } from '@konsul/cluster';
import { type FederatedServerOptions, startFederatedServer } from '@konsul/federation-router';
import {
  createReplicator,
  holdsVersion,
  ReplicatedStore,
  type Replicator,
  seenBy,
} from '@konsul/replicator';
import { defineMethod, type MethodHandler, methodError } from '@konsul/rpc';
import { createSystemRng, silentLogger, silentMetrics, sleep, systemClock } from '@konsul/runtime';
import { z } from 'zod';

export interface SiteOptions extends Omit<FederatedServerOptions, 'methods' | 'serving'> {
  /** The site that founds the federation, and relays calls between the others. */
  readonly hub: string;
  /** The servers of this site. It needs a secret of its own, so that no other site can enter it. */
  readonly cluster: Cluster;
  readonly directory: string;
  /**
   * A file of `group.backup`, for a site whose directories are all empty. Give it to every server
   * of the site until that is ready, and then remove it.
   */
  readonly restoreFrom?: string;
  /** The number of this site's servers. */
  readonly expect: number;
  readonly mayJoin: (datacenter: string) => boolean;
  /** Whether a site may set or delete a key. The primary decides, so give every site the same rule. */
  readonly mayWrite: (datacenter: string, key: string) => boolean;
  /** Your own methods. Calls prefer the site's leader. */
  readonly methods?: readonly (readonly [string, MethodHandler])[];
}

const raw = { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes };
const REPLICATE = defineMethod({
  name: 'replicate',
  request: raw,
  response: raw,
  isRepeatable: true,
});
const WRITE = defineMethod({
  name: 'write',
  request: z.object({ id: z.string(), key: z.string(), json: z.string().optional() }),
  // The id makes the write happen once.
  isRepeatable: true,
});
const VERSIONS = defineMethod({
  name: 'versions',
  response: z.array(z.object({ run: z.string(), index: z.number() })).readonly(),
  isRepeatable: true,
});

export async function startSite(options: SiteOptions) {
  const { hub, cluster, directory, restoreFrom, expect, mayJoin, mayWrite, ...rest } = options;
  const { datacenter, clock = systemClock, rng = createSystemRng() } = options;
  const { logger = silentLogger, metrics = silentMetrics } = options;

  // Raft keeps the store on the disks of this site's servers.
  const store: ReplicatedStore = new ReplicatedStore(datacenter, (entry) => group.submit(entry));
  const group = await cluster.replicate({ directory, restoreFrom, expect, machine: store.machine });
  const members = () => store.state.record?.members ?? [];

  // Only the leader has a replicator, and `serving` leads the calls to it.
  let replicator: Replicator | undefined;
  function leader(): Replicator {
    if (replicator) return replicator;
    throw methodError('NO_LEADER', `${datacenter} has no leader`, { isNotRun: true });
  }
  const server = await startFederatedServer({
    ...(datacenter === hub ? { mayRelay: () => true } : { hubs: [hub] }),
    ...rest,
    refusesUnlinked: true,
    serving: () => (replicator ? 'serving' : 'not-serving'),
    methods: [
      ...(options.methods ?? []),
      REPLICATE.handle(async (bytes, { origin = '' }) => {
        // A deposed leader may not know it yet, and would give an empty site an outdated copy.
        await group.read(() => undefined);
        return await leader().handle(origin, bytes);
      }),
      VERSIONS.handle(() => group.read(() => seenBy(store.state))),
      WRITE.handle(async ({ id, key, json }, { origin = '' }) => {
        const primary = leader();
        if (members().length === 0) {
          throw methodError('NOT_READY', primary.status().lastError ?? 'no federation yet');
        }
        if (!members().includes(origin)) throw methodError('DENIED', `${origin} is not a member`);
        if (!mayWrite(origin, key)) throw methodError('DENIED', `${origin} may not write ${key}`);
        if (json === undefined) await primary.write([{ type: 'delete', key }], { id });
        else await primary.write([{ type: 'set', key, kind: 0, value: Buffer.from(json) }], { id });
      }),
    ],
  });

  const stopLeading = group.whileLeader(async (signal) => {
    // The store must hold every commit of the former leader.
    await group.read(() => undefined, { signal });
    if (signal.aborted) return;
    replicator = createReplicator({
      datacenter,
      store,
      peers: {
        datacenters: () => [...new Set([...server.areas.keys(), ...members()])],
        call: (to, bytes, call) =>
          server.call(to, REPLICATE, bytes, { isUnordered: true, ...call }),
      },
      initialPrimary: hub,
      mayJoin,
      clock,
      rng,
      logger,
      metrics,
    });
    signal.addEventListener('abort', () => {
      replicator?.stop();
      replicator = undefined;
    });
  });

  const closing = new AbortController();
  const { signal } = closing;

  /** A backup looks complete. A secondary must catch up with the primary, and the primary with all. */
  async function catchUp(): Promise<void> {
    const primary = store.state.record?.primary ?? hub;
    const sources = primary === datacenter ? members() : [primary];
    const answers = await Promise.all(sources.map((site) => server.call(site, VERSIONS, null)));
    if (primary !== datacenter && answers.flat().length === 0)
      throw new Error(`${primary} is empty`);
    const isHeld = () => answers.flat().every((version) => holdsVersion(store.state, version));
    for (let turn = 0; turn < 300 && !isHeld(); turn += 1) await sleep(clock, 200, signal);
    if (!isHeld()) throw new Error('the restored data is still behind');
    if (primary !== (store.state.record?.primary ?? hub)) await catchUp();
  }

  async function openView(): Promise<void> {
    while (!signal.aborted) {
      try {
        await group.read(() => undefined, { signal });
        if (restoreFrom) await catchUp();
        return store.markReplayed();
      } catch (error) {
        if (!signal.aborted) logger.warn('this server is not ready; trying again', { error });
        await sleep(clock, 1_000, signal);
      }
    }
  }
  void openView();

  return {
    server,
    group,
    store,
    /** For an operator's orders and `status()`; undefined on a follower. */
    replicator: () => replicator,
    /** For a readiness probe: why `get` would throw, or undefined. */
    problem: () => store.view.problem,
    /** Resolves once this server has a complete copy. Rejects if it closes first. */
    whenReady: () => store.view.whenReady({ signal }),
    /** Reports all keys when the server becomes ready, and then the changed ones. */
    watch: (listener: (keys: readonly string[]) => void) => store.view.watch(listener),
    /** Reads this server's copy, also while the site is cut off. Throws until the server is ready. */
    get(key: string): unknown {
      const value = store.view.get(key);
      return value && JSON.parse(Buffer.from(value).toString());
    },
    /** Resolves once the value is on the primary's disks. Undefined deletes the key. */
    async set(key: string, value: unknown): Promise<void> {
      const write = { id: randomUUID(), key, json: JSON.stringify(value) };
      await server.call(store.state.record?.primary ?? hub, WRITE, write, { timeoutMs: 10_000 });
    },
    async close(): Promise<void> {
      closing.abort();
      stopLeading();
      await server.close();
      await cluster.close();
    },
  };
}

export type Site = Awaited<ReturnType<typeof startSite>>;
