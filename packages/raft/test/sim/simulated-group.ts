import {
  type Rng,
  randomBelow,
  randomBetween,
  randomRatio,
  seededRng,
} from '@konsul/runtime/core/internal';
import {
  bootstrapState,
  type Configuration,
  defaultCoreConfig,
  type RaftCoreConfig,
  type RaftMessage,
} from '../../src/core/index.js';
import type { PlantedBug } from '../planted/planted-bug.js';
import { type Act, type PlannedAct, textOfAct } from './act.js';
import type { Conditions } from './conditions.js';
import { EventQueue } from './event-queue.js';
import { Invariants } from './invariants.js';
import { SimulatedServer } from './simulated-server.js';
import type { SimulatedWorld } from './simulated-world.js';

const traceLines = 400;
const chanceSlotMs = 20;

export interface GroupOptions {
  readonly seed: number;
  readonly conditions: Conditions;
  readonly plantedBug: PlantedBug | undefined;
}

/** The delay of the act `delay`. */
const LATE_MS = 1_200;

type ActOfServer = Exclude<Act, { type: 'cut' | 'join' | 'let-go' }>;

/** A whole group on a network that loses, duplicates and delays messages, all from one seed. */
export class SimulatedGroup implements SimulatedWorld {
  readonly conditions: Conditions;
  readonly plantedBug: PlantedBug | undefined;
  readonly queue: EventQueue;
  readonly invariants: Invariants = new Invariants();
  readonly images: Map<string, number> = new Map();
  readonly servers: Map<string, SimulatedServer> = new Map();
  /** The latest events, as text. */
  readonly trace: string[] = [];
  /** A hash of all events, in order. */
  traceHash = 0;
  eventCount = 0;
  isHealed = false;
  /** Called for every election that is won. */
  onElected: (server: SimulatedServer) => void = () => undefined;
  /** The server whose disk was lost, until the group has removed it. */
  wipedId: string | undefined;
  /** All acts so far, in order. */
  readonly acts: PlannedAct[] = [];
  readonly #seed: number;
  readonly #links = new Map<string, Rng>();
  /** The links of each cut. A link works again when the last of its cuts has ended. */
  readonly #cuts = new Set<ReadonlySet<string>>();
  readonly #config: RaftCoreConfig;

  constructor(options: GroupOptions) {
    const { conditions } = options;
    this.#seed = options.seed;
    this.conditions = conditions;
    this.plantedBug = options.plantedBug;
    this.queue = new EventQueue(this.rngFor('ties'));
    this.#config = {
      ...defaultCoreConfig,
      trailingEntries: conditions.trailingEntries,
      laggingEntriesMax: conditions.trailingEntries + conditions.laggingEntries,
      messageBytesMax: conditions.messageBytesMax,
      inflightMessagesMax: conditions.inflightMessagesMax,
      cacheBytesMax: conditions.cacheBytesMax,
      uncommittedBytesMax: 4_096,
      commandBytesMax: 1_024,
      pendingReadsMax: 50,
      snapshotTimeoutMs: conditions.snapshotTimeoutMs,
      leaseClockRatioMax: conditions.leaseClockRatioMax,
      quietIntervalMs: conditions.quietIntervalMs,
      disconnectTimeoutMs: conditions.disconnectTimeoutMs,
      quorumReadTimeoutMs: conditions.quorumReadTimeoutMs,
      backoffLimitMs: conditions.backoffLimitMs,
    };
  }

  /**
   * Returns a random source that is reseeded every few milliseconds, so that removing an act from a
   * script does not change later random numbers.
   */
  rngFor(concern: string): Rng {
    let slot = -1;
    let rng = seededRng(0);
    return {
      uint32: () => {
        const current = Math.floor(this.queue.nowMs / chanceSlotMs);
        if (current !== slot) rng = seededRng(mixHash(`${this.#seed} ${concern} ${current}`));
        slot = current;
        return rng.uint32();
      },
    };
  }

  record(text: string): void {
    const line = `${this.queue.nowMs.toFixed(2)} ${text}`;
    for (let at = 0; at < line.length; at += 1) {
      this.traceHash = (Math.imul(this.traceHash, 31) + line.charCodeAt(at)) | 0;
    }
    this.trace.push(line);
    if (this.trace.length > traceLines * 2) this.trace.splice(0, traceLines);
  }

  rivalOfLease(): string | undefined {
    const leaders = this.up().filter((server) => server.core.leader === server.id);
    const { term } = leaders.reduce(
      (latest, server) => {
        const status = server.core.status();
        return status.term > latest.term ? status : latest;
      },
      { term: 0 },
    );
    const holder = leaders.find((server) => server.hasLease && server.core.status().term < term);
    return holder?.id;
  }

  durablyHolds(id: string, index: number, term: number): boolean {
    return this.servers.get(id)?.disk.holds(index, term) ?? false;
  }

  /** @param link - such as `s1>s2`. */
  #isCut(link: string): boolean {
    for (const links of this.#cuts) if (links.has(link)) return true;
    return false;
  }

  transmit(message: RaftMessage): void {
    const { conditions } = this;
    const link = `${message.from}>${message.to}`;
    const rng = this.#links.get(link) ?? this.rngFor(link);
    this.#links.set(link, rng);
    if (conditions.toldCommitRatio > 0 && randomRatio(rng) < conditions.toldCommitRatio)
      this.#tellCommit(message, rng);
    if (this.#isCut(link)) return;
    // The real transport reports each message to a process that has ended.
    if (conditions.backoffLimitMs > 0 && this.servers.get(message.to)?.isUp === false)
      this.queue.after(1, () => this.#disconnect(message.from, message.to));
    if (!this.isHealed && randomRatio(rng) < conditions.dropRatio) return;
    this.#deliverLater(this.#maybeCut(message, rng), rng);
    if (!this.isHealed && randomRatio(rng) < conditions.duplicateRatio) {
      this.#deliverLater(message, rng);
    }
  }

  /** The program has connections of its own, so no cut stops this, and it can be very late. */
  #tellCommit({ from, to }: RaftMessage, rng: Rng): void {
    const { term, commitIndex } = this.servers.get(from)!.core.status();
    this.queue.after(randomRatio(rng) ** 4 * 1_000, () => {
      this.servers.get(to)?.input({ type: 'commit', term, commitIndex });
    });
  }

  #disconnect(id: string, peer: string): void {
    if (this.conditions.disconnectTimeoutMs > 0 || this.conditions.backoffLimitMs > 0)
      this.servers.get(id)?.input({ type: 'peer-unreachable', peer });
  }

  /**
   * Sometimes drops the last entries of an append. Other leaders may send fewer entries at a time
   * than ours, so followers must not depend on our batch size.
   */
  #maybeCut(message: RaftMessage, rng: Rng): RaftMessage {
    const { cutRatio } = this.conditions;
    if (message.type !== 'append-request' || message.entries.length === 0) return message;
    if (this.isHealed || cutRatio === 0 || randomRatio(rng) >= cutRatio) return message;
    return {
      ...message,
      entries: message.entries.slice(0, randomBelow(rng, message.entries.length)),
    };
  }

  #deliverLater(message: RaftMessage, rng: Rng): void {
    const { conditions } = this;
    const isSlow = !this.isHealed && randomRatio(rng) < conditions.slowRatio;
    const delayMs = isSlow
      ? randomBetween(rng, 50, 1_500)
      : randomBetween(rng, conditions.delayMinMs, conditions.delayMaxMs);
    const [from, to] = [this.servers.get(message.from), this.servers.get(message.to)];
    const isLate = !this.isHealed && this.queue.nowMs < (to?.delayedUntilMs ?? 0);
    const addedMs = Math.max(from?.linkDelayMs ?? 0, to?.linkDelayMs ?? 0, isLate ? LATE_MS : 0);
    this.queue.after(delayMs + addedMs, () => {
      if (this.#isCut(`${message.from}>${message.to}`)) return;
      this.servers.get(message.to)?.input({ type: 'message', message });
    });
  }

  bootstrap(serverCount: number): void {
    const voters = [];
    for (let position = 0; position < serverCount; position += 1) {
      const server = this.#addServer(`s${position + 1}`);
      voters.push({ id: server.id, address: server.id });
    }
    const configuration: Configuration = { voters, votersOutgoing: [], learners: [] };
    for (const server of this.servers.values()) {
      server.disk.found(configuration);
      server.start();
    }
    this.invariants.onEntries(bootstrapState(configuration).entries, 0);
  }

  #addServer(id: string): SimulatedServer {
    const rate = this.conditions.clockRatio ** (randomRatio(this.rngFor(`${id} clock`)) - 0.5);
    const server = new SimulatedServer(id, this.#config, this, rate);
    this.servers.set(server.id, server);
    return server;
  }

  runUntil(untilMs: number): void {
    while (this.queue.runNext(untilMs)) this.eventCount += 1;
  }

  up(): SimulatedServer[] {
    return [...this.servers.values()].filter((server) => server.isUp);
  }

  /** The servers that believe they are the leader, whatever their terms. */
  leaders(): SimulatedServer[] {
    return this.up().filter((server) => server.core.leader === server.id);
  }

  /** Performs an act now and records it; the act ends after `durationMs`. */
  perform(act: Act, durationMs = 0): void {
    this.acts.push({ atMs: this.queue.nowMs, durationMs, act });
    if (act.type !== 'propose' && act.type !== 'read') this.record(textOfAct(act));
    switch (act.type) {
      case 'cut': {
        const links = new Set(act.pairs);
        this.#cuts.add(links);
        for (const pair of act.pairs.filter((_, at) => at % 3 === 0))
          this.#disconnect(...(pair.split('>') as [string, string]));
        this.#afterAct(durationMs, () => this.#cuts.delete(links));
        return;
      }
      case 'join':
        if (!this.servers.has(act.server)) this.#addServer(act.server).start();
        return;
      case 'let-go':
        this.wipedId = undefined;
        return;
      default: {
        const server = this.servers.get(act.server);
        if (server !== undefined) this.#performOn(server, act, durationMs);
      }
    }
  }

  #performOn(server: SimulatedServer, act: ActOfServer, durationMs: number): void {
    switch (act.type) {
      case 'propose':
        server.propose(act.data);
        return;
      case 'read':
        server.read({ isLeaseEnough: act.isLeaseEnough });
        return;
      case 'crash':
        if (!server.isUp) return;
        server.crash();
        for (const { id } of this.up()) this.#disconnect(id, server.id);
        this.#afterAct(durationMs, () => this.restart(server));
        return;
      case 'pause':
        server.pause(this.queue.nowMs + durationMs);
        return;
      case 'delay':
        server.delayedUntilMs = this.queue.nowMs + durationMs;
        return;
      case 'lose-disk':
        this.wipedId = server.id;
        if (server.isUp) server.crash();
        return;
      case 'change':
        server.input({ type: 'change-membership', id: 0, changes: [act.change] });
        return;
      case 'transfer': {
        const input = { type: 'transfer-leadership', id: 0 } as const;
        server.input(act.to === undefined ? input : { ...input, to: act.to });
        return;
      }
    }
  }

  #afterAct(durationMs: number, run: () => void): void {
    this.queue.scheduleLast(this.queue.nowMs + durationMs, run);
  }

  restart(server: SimulatedServer): void {
    if (server.isUp || server.id === this.wipedId || !this.servers.has(server.id)) return;
    this.record(`${server.id} restarts`);
    server.start();
  }

  /** Ends all faults and starts every server. */
  heal(): void {
    this.record('healed');
    this.isHealed = true;
    this.#cuts.clear();
    for (const server of this.servers.values()) {
      server.pause(0);
      this.restart(server);
    }
  }
}

/** The identifiers of all servers in a configuration, each once. */
export function memberIds(configuration: Configuration): string[] {
  const { voters, votersOutgoing, learners } = configuration;
  return [...new Set([...voters, ...votersOutgoing, ...learners].map((server) => server.id))];
}

function mixHash(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return hash ^ (hash >>> 15);
}
