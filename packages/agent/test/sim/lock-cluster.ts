import {
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
  type LogStore,
  type MemoryRaftNetwork,
  type Raft,
  type SnapshotStore,
} from '@konsul/raft';
import { type Rng, randomBelow, seededRng, silentLogger, silentMetrics } from '@konsul/runtime';
import type { VirtualClock } from '@konsul/simulation';
import { Consensus } from '../../src/cluster/consensus.js';
import { ReplicatedState } from '../../src/cluster/replicated-state.js';
import { SessionKeeper } from '../../src/features/sessions/server/session-keeper.js';
import { StateImages } from '../../src/features/snapshots/server/state-images.js';
import { stateRules } from '../../src/features/state-machine.js';
import type { Turns } from '../../src/request/turns.js';
import type { CommandResult } from '../../src/store/command-result.js';

const VOTERS = ['s1', 's2', 's3'].map((id) => ({ id, address: `${id}:1` }));

/**
 * Steps per turn of the event loop. The limit is low, so that ending a session with two locks takes
 * several turns.
 */
const STEPS_PER_TURN = 2;
const TURN_MS = 3;

/** The data of a server that outlives its process. */
interface Disk {
  readonly logStore: LogStore;
  readonly snapshotStore: SnapshotStore;
}

/** The parts of a server that exist only while its process runs. */
export interface ServerProcess {
  readonly raft: Raft<CommandResult>;
  readonly consensus: Consensus;
  readonly keeper: SessionKeeper;
  readonly images: StateImages;
  isAlive: boolean;
}

/** The servers of a datacenter with real Raft, reduced to the parts that locks need. */
export class LockCluster {
  readonly #clock: VirtualClock;
  readonly #rng: Rng;
  readonly #network: MemoryRaftNetwork;
  readonly #disks: ReadonlyMap<string, Disk>;
  readonly #processes: Map<string, ServerProcess> = new Map();
  readonly failures: unknown[] = [];

  constructor(clock: VirtualClock, rng: Rng) {
    this.#clock = clock;
    this.#rng = rng;
    this.#network = createMemoryRaftNetwork(clock);
    this.#disks = new Map(
      VOTERS.map(({ id }) => [
        id,
        { logStore: createMemoryLogStore(), snapshotStore: createMemorySnapshotStore() },
      ]),
    );
  }

  get ids(): readonly string[] {
    return VOTERS.map(({ id }) => id);
  }

  /** The servers that consider themselves the leader. There may be two. */
  leaders(): readonly ServerProcess[] {
    return [...this.#processes.values()].filter(
      ({ isAlive, consensus }) => isAlive && consensus.isReadyLeader,
    );
  }

  leaderId(): string | undefined {
    return [...this.#processes].find(([, { consensus }]) => consensus.isReadyLeader)?.[0];
  }

  async start(id: string, isFirst = false): Promise<void> {
    const server = this.#process(id);
    this.#processes.set(id, server);
    const configuration = { voters: VOTERS, votersOutgoing: [], learners: [] };
    if (isFirst) await server.raft.bootstrap(configuration);
    await server.raft.start();
  }

  isRunning(id: string): boolean {
    return this.#processes.get(id)?.isAlive === true;
  }

  /** Ends the process of a server. Its disk is kept. */
  kill(id: string): void {
    const server = this.#processes.get(id);
    if (server === undefined) return;
    server.isAlive = false;
    server.keeper.stop();
    server.raft.stop().catch(() => undefined);
  }

  cutOff(id: string): void {
    this.#network.disconnect(id);
  }

  reconnect(id: string): void {
    this.#network.connect(id);
  }

  #process(id: string): ServerProcess {
    const disk = this.#disks.get(id);
    if (disk === undefined) throw new Error(`there is no ${id}`);
    const clock = this.#clock;
    const next = (): Promise<void> =>
      new Promise((resolve) => clock.schedule(clock.nowMs() + TURN_MS, () => resolve()));
    const turns = { next } as unknown as Turns;
    const replicated = new ReplicatedState(stateRules, turns, { itemsMax: STEPS_PER_TURN });
    const raft = createRaft<CommandResult>({
      id,
      address: `${id}:1`,
      ...disk,
      stateMachine: replicated,
      transport: this.#network.transport(id),
      config: { timeMultiplier: 10, snapshotThresholdEntries: 100, trailingEntries: 20 },
      clock,
      rng: this.#seeded(),
    });
    const consensus = new Consensus({
      raft,
      serverPort: 1,
      clock,
      logger: silentLogger,
      handlers: { established: () => keeper.begin(), lost: () => keeper.end() },
    });
    const keeper = new SessionKeeper({
      holder: replicated.holder,
      consensus,
      clock,
      logger: silentLogger,
      metrics: silentMetrics,
    });
    const images = new StateImages({
      logger: silentLogger,
      datacenter: 'dc1',
      clusterId: () => undefined,
      objectionToFormat: () => undefined,
      schema: replicated.schema,
      raft,
      holder: replicated.holder,
      turns,
      clock,
      drawId: () => '0000000000000001',
    });
    return { raft, consensus, keeper, images, isAlive: true };
  }

  #seeded(): Rng {
    return seededRng(randomBelow(this.#rng, 2 ** 31));
  }
}
