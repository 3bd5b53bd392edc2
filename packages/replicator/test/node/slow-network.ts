import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { onTestFinished } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import {
  createReplicator,
  MemoryStore,
  type PacingReplicator,
  type ReplicatorOptions,
} from '../../src/index.js';
import type { ElectionHost, ElectionPart } from '../../src/store.js';
import { type Sealed, sealedCodec } from '../../src/wire/sealed-codec.js';

interface Sent {
  readonly from: string;
  readonly to: string;
  readonly bytes: Uint8Array;
}

/** Replicators on virtual time. Each link carries one whole message after another. dc1 is the primary. */
export class SlowNetwork {
  readonly clock: VirtualClock = new VirtualClock();
  readonly sites: Map<string, { store: MemoryStore; replicator: PacingReplicator }> = new Map();
  /** Stand for hosts with their own core: they neither send nor read trailers. */
  readonly bare: Set<string> = new Set();
  sent: Sent[] = [];
  bytesPerMs: number = Number.POSITIVE_INFINITY;
  oneWayMs = 25;
  /** A message is stored and forwarded on this many links in a row. */
  hopCount = 1;
  longestQueueMs = 0;
  isLost: (from: string, to: string) => boolean = () => false;
  /** If set, the others report their routes to each other as relayed by this datacenter. */
  hub: string | undefined;
  voters: readonly string[] = [];
  options: Partial<ReplicatorOptions> = {};
  /** The time that passes after the joins. */
  settleMs = 6_000;
  readonly #freeAtMs = new Map<string, number>();

  static async start(count: number, link: Partial<SlowNetwork> = {}): Promise<SlowNetwork> {
    const network = Object.assign(new SlowNetwork(), link);
    await network.run('dc1').found();
    const joins = Array.from({ length: count - 1 }, (_, at) =>
      network.run(`dc${at + 2}`).join('dc1'),
    );
    await finish(network.clock, Promise.all(joins));
    await network.pass(network.settleMs);
    return network;
  }

  /** Starts a datacenter's leader in place of the former one. */
  run(
    datacenter: string,
    store: MemoryStore = this.sites.get(datacenter)?.store ?? new MemoryStore(datacenter),
  ): PacingReplicator {
    this.sites.get(datacenter)?.replicator.stop();
    const call = async (to: string, bytes: Uint8Array) => {
      const request = await this.#carry({ from: datacenter, to, bytes });
      const answer = await this.at(to).handle(datacenter, request);
      return await this.#carry({ from: to, to: datacenter, bytes: answer });
    };
    const peers = { datacenters: () => [...this.sites.keys()], call };
    const { hub } = this;
    const elections: ElectionHost = {
      part: () => this.#partOf(datacenter),
      confirmLeadership: () => Promise.resolve(),
      routesTo: (to) => [hub === undefined || [datacenter, to].includes(hub) ? [to] : [hub, to]],
    };
    const rng = seededRng(this.sites.size);
    const replicator = createReplicator({
      datacenter,
      store,
      peers,
      mayJoin: () => true,
      elections: { ...elections, acknowledgement: 'primary' },
      rng,
      clock: this.clock,
      logger: silentLogger,
      ...this.options,
    });
    this.sites.set(datacenter, { store, replicator });
    onTestFinished(() => replicator.stop());
    return replicator;
  }

  at(datacenter: string): PacingReplicator {
    return this.sites.get(datacenter)!.replicator;
  }

  storeOf(datacenter: string): MemoryStore {
    return this.sites.get(datacenter)!.store;
  }

  /** Lets time pass, and returns the messages of that time. */
  async pass(durationMs: number): Promise<readonly Sent[]> {
    const { length } = this.sent;
    await pass(this.clock, durationMs);
    return this.sent.slice(length);
  }

  #partOf(datacenter: string): ElectionPart {
    if (this.voters.length === 0) return 'unsupported';
    return this.voters.includes(datacenter) ? 'voter' : 'non-voter';
  }

  async #carry({ from, to, bytes: whole }: Sent): Promise<Uint8Array> {
    const isBare = this.bare.has(from) || this.bare.has(to);
    const bytes = isBare ? sealedCodec.encode(sealedCodec.decode(whole) as Sealed) : whole;
    this.sent.push({ from, to, bytes });
    let atMs = this.clock.nowMs();
    for (let hop = 0; hop < this.hopCount; hop += 1) {
      const link = `${from} ${to} ${hop}`;
      atMs = Math.max(atMs, this.#freeAtMs.get(link) ?? 0) + bytes.length / this.bytesPerMs;
      this.#freeAtMs.set(link, atMs);
    }
    this.longestQueueMs = Math.max(this.longestQueueMs, atMs - this.clock.nowMs());
    await new Promise<void>((resolve) => this.clock.schedule(atMs + this.oneWayMs, resolve));
    if (this.isLost(from, to)) throw new Error('the message is lost');
    return bytes;
  }
}

export function sizeOf(messages: readonly Sent[]): number {
  return messages.reduce((sum, { bytes }) => sum + bytes.length, 0);
}
