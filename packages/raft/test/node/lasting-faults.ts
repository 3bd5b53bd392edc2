import assert from 'node:assert/strict';
import { sleep } from '@konsul/runtime/internal';
import {
  CALL_MS,
  found,
  type Product,
  SETTLE_MS,
  seconds,
  type Watch,
} from '../../../../test/support/lasting-faults/product.js';
import { watchReads } from '../../../../test/support/lasting-faults/watches.js';
import { command } from './key-value-machine.js';
import { named, StreamGroup, type StreamServer } from './stream-group.js';

const ELECTION_TIMEOUT_MS = 500;
const RETRY_MS = 50;

/** A program's calls: they wait while their server is paused, and are repeated until a timeout. */
class Caller {
  readonly #group: StreamGroup;
  /** The highest result of a proposal, which counts the applied commands. */
  #acknowledgedCount = 0;
  hasReadOutdated = false;

  constructor(group: StreamGroup) {
    this.#group = group;
  }

  async at(id: string): Promise<StreamServer> {
    const server = this.#group.server(id);
    await sleep(server.clock, 0);
    return server;
  }

  /** Proposes at the leader that the server `id` knows. */
  write(id: string, value = 0, timeoutMs: number = CALL_MS): Promise<void> {
    return this.#repeat(timeoutMs, async (signal) => {
      const leader = await (await this.at(id)).raft.waitForLeader({ signal });
      const { raft } = await this.at(leader.id);
      const count = await raft.propose(command('key', String(value)), { signal });
      this.#acknowledgedCount = Math.max(this.#acknowledgedCount, count);
    });
  }

  /** A linearizable read. */
  read(id: string): Promise<void> {
    const countMin = this.#acknowledgedCount;
    return this.#repeat(CALL_MS, async (signal) => {
      const { raft, machine } = await this.at(id);
      const count = await raft.read(() => machine.appliedCount, { signal });
      this.hasReadOutdated ||= count < countMin;
    });
  }

  async #repeat(timeoutMs: number, attempt: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock } = this.#group.world;
    const timeout = new AbortController();
    const cancel = clock.schedule(clock.nowMs() + timeoutMs, () => timeout.abort());
    for (; !timeout.signal.aborted; await sleep(clock, RETRY_MS)) {
      const isDone = await attempt(timeout.signal).then(
        () => true,
        () => false,
      );
      if (isDone) return cancel();
    }
    throw new Error(`no answer within ${timeoutMs} ms`);
  }
}

type Watcher = (group: StreamGroup, caller: Caller, at: string) => Watch | Promise<Watch>;

/** A program holds its own work in a doubt, so each doubt must end. */
const watchDoubts: Watcher = (group, caller) => {
  let certainAtMs = 0;
  let longestMs = 0;
  return {
    look(elapsedMs) {
      const leader = group.leader();
      if (leader === undefined || !group.raft(leader).status().isInDoubt) certainAtMs = elapsedMs;
      longestMs = Math.max(longestMs, elapsedMs - certainAtMs);
    },
    end: () => ({
      findings: found({
        'doubt-lasts': longestMs > SETTLE_MS,
        'outdated-reads': caller.hasReadOutdated,
      }),
      figures: `longest doubt ${seconds(longestMs)}`,
    }),
  };
};

/** The leader answers from memory for as long as its status shows a timely quorum. */
const watchMemory: Watcher = (group, caller, at) => {
  const leader = group.leader() as string;
  const read = async (): Promise<number> => {
    const { raft, machine } = await caller.at(leader);
    const { role, leaderContactMs } = raft.status();
    assert(role === 'leader' && leaderContactMs === 0);
    return Number(machine.values.get('key'));
  };
  const write = (value: number) => caller.write(at, value, 200);
  return watchReads(group.world.clock, { write, reads: [read] });
};

function raftWith(watcher: Watcher): Product {
  return async ({ seed, serverCount, onLog }) => {
    const group = new StreamGroup({
      seed,
      onLine: (id, line) => onLog?.(world.clock.nowMs(), id, JSON.stringify(line)),
    });
    const { world }: StreamGroup = group;
    const caller = new Caller(group);
    const names = [...'abcde'.slice(0, serverCount)];
    for (const name of names) group.add(name, named(...names));
    await world.runUntilAsync(() => group.leader() !== undefined, 60_000);
    return {
      world,
      names,
      machines: names,
      scale: 1,
      leader: () => group.leader(),
      isBackedOff: (id) => (group.raft(id).status().electionTimeoutMs ?? 0) > ELECTION_TIMEOUT_MS,
      term: (at) => group.raft(at).status().term,
      write: (at) => caller.write(at),
      read: (at) => caller.read(at),
      watch: (at) => watcher(group, caller, at),
      run: (work, withinMs) => world.complete(work(), withinMs),
    };
  };
}

export const RAFT_PRODUCTS: Readonly<Record<string, Product>> = {
  raft: raftWith(watchDoubts),
  'raft-reads': raftWith(watchMemory),
};
