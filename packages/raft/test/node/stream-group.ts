import type { LogFields, Logger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import {
  createFileSnapshotStore,
  createRaft,
  createStreamRaftTransport,
  createWalLogStore,
  type Raft,
  type ServerAddress,
  type StreamRaftTransportOptions,
} from '../../src/index.js';
import { KeyValueMachine } from './key-value-machine.js';

export interface Line extends LogFields {
  readonly level: keyof Logger;
  readonly message: string;
}

/** Servers with stream transports in a world. Each has its name as id and as DNS name. */
export class StreamGroup {
  readonly world: World = new World({ seed: 1, tracesNetwork: false });
  readonly #rafts = new Map<string, Raft<number>>();
  readonly #lines = new Map<string, Line[]>();

  /** Starts a server, which bootstraps with `voters` whenever its log is empty. */
  add(
    id: string,
    voters: readonly ServerAddress[] = [],
    options: Partial<StreamRaftTransportOptions> = {},
  ): void {
    const lines: Line[] = [];
    this.#lines.set(id, lines);
    const at = (level: keyof Logger) => (message: string, fields?: LogFields) =>
      void lines.push({ level, message, ...fields });
    const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
    const address = voters.find((voter) => voter.id === id)?.address ?? id;
    this.world.dns.set(id, [id]);
    this.world.addNode(id, async ({ clock, rng, disk, stream }) => {
      const owner = { clusterId: 'test', nodeId: id };
      const common = { address, clock, rng, logger };
      const raft = createRaft<number>({
        ...common,
        id,
        logStore: createWalLogStore({ ...owner, disk, rng, directory: '/log', segmentBytes: 8192 }),
        snapshotStore: createFileSnapshotStore({ ...owner, disk, directory: '/snapshots' }),
        stateMachine: new KeyValueMachine(),
        transport: createStreamRaftTransport({
          ...owner,
          ...common,
          streams: stream(8300),
          ...options,
        }),
      });
      await raft.start();
      this.#rafts.set(id, raft);
      if (voters.length > 0 && raft.status().lastIndex === 0) await raft.bootstrap({ voters });
    });
  }

  raft(id: string): Raft<number> {
    return this.#rafts.get(id) as Raft<number>;
  }

  /** The running server that leads. */
  leader(): string | undefined {
    return [...this.#rafts.values()].find(
      (raft) => this.world.isRunning(raft.id) && raft.status().role === 'leader',
    )?.id;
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
