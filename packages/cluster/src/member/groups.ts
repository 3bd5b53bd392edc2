import type { CancelSignal } from '@konsul/runtime';
import { type GroupKind, OPENERS, VOTER_COUNT_MAX } from '../core/group-kind.js';
import { COPY_EXPECT } from '../core/member.js';
import { ClusterError, closedError, reasonOf, refuseOption } from '../errors.js';
import type { GivenReplicateOptions, Group, GroupStatus } from '../group.js';
import { Backups } from '../node/backup/backups.js';
import type { SnapshotSource } from '../node/backup/snapshot-source.js';
import type { Codec } from '../node/codec.js';
import { openReplica } from '../node/group/open-replica.js';
import type { Replica, ReplicaParts } from '../node/group/replica.js';
import type { Host } from '../node/host.js';
import type { Links } from '../node/links.js';
import type { Membership } from '../node/membership.js';
import type { Port } from '../node/port.js';
import { openMachine } from '../node/state/machine-storage.js';
import { directoryWarning } from '../option-warnings.js';
import { checkedReplicateOptions, type GroupPlace, type Placed } from '../options.js';
import type { Schema } from '../schema.js';
import { withLogger } from '../store/adapter-parts.js';
import type { Store } from '../store/api/store.js';
import type { CopyOptions, GivenStoreOptions } from '../store/api/store-options.js';
import { checkedStoreOptions } from '../store/check-store-options.js';
import { type OpenStore, openStore } from '../store/open-store.js';
import { registerCopy } from './own-copies.js';

export interface GroupsParts {
  readonly port: Port;
  readonly membership: Membership;
  readonly links: Links;
  readonly codec: Codec;
  readonly host: Host;
  readonly closing: CancelSignal;
  readonly silentPeers: () => readonly string[];
  readonly isPrivate: boolean;
  readonly onFault: (error: unknown) => void;
  /** Throws an error of a call, at the moment when the program may get it. */
  readonly rethrow: (error: unknown) => Promise<never>;
}

/** A copy keeps its log in memory, so it keeps little. */
const COPY_PLACE: GroupPlace = {
  directory: undefined,
  expect: COPY_EXPECT,
  logBytesMax: 8 * 1024 * 1024,
};

/** A call of `replicate` or `openStore` that has not failed. */
interface Opening {
  readonly place: GroupPlace;
  /** Never rejects. */
  readonly settled: Promise<unknown>;
}

/** The Raft groups of a member: that of `replicate`, and the store. */
export class Groups {
  readonly #parts: GroupsParts;
  readonly #backups: Backups;
  readonly #openings = new Map<GroupKind, Opening>();
  /** Says why a group that was asked for is not open. */
  readonly #notOpen = new Map<GroupKind, string>();
  #state: Replica | undefined;
  #store: OpenStore | undefined;

  constructor(parts: GroupsParts) {
    const { port, links, host, closing } = parts;
    this.#parts = parts;
    this.#backups = new Backups({
      clusterName: port.pool.identity.datacenter,
      links,
      host,
      closing,
      sources: (asked) => this.#sources(asked),
      problem: () => this.problem,
    });
  }

  /** The reason why a group keeps this member from being ready. */
  get obstacle(): string | undefined {
    const ofStore = this.#notOpen.get('store') ?? this.#store?.readiness.obstacle;
    return this.#notOpen.get('state') ?? this.#state?.obstacle ?? aboutStore(ofStore);
  }

  /** The reasons why groups take no commands. */
  get problem(): string | undefined {
    const problems = [this.#state?.problem, aboutStore(this.#store?.replica.problem)];
    return problems.filter((problem) => problem !== undefined).join('; and ') || undefined;
  }

  get canStop(): boolean {
    return (
      (this.#state?.canStop ?? !this.#openings.has('state')) &&
      (this.#store?.readiness.canStop ?? !this.#openings.has('store'))
    );
  }

  /** Only a store is ever quiet. */
  async wake(): Promise<void> {
    await this.#store?.replica.server.wake();
  }

  status(kind: GroupKind): GroupStatus | undefined {
    return (kind === 'state' ? this.#state : this.#store?.replica)?.group.status();
  }

  async replicate(
    unchecked: GivenReplicateOptions<Schema, unknown, unknown>,
  ): Promise<Group<unknown, unknown>> {
    const options = checkedReplicateOptions(unchecked);
    const { codec, host, rethrow } = this.#parts;
    const { machine, directory } = options as Placed<typeof options>;
    const { group } = await this.#open('state', options, async (parts) => {
      this.#state = await openReplica(
        {
          ...options,
          directory,
          openStorage: (hash) => openMachine(machine, hash, { directory, codec, host }),
        },
        { ...parts, codec },
      );
      return this.#state;
    });
    return {
      ...group,
      submit: (command, given) => group.submit(command, given).catch(rethrow),
      read: (query, given) => group.read(query, given).catch(rethrow),
      backup: (file, given) => this.#backups.save('state', file, given).catch(rethrow),
    };
  }

  async openStore(given: GivenStoreOptions | CopyOptions): Promise<Store> {
    const options = checkedStoreOptions(given);
    const place = options.role === 'copy' ? COPY_PLACE : options;
    const { port, host, closing, rethrow } = this.#parts;
    const { api, firstLoad } = await this.#open('store', place, async (parts) => {
      this.#store = await openStore(
        { ...options, ...place, role: undefined },
        { ...parts, rethrow },
      );
      return this.#store;
    });
    if (options.role === 'copy') registerCopy(port.pool.identity.datacenter, host, closing);
    const backup: Store['backup'] = (file, limits) =>
      this.#backups.save('store', file, limits).catch(rethrow);
    await firstLoad.wait();
    return withLogger({ ...api, backup }, host.logger);
  }

  /** Ends the taking of jobs and ticks, tells the other servers, and hands the leaderships over. */
  async beginClosing(): Promise<void> {
    for (const { settled } of [...this.#openings.values()]) await settled;
    this.#store?.beginClosing();
    await this.#onAll((replica) => replica.beginClosing());
  }

  /** Work of the store may use both groups, so it ends first. */
  async close(): Promise<void> {
    await this.#store?.drain();
    await this.#onAll((replica) => replica.close());
  }

  async #onAll(step: (replica: Replica) => Promise<void>): Promise<void> {
    const replicas = [this.#state ?? [], this.#store?.replica ?? []].flat();
    for (const result of await Promise.allSettled(replicas.map(step)))
      if (result.status === 'rejected') throw result.reason;
  }

  async #open<Opened>(
    kind: GroupKind,
    place: GroupPlace,
    open: (parts: Omit<ReplicaParts, 'codec'>) => Promise<Opened>,
  ): Promise<Opened> {
    const { membership, links, host, closing } = this.#parts;
    if (closing.aborted) throw closedError();
    this.#checkRoom(kind, place);
    const warning = place.directory && directoryWarning(place.directory);
    if (warning) host.logger.warn(warning);
    this.#notOpen.set(kind, 'the directory is being opened');
    const opening = open({
      ...this.#parts,
      kind,
      membership: membership.ofGroup(kind),
      links: links.ofGroup(kind),
      isRestoring: (other) => Boolean(this.#openings.get(other)?.place.restoreFrom?.trim()),
    });
    this.#openings.set(kind, { place, settled: opening.catch(() => undefined) });
    try {
      const opened = await opening;
      this.#notOpen.delete(kind);
      return opened;
    } catch (error) {
      this.#openings.delete(kind);
      this.#notOpen.set(kind, `${OPENERS[kind]} has failed: ${reasonOf(error)}`);
      throw error;
    }
  }

  #checkRoom(kind: GroupKind, place: GroupPlace): void {
    if (this.#openings.has(kind)) {
      const subject = kind === 'state' ? 'replicated state' : 'store';
      refuseOption(`a cluster has one ${subject}, and ${OPENERS[kind]} has been called already`);
    }
    const [other] = this.#openings.values();
    const count = Number(place.expect) + Number(other?.place.expect ?? 0);
    if (count > VOTER_COUNT_MAX)
      refuseOption(
        `expect of replicate and of openStore may add up to ${VOTER_COUNT_MAX}; they have ${count}`,
      );
  }

  /** A store that is not founded has no data, and must not fail the backup of the other group. */
  #sources(asked: GroupKind | undefined): readonly SnapshotSource[] {
    for (const [kind, reason] of this.#notOpen)
      throw new ClusterError(
        'BACKUP_FAILED',
        `it would lack the data of ${OPENERS[kind]}: ${reason}`,
      );
    if (this.#openings.get('store')?.place === COPY_PLACE) {
      const ways = 'Call it at a member with a directory, or use konsul-cluster backup';
      throw new ClusterError('BACKUP_FAILED', `a copy keeps no snapshot of the store. ${ways}`);
    }
    const state = this.#state?.snapshots ?? [];
    const isWanted = asked === 'store' || this.#store?.readiness.isFounded === true;
    const store = (isWanted ? this.#store?.replica.snapshots : undefined) ?? [];
    return (asked === 'store' ? [store, state] : [state, store]).flat();
  }
}

function aboutStore(text: string | undefined): string | undefined {
  return text && `in the store, ${text}`;
}
