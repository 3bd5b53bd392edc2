import type { Clock, LogFields, Logger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import type {
  Raft,
  RaftConfigOptions,
  ServerAddress,
  StreamRaftTransportOptions,
} from '../../src/index.js';
import * as present from '../../src/index.js';
import { KeyValueMachine } from './key-value-machine.js';

export interface Line extends LogFields {
  readonly level: keyof Logger;
  readonly message: string;
}

/** The functions from which a server is made. */
export type Library = Pick<
  typeof present,
  'createRaft' | 'createStreamRaftTransport' | 'createWalLogStore' | 'createFileSnapshotStore'
>;

export interface StreamGroupOptions {
  readonly seed?: number;
  readonly config?: RaftConfigOptions;
  /** The duration of each sync of a disk. Default: that of the world. */
  readonly syncMs?: number;
  /** Asked at each start of a server. Default: the package as it is. */
  readonly libraryOf?: (id: string) => Library;
  /** Asked when a server with `voters` starts with an empty log. Default true. */
  readonly mayBootstrap?: (id: string) => boolean;
  readonly onLine?: (id: string, line: Line) => void;
}

/** The parts of a server's present process. */
export interface StreamServer {
  readonly raft: Raft<number>;
  readonly machine: KeyValueMachine;
  readonly clock: Clock;
}

/** Servers with stream transports in a world. Each has its name as id and as DNS name. */
export class StreamGroup {
  readonly world: World;
  readonly #options: StreamGroupOptions;
  readonly #servers = new Map<string, StreamServer>();
  readonly #lines = new Map<string, Line[]>();

  constructor(options: StreamGroupOptions = {}) {
    const { seed = 1, syncMs } = options;
    this.world = new World({
      seed,
      tracesNetwork: false,
      ...(syncMs !== undefined && { disk: { syncLatency: { type: 'fixed', ms: syncMs } } }),
    });
    this.#options = options;
  }

  /** Starts a server, which bootstraps with `voters` whenever its log is empty. */
  add(
    id: string,
    voters: readonly ServerAddress[] = [],
    options: Partial<StreamRaftTransportOptions> = {},
  ): void {
    const lines: Line[] = [];
    this.#lines.set(id, lines);
    const at = (level: keyof Logger) => (message: string, fields?: LogFields) => {
      const line = { level, message, ...fields };
      lines.push(line);
      this.#options.onLine?.(id, line);
    };
    const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
    const address = voters.find((voter) => voter.id === id)?.address ?? id;
    this.world.dns.set(id, [id]);
    this.world.addNode(id, async ({ clock, rng, disk, stream }) => {
      this.#servers.delete(id);
      const { libraryOf = () => present, mayBootstrap = () => true } = this.#options;
      const { createRaft, createStreamRaftTransport, createWalLogStore, createFileSnapshotStore } =
        libraryOf(id);
      const owner = { clusterId: 'test', nodeId: id };
      const common = { address, clock, rng, logger };
      const machine = new KeyValueMachine();
      const raft = createRaft<number>({
        ...common,
        id,
        logStore: createWalLogStore({ ...owner, disk, rng, directory: '/log', segmentBytes: 8192 }),
        snapshotStore: createFileSnapshotStore({ ...owner, disk, directory: '/snapshots' }),
        stateMachine: machine,
        config: this.#options.config ?? {},
        transport: createStreamRaftTransport({
          ...owner,
          ...common,
          streams: stream(8300),
          ...options,
        }),
      });
      await raft.start();
      this.#servers.set(id, { raft, machine, clock });
      const isFounder = voters.length > 0 && raft.status().lastIndex === 0 && mayBootstrap(id);
      if (isFounder) await raft.bootstrap({ voters });
    });
  }

  server(id: string): StreamServer {
    return this.#servers.get(id) as StreamServer;
  }

  raft(id: string): Raft<number> {
    return this.#servers.get(id)?.raft as Raft<number>;
  }

  /** The running server that leads. */
  leader(): string | undefined {
    return [...this.#servers.keys()].find(
      (id) => this.world.isRunning(id) && this.raft(id).status().role === 'leader',
    );
  }

  /** The lines of a server since the last call. */
  takeLines(id: string): Line[] {
    return this.#lines.get(id)?.splice(0) ?? [];
  }

  pass(ms: number): Promise<void> {
    return this.world.runAsync(this.world.clock.nowMs() + ms);
  }
}

export function named(...ids: string[]): ServerAddress[] {
  return ids.map((id) => ({ id, address: id }));
}
