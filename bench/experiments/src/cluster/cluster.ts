import type { Endpoint } from '@konsul/runtime';
import { type LinkOptions, World } from '@konsul/simulation';
import type { SwimConfig } from '@konsul/swim';
import { startSimulatedSwim } from '@konsul/swim/internal';
import type { SimulatedSwimMember } from '@konsul/swim/simulated';
import { Backlog } from './backlog.js';
import { Gate } from './gate.js';
import { gatedDatagrams, gatedStreams, type SendCounter } from './gated-transports.js';
import { MACHINES, type Machine } from './machine.js';
import { Processor } from './processor.js';

/** A change in one member's view of another. */
export interface ClusterChange {
  readonly type: 'joined' | 'failed' | 'left' | 'suspected' | 'recovered';
  readonly observer: number;
  readonly member: number;
  readonly atMs: number;
}

export interface ClusterOptions {
  readonly seed: number;
  readonly memberCount: number;
  readonly config: Partial<Omit<SwimConfig, 'name'>>;
  readonly link: LinkOptions;
  readonly linkBetween?: (from: string, to: string) => LinkOptions;
  /**
   * The simulated machine that the members run on. It matters only when a member that was blocked
   * reads its backlog. Default: the machine of the Lifeguard paper.
   */
  readonly machine?: Machine;
  /**
   * The time at which a member starts and joins the first one. Default is a time within the first
   * two seconds.
   */
  readonly startAtMs?: (index: number) => number;
  readonly onChange?: (change: ClusterChange) => void;
}

/** A member of a cluster in an experiment. */
export interface ClusterMember {
  readonly name: string;
  readonly gate: Gate;
  readonly sent: SendCounter;
  swim: SimulatedSwimMember | undefined;
}

const PORT = 7_946;
const START_WITHIN_MS = 2_000;
/**
 * A member that has reached no other one tries again after this time. The times differ a little, so
 * that members do not try all at once.
 */
const REJOIN_MS = 1_000;
const REJOIN_STEP_COUNT = 50;
const REJOIN_COMMAND = 3;

/**
 * Runs the real code of many members in one world, each behind a gate. Members are identified by
 * index.
 */
export class Cluster {
  readonly world: World;
  readonly members: ClusterMember[] = [];
  readonly #options: ClusterOptions;
  readonly #processors: readonly Processor[];
  #dialCount = 0;
  #failure: unknown;

  constructor(options: ClusterOptions) {
    this.#options = options;
    const { seed, memberCount, link, linkBetween, machine = MACHINES.paper } = options;
    const startAtMs =
      options.startAtMs ?? ((index: number) => (index * START_WITHIN_MS) / memberCount);
    this.world = new World({
      seed,
      link,
      tracesNetwork: false,
      trace: { linesMax: 50 },
      trapsAmbient: false,
      ...(linkBetween === undefined ? {} : { network: { linkBetween } }),
    });
    this.#processors = Array.from(
      { length: machine.processorCount },
      () => new Processor(this.world.clock, machine.messageMs),
    );
    for (let index = 0; index < memberCount; index += 1) {
      const sent = { messageCount: 0, byteCount: 0 };
      const gate = new Gate();
      this.members.push({ name: memberName(index), gate, sent, swim: undefined });
      this.world.clock.schedule(startAtMs(index), () => this.#start(index));
    }
  }

  get nowMs(): number {
    return this.world.clock.nowMs();
  }

  /**
   * Runs the simulation until the given time. Between events it waits for pending promises, but
   * only while some member is opening a connection, because nothing else uses promises.
   */
  async run(untilMs: number): Promise<void> {
    const { clock } = this.world;
    for (;;) {
      if (this.#dialCount > 0) await this.world.settle();
      const nextMs = clock.nextEventMs();
      if (nextMs === undefined || nextMs > untilMs) break;
      clock.runNext();
      if (this.#failure !== undefined) throw this.#failure;
    }
    clock.moveTo(untilMs);
  }

  /**
   * Blocks a member by closing its gate, which holds back all messages that it sends or receives.
   * Also tells the member's core that datagrams are blocked, as a real process notices when a send
   * does not return.
   */
  block(index: number): void {
    const member = this.members[index];
    member?.gate.close();
    member?.swim?.give({ type: 'datagrams-blocked' });
  }

  /**
   * Unblocks a member: held messages are sent, streams are read, and the member reads the datagrams
   * that have piled up.
   */
  unblock(index: number): void {
    const member = this.members[index];
    member?.gate.open();
    member?.swim?.give({ type: 'datagrams-writable' });
  }

  /** The messages and bytes that all members have sent so far. */
  totalSent(): SendCounter {
    const total = { messageCount: 0, byteCount: 0 };
    for (const { sent } of this.members) {
      total.messageCount += sent.messageCount;
      total.byteCount += sent.byteCount;
    }
    return total;
  }

  #start(index: number): void {
    const member = this.members[index];
    if (member === undefined) return;
    const { gate, sent: counter, name } = member;
    const processor = this.#processors[index % this.#processors.length];
    const backlog = new Backlog(gate, (done) => processor?.read(done));
    const seeds: Endpoint[] =
      index === 0 ? [] : [{ host: this.world.addressOf(memberName(0)), port: PORT }];
    // Starting a member uses promises. `run` waits for promises only while `#dialCount` is above 0,
    // so count the start as a dial.
    this.#dialCount += 1;
    this.world.clock.defer(() => this.world.clock.defer(() => (this.#dialCount -= 1)));
    this.world.addNode(name, (node) => {
      member.swim = startSimulatedSwim(
        {
          name,
          clock: node.clock,
          rng: node.rng,
          endpoint: node.endpoint(PORT),
          seeds,
          datagrams: gatedDatagrams(node.datagram(PORT), { gate, backlog, counter }),
          streams: gatedStreams(node.stream(PORT), {
            gate,
            counter,
            onDial: (change) => {
              this.#dialCount += change;
            },
          }),
          observe: (change) =>
            this.#options.onChange?.({
              type: change.type,
              observer: index,
              member: memberIndex(change.member),
              atMs: this.nowMs,
            }),
          fail: (error) => {
            this.#failure ??= error;
          },
        },
        // Compression would take most of the time of a full exchange, and does not affect the
        // protocol.
        { config: this.#options.config, wire: { compression: false } },
      );
    });
    if (seeds.length > 0) this.#joinAgain(member, index, seeds);
  }

  /**
   * Retries the join while the member knows no other member. A join can fail because a seed, like
   * one of memberlist, accepts only a limited number of joins at a time.
   */
  #joinAgain(member: ClusterMember, index: number, peers: readonly Endpoint[]): void {
    const stepMs = REJOIN_MS / REJOIN_STEP_COUNT;
    const waitMs = REJOIN_MS + (index % REJOIN_STEP_COUNT) * stepMs;
    this.world.clock.schedule(this.nowMs + waitMs, () => {
      if (member.swim === undefined || member.swim.members().length > 1) return;
      member.swim.give({ type: 'join', commandId: REJOIN_COMMAND, peers });
      this.#joinAgain(member, index, peers);
    });
  }
}

export function memberName(index: number): string {
  return `m${index}`;
}

export function memberIndex(name: string): number {
  return Number(name.slice(1));
}
