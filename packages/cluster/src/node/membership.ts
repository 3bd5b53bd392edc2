import { createAreaTransport } from '@konsul/area-transport';
import {
  Cancellation,
  type CancelSignal,
  type DatagramTransport,
  type Endpoint,
  formatEndpoint,
} from '@konsul/runtime/internal';
import { createHashRing, createSerf, type HashRing, type Serf, type Tags } from '@konsul/serf';
import { type GroupKind, STORE_VERSION } from '../core/group-kind.js';
import { isAlive, type Member, type Server } from '../core/member.js';
import { decodeStoreTag, decodeStoreVersion, encodeStoreTag } from '../wire/store-tag.js';
import { decodeMember, encodeTags, type GroupPart, STORE_ONLY_TAGS } from '../wire/tags.js';
import type { Host } from './host.js';
import { DIAL_TIMEOUT_MS, type Port } from './port.js';

/** A change of one process. A restart at the same address is the end of one and the start of another. */
export interface MemberChange {
  readonly type: 'joined' | 'left' | 'failed';
  readonly member: Member;
}

/** The members, each with its server in one group. */
export interface GroupMembers {
  readonly name: string;
  readonly run: string;
  /** The time of the last change of any member or its server. */
  changedAtMs(): number;
  /** Members of every status, ordered by name. */
  all(): readonly Member[];
  onChange(listener: () => void): void;
  /** Tells the others of this member's server. This member's own list shows it at once. */
  announce(server: Server | undefined): void;
  /** Tells the others of a command at which this member has failed. Gossip keeps it after its end. */
  announceFailure(failedAt: string | undefined): void;
  announceWatchers(hasWatchers: boolean): void;
  /** Tells a founder that it need not wait for this member's server. */
  announceCopy(isCopy: boolean): void;
}

type Traits = Required<Pick<Member, 'isTyped' | 'isStoreOnly'>>;

const NO_PART: GroupPart = { server: undefined, failedAt: undefined, hasWatchers: false };

/** The members, as gossip over the port shows them. Their servers are those of `replicate`. */
export class Membership {
  readonly name: string;
  readonly run: string;
  readonly #port: Port;
  readonly #host: Host;
  readonly #traits: Traits;
  readonly #serf: Serf;
  readonly #ring: HashRing;
  readonly #members = new Map<string, Member>();
  /** By the member's name. */
  readonly #failures = new Map<string, Cancellation>();
  readonly #listeners: ((changes: readonly MemberChange[]) => void)[] = [];
  #onPacket: ((from: Endpoint) => void) | undefined;
  #list: readonly Member[] | undefined;
  #programList: readonly Member[] | undefined;
  #storeList: readonly Member[] | undefined;
  readonly #changedAtMs: Record<GroupKind, number>;
  /** By name: the members, with their servers in the store. */
  readonly #storeMembers = new Map<string, Member>();
  readonly #own: Record<GroupKind, GroupPart> = { state: NO_PART, store: NO_PART };

  constructor(port: Port, host: Host, traits: Traits, onFault: (error: unknown) => void) {
    const { clock, rng, logger, metrics } = host;
    const { pool, listener, endpoint } = port;
    this.#port = port;
    this.#host = host;
    this.#traits = traits;
    this.name = formatEndpoint(endpoint);
    this.run = port.run;
    this.#changedAtMs = { state: clock.nowMs(), store: clock.nowMs() };
    const transport = createAreaTransport({
      pool,
      listener,
      localEndpoint: endpoint,
      dialTimeoutMs: DIAL_TIMEOUT_MS,
      keepAliveIntervalMs: 3_000,
      keepAliveTimeoutMs: 3_000,
      clock,
      logger,
      metrics,
    });
    this.#serf = createSerf({
      name: this.name,
      tags: this.#tags(),
      transport: { ...transport, datagrams: this.#watched(transport.datagrams) },
      advertise: endpoint,
      tuning: {
        isCoordinatesEnabled: false,
        broadcastTimeoutMs: 2_000,
        leavePropagateDelayMs: 100,
        reconnectTimeoutMs: 3_600_000,
        tombstoneTimeoutMs: 300_000,
      },
      swim: {
        // A stream ping costs a TLS handshake, just when a late probe shows that the CPU is short.
        isStreamPingEnabled: false,
        // Only a full exchange mends a list that has missed a join. At 100 members it is three times as rare.
        pushPullIntervalMs: 10_000,
      },
      clock,
      rng,
      logger,
      metrics,
    });
    this.#ring = createHashRing(this.#serf, { logger });
    this.#serf.on('fault', onFault);
    this.#serf.on('members-changed', (events) => {
      this.#follow(events.flatMap(({ members }) => members.map(({ name }) => name)));
    });
  }

  async start(): Promise<void> {
    await this.#serf.start();
    this.#follow([this.name]);
  }

  /** The listener is also called, without changes, when only tags have changed. */
  onChange(listener: (changes: readonly MemberChange[]) => void): void {
    this.#listeners.push(listener);
  }

  /** Sets the listener for gossip packets, which members send only to an announced address. */
  onPacket(listener: (from: Endpoint) => void): void {
    this.#onPacket = listener;
  }

  /** Members of every status, ordered by name. */
  all(): readonly Member[] {
    this.#list ??= [...this.#members.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.#list;
  }

  /** As `all`, without the members that only hold the store. */
  withProgram(): readonly Member[] {
    this.#programList ??= this.all().filter(({ isStoreOnly }) => !isStoreOnly);
    return this.#programList;
  }

  living(): readonly Member[] {
    return this.all().filter(isAlive);
  }

  member(name: string): Member | undefined {
    return this.#members.get(name);
  }

  /** Undefined only after this member has left, if it was the last one. */
  owner(key: string): Member | undefined {
    return this.#members.get(this.#ring.owner(key)?.name ?? '');
  }

  /** Fires when the member fails or restarts, long before TCP would give a connection up. */
  failureOf({ name }: Member): CancelSignal | undefined {
    return this.#failures.get(name);
  }

  /** Exchanges the lists of members with a peer. Rejects if it does not accept. */
  async join(peer: Endpoint): Promise<void> {
    await this.#serf.join([formatEndpoint(peer)]);
  }

  ofGroup(kind: GroupKind): GroupMembers {
    const announce = (changes: Partial<GroupPart>): void => {
      this.#own[kind] = { ...this.#own[kind], ...changes };
      this.#follow([this.name]);
      // Gossip goes on spreading the tags after a timeout, and a member that has left needs none.
      this.#serf.setTags(this.#tags()).catch(() => undefined);
    };
    return {
      name: this.name,
      run: this.run,
      changedAtMs: () => this.#changedAtMs[kind],
      all: () => (kind === 'store' ? this.#allOfStore() : this.withProgram()),
      onChange: (listener) => this.onChange(listener),
      announce: (server) => announce({ server, hasStopped: server === undefined }),
      announceCopy: (isCopy) => {
        if (isCopy !== (this.#own[kind].isCopy === true)) announce({ isCopy });
      },
      announceFailure: (failedAt) => announce({ failedAt }),
      announceWatchers: (hasWatchers) => {
        if (hasWatchers !== this.#own[kind].hasWatchers) announce({ hasWatchers });
      },
    };
  }

  async leave(): Promise<void> {
    await this.#serf.leave();
  }

  async stop(): Promise<void> {
    for (const failure of this.#failures.values()) failure.abort();
    await this.#serf.stop();
  }

  #allOfStore(): readonly Member[] {
    this.#storeList ??= this.all().flatMap(({ name }) => this.#storeMembers.get(name) ?? []);
    return this.#storeList;
  }

  #tags(): Tags {
    const { state, store } = this.#own;
    return {
      ...encodeTags({ run: this.run, isTyped: this.#traits.isTyped, ...state }),
      ...(this.#traits.isStoreOnly && STORE_ONLY_TAGS),
      ...encodeStoreTag(store, STORE_VERSION),
    };
  }

  #watched(datagrams: DatagramTransport): DatagramTransport {
    return {
      listen: (receive) =>
        datagrams.listen((from, bytes) => {
          this.#onPacket?.(from);
          receive(from, bytes);
        }),
      send: (to, bytes) => datagrams.send(to, bytes),
      close: () => datagrams.close(),
    };
  }

  #follow(names: readonly string[]): void {
    const changes = [...new Set(names)].flatMap((name) => this.#update(name));
    this.#list = undefined;
    this.#programList = undefined;
    this.#storeList = undefined;
    this.#host.metrics.gauge('cluster.members', this.living().length);
    for (const listener of this.#listeners) listener(changes);
  }

  #update(name: string): MemberChange[] {
    const before = this.#members.get(name);
    const shown = this.#serf.member(name);
    const decoded = shown === undefined ? undefined : decodeMember(shown);
    const { server } = this.#own.state;
    const now = decoded && name === this.name ? { ...decoded, server } : decoded;
    const storePart = name === this.name ? this.#own.store : decodeStoreTag(shown?.tags ?? {});
    this.#keep('state', name, now);
    const storeVersion = decodeStoreVersion(shown?.tags ?? {});
    this.#keep('store', name, now && { storeVersion, ...now, ...storePart });

    const isSameRun = now !== undefined && now.run === before?.run;
    const changes: MemberChange[] = [];
    if (!isSameRun || now.status === 'failed') {
      this.#failures.get(name)?.abort();
      if (now === undefined) this.#failures.delete(name);
    }
    if (before?.status === 'alive' && !(isSameRun && isAlive(now))) {
      const type = isSameRun && now.status === 'left' ? 'left' : 'failed';
      changes.push({ type, member: before });
    }
    if (now?.status === 'alive' && !(isSameRun && before?.status === 'alive')) {
      this.#failures.set(name, new Cancellation());
      changes.push({ type: 'joined', member: now });
      // After dropped packets TCP may stay silent for as long again, so replace the old connections.
      if (before?.status === 'failed') void this.renew(now);
    }
    return changes;
  }

  /** A founder waits until its group's members are still, so a change of the other group does not count. */
  #keep(kind: GroupKind, name: string, now: Member | undefined): void {
    const members = kind === 'store' ? this.#storeMembers : this.#members;
    const factsOf = (member: Member | undefined): string =>
      JSON.stringify([member?.run, member?.status, member?.server]);
    // A member without a server holds a founder up anyway, and in the store it may turn out to be a copy.
    const counts = (member: Member | undefined): boolean =>
      kind === 'state' || (member?.server !== undefined && member.isCopy !== true);
    const before = members.get(name);
    if (factsOf(now) !== factsOf(before) && (counts(now) || counts(before)))
      this.#changedAtMs[kind] = this.#host.clock.nowMs();
    if (now === undefined) members.delete(name);
    else members.set(name, now);
  }

  /** Replaces the connections to a member if they are silent while a new one works. */
  async renew({ host, port }: Member): Promise<void> {
    const { pool } = this.#port;
    await pool.renew({ host, port, datacenter: pool.identity.datacenter });
  }
}
