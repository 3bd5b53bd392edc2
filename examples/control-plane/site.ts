// One server of a site. It knows nothing of flags or deployments: copy it for your own control plane.
import type { Cluster, MemoryMachine } from '@konsul/cluster';
import { type FederatedServerOptions, startFederatedServer } from '@konsul/federation-router';
import {
  createGroupReplicator,
  ReplicatedStore,
  type StoreEntry,
  type StoreMachine,
} from '@konsul/replicator';
import type { MethodHandler } from '@konsul/rpc';
import { createSystemRng, silentLogger, silentMetrics, systemClock } from '@konsul/runtime';

export interface SiteOptions<Command, Answer>
  extends Omit<FederatedServerOptions, 'methods' | 'serving'> {
  /** The site that bootstraps the federation, and relays calls between sites that share no link. */
  readonly hub: string;
  /** The servers of this site. It needs a secret of its own, so that no other site can enter it. */
  readonly cluster: Cluster;
  readonly directory: string;
  /** A file of `group.backup`, for a site whose directories are all empty. Give it to every server. */
  readonly restoreFrom?: string;
  /** The number of this site's servers. */
  readonly expect: number;
  readonly mayJoin: (datacenter: string) => boolean;
  /** Whether a site may set or delete a key. The primary decides, so give every site the same rule. */
  readonly mayWrite: (datacenter: string, key: string) => boolean;
  /** The state that stays in this site. `submit` changes it, and `group.read` reads it. */
  readonly machine?: MemoryMachine<Command, Answer, unknown>;
  /** Your own methods. Calls prefer the site's leader. */
  readonly methods?: readonly (readonly [string, MethodHandler])[];
}

const parse = (json?: string): unknown => (json === undefined ? undefined : JSON.parse(json));

/**
 * One Raft log holds the commands of both machines. Servers compare their snapshots, so these leave
 * out the own machine until its first command. A site can thus add it one server at a time.
 */
function combine<Command, Answer>(
  global: StoreMachine,
  own: MemoryMachine<Command, Answer, unknown> | undefined,
): MemoryMachine<StoreEntry | { own: Command }, unknown, unknown> {
  if (own === undefined) return global;
  const initial = structuredClone(own.snapshot());
  let isUsed = false;
  return {
    apply(entry, context) {
      if (!('own' in entry)) return global.apply(entry, context);
      isUsed = true;
      return own.apply(entry.own, context);
    },
    snapshot: () => (isUsed ? [global.snapshot(), own.snapshot()] : global.snapshot()),
    restore(saved) {
      isUsed = Array.isArray(saved);
      const parts = Array.isArray(saved) ? saved : [saved, structuredClone(initial)];
      global.restore(parts[0]);
      own.restore(parts[1]);
    },
  };
}

export async function startSite<Command, Answer>(options: SiteOptions<Command, Answer>) {
  const { hub, cluster, directory, restoreFrom, expect, mayJoin, mayWrite, machine, ...rest } =
    options;
  const { datacenter, clock = systemClock, rng = createSystemRng() } = options;
  const { logger = silentLogger, metrics = silentMetrics } = options;

  // Raft keeps the global data and the site's own state on the disks of this site's servers.
  const store: ReplicatedStore = new ReplicatedStore(
    datacenter,
    (entry) => group.submit(entry) as Promise<number>,
  );
  const both = combine(store.machine, machine);
  const group = await cluster.replicate({ directory, restoreFrom, expect, machine: both });

  const replicator = createGroupReplicator({
    datacenter,
    store,
    group,
    initialPrimary: hub,
    mayJoin,
    mayWrite,
    clock,
    rng,
    logger,
    metrics,
  });
  const server = await startFederatedServer({
    ...(datacenter === hub ? { mayRelay: () => true } : { hubs: [hub] }),
    ...rest,
    serving: replicator.serving,
    methods: [...(options.methods ?? []), ...replicator.methods],
  });
  replicator.start(server);

  const closing = new AbortController();
  return {
    server,
    group,
    store,
    /** For an operator's orders and `status()`; undefined on a follower. */
    replicator: replicator.current,
    /** For a readiness probe: why `get` would throw, or undefined. */
    problem: () => store.view.problem,
    /** Resolves once this server has a complete copy. Rejects if it closes first. */
    whenReady: () => store.view.whenReady({ signal: closing.signal }),
    /** Reports all keys when the server becomes ready, and then the changed ones. */
    watch: (listener: (keys: readonly string[]) => void) => store.view.watch(listener),
    /** Reads this server's copy, also while the site is cut off. Throws until the server is ready. */
    get(key: string): unknown {
      const value = store.view.get(key);
      return value && parse(Buffer.from(value).toString());
    },
    /** Resolves once the value is on the primary's disks, and `get` shows it. Undefined deletes the key. */
    async set(key: string, value: unknown): Promise<void> {
      if (value === undefined) return void (await replicator.write([{ type: 'delete', key }]));
      const json = Buffer.from(JSON.stringify(value));
      await replicator.write([{ type: 'set', key, kind: 0, value: json }]);
    },
    /** Sets the result of `change`, which is called again if another write comes first. */
    update: (key: string, change: (present: unknown) => unknown): Promise<unknown> =>
      replicator.update(key, (json) => JSON.stringify(change(parse(json)))).then(parse),
    /** Runs a command of `machine`, also while the site is cut off. A repeated `id` gets the first answer. */
    async submit(command: Command, id?: string): Promise<Answer> {
      if (machine === undefined) throw new Error('submit needs the option machine');
      return (await group.submit({ own: command }, { id })) as Answer;
    },
    async close(): Promise<void> {
      closing.abort();
      replicator.stop();
      await server.close();
      await cluster.close();
    },
  };
}

export type Site = Awaited<ReturnType<typeof startSite>>;
