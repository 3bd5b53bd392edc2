import { silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { expect } from 'vitest';
import type {
  GroupReplicator,
  GroupReplicatorOptions,
  ReplicatorGroup,
  ReplicatorServer,
} from '../../src/index.js';
import { createGroupReplicator, ReplicatedStore } from '../../src/index.js';

/** A group of one server, whose leadership and reads the test controls. */
interface LoneGroup extends ReplicatorGroup {
  hasQuorum: boolean;
  hasReturned: boolean;
  isFromBackup: boolean;
  elect(): void;
  depose(): void;
}

interface Site {
  readonly store: ReplicatedStore;
  readonly group: LoneGroup;
  readonly replicator: GroupReplicator;
  read(): string;
}

interface Federation {
  readonly world: World;
  /** A test may replace `write`, which gets each call of a write. */
  readonly network: { write(send: () => Promise<unknown>): Promise<unknown> };
  readonly cut: Set<string>;
  readonly lostMethods: Set<string>;
  start(
    datacenter: string,
    backup?: unknown,
    options?: { isRestored?: boolean; isFromBackup?: boolean; hasQuorum?: boolean },
  ): Site;
  until(isMet: () => boolean): Promise<void>;
  serverOf(origin: string): ReplicatorServer;
}

function loneGroup(): LoneGroup {
  let task: ((signal: AbortSignal) => unknown) | undefined;
  let term = new AbortController();
  const group = {
    hasQuorum: true,
    hasReturned: false,
    isFromBackup: false,
    isRestorePending: () => group.isFromBackup,
    async finishRestore() {
      group.isFromBackup = false;
    },
    async read<Result>(query: () => Result): Promise<Awaited<Result>> {
      if (!group.hasQuorum) throw new Error('no quorum');
      return await query();
    },
    whileLeader(given: (signal: AbortSignal) => unknown) {
      task = given;
      group.elect();
      return group.depose;
    },
    elect() {
      term = new AbortController();
      group.hasReturned = false;
      void Promise.resolve(task?.(term.signal)).then(
        () => Object.assign(group, { hasReturned: true }),
        () => {},
      );
    },
    depose: () => term.abort(),
  };
  return group;
}

export function federation(common: Partial<GroupReplicatorOptions> = {}): Federation {
  const world = new World({ seed: 1 });
  const replicators = new Map<string, GroupReplicator>();
  const cut = new Set<string>();
  const lostMethods = new Set<string>();
  const network = { write: (send: () => Promise<unknown>) => send() };
  const serverOf = (origin: string): ReplicatorServer => ({
    areas: new Map(['eu', 'us'].map((name) => [name, undefined])),
    async call(to, method, request) {
      const handler = new Map(replicators.get(to)?.methods).get(method.name);
      if (handler === undefined || (to !== origin && cut.size > 0)) throw new Error('unreachable');
      if (lostMethods.has(method.name)) throw new Error('lost');
      const send = async () => await handler({ origin } as never, method.encodeRequest(request));
      const answer = await (method.name === 'replicate-write' ? network.write(send) : send());
      return await method.decodeAnswer(answer as Uint8Array);
    },
  });
  function start(
    datacenter: string,
    backup?: unknown,
    { isRestored = backup !== undefined, isFromBackup = false, hasQuorum = true } = {},
  ) {
    let index = 1_000;
    const store: ReplicatedStore = new ReplicatedStore(datacenter, async (entry) => {
      index += 1;
      return store.machine.apply(entry, { index });
    });
    if (backup !== undefined) store.machine.restore(backup);
    const group = Object.assign(loneGroup(), { hasQuorum, isFromBackup });
    const replicator = createGroupReplicator({
      datacenter,
      store,
      group,
      initialPrimary: 'eu',
      mayJoin: () => true,
      isRestored,
      clock: world.clock,
      logger: silentLogger,
      ...common,
    });
    replicators.get(datacenter)?.stop();
    replicators.set(datacenter, replicator);
    replicator.start(serverOf(datacenter));
    const read = () => (store.view.problem ? 'not ready' : String(store.view.get('k') ?? ''));
    return { store, group, replicator, read };
  }
  const until = async (isMet: () => boolean) =>
    expect(await world.runUntilAsync(isMet, 120_000), String(isMet)).toBe(true);
  return { world, network, cut, lostMethods, start, until, serverOf };
}

export async function twoDatacenters(
  common?: Partial<GroupReplicatorOptions>,
): Promise<Federation & { eu: Site; us: Site; set(byte: number): Promise<void> }> {
  const all = federation(common);
  const [eu, us] = [all.start('eu'), all.start('us')];
  await all.until(() => eu.read() === '' && us.read() === '');
  const set = async (byte: number) => {
    await all.world.complete(eu.replicator.onLeader().set('k', Uint8Array.of(byte)));
    await all.until(() => us.read() === String(byte));
  };
  await set(1);
  return { ...all, eu, us, set };
}
