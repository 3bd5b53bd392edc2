import type { RaftMessage } from '../../src/core/message.js';
import * as present from '../../src/index.js';
import { command } from './key-value-machine.js';
import { type Library, named, StreamGroup, type StreamGroupOptions } from './stream-group.js';

/** A transport that names no log, and does not listen to its peers' logs. */
const OLDER: Library = {
  ...present,
  createStreamRaftTransport(options) {
    const { greet, ...transport } = present.createStreamRaftTransport(options);
    return { ...transport, start: ({ ownLog, peerLog, ...others }) => transport.start(others) };
  },
};

export interface EmptiedGroupOptions
  extends Pick<StreamGroupOptions, 'seed' | 'config' | 'syncMs'> {
  readonly size: number;
  /** Whether the first server bootstraps alone, and adds the others. */
  readonly isGrown?: boolean;
  /** Whether an emptied server bootstraps again, as in a program that does so whenever its log is empty. */
  readonly bootstrapsAgain?: boolean;
  /** The servers that begin with a transport that names no log. */
  readonly older?: readonly string[];
}

/** A group with fixed ids, whose servers can lose their disks. */
export class EmptiedGroup extends StreamGroup {
  readonly ids: readonly string[];
  /** The servers whose transport names no log from their next start on. */
  readonly older: Set<string>;
  /** The keys of all commands whose proposals have resolved. */
  readonly acknowledged: string[] = [];
  /** The leaders of each term. A server counts as another one after each loss of its disk. */
  readonly leaders: Map<number, Set<string>> = new Map();
  /** The servers whose disks refuse the ids of the known logs. */
  readonly failsToSave: Set<string> = new Set();
  readonly #saved = new Map<string, present.KnownLogs>();
  readonly #lossCounts = new Map<string, number>();
  readonly #options: EmptiedGroupOptions;
  /** The last entry that may reach each server whose filling is held. */
  readonly #heldAt = new Map<string, number>();
  #keyCount = 0;

  constructor(options: EmptiedGroupOptions) {
    super({
      ...options,
      libraryOf: (id) => this.#libraryOf(id),
      mayBootstrap: (id) => options.bootstrapsAgain === true || !this.#lossCounts.has(id),
    });
    this.#options = options;
    this.ids = [...'abcde'.slice(0, options.size)];
    this.older = new Set(options.older);
  }

  /** Starts all servers, and gives them time to meet. */
  async begin(): Promise<this> {
    const { isGrown = false } = this.#options;
    const founders = isGrown ? ['a'] : this.ids;
    for (const id of this.ids) this.add(id, founders.includes(id) ? named(...founders) : []);
    await this.write();
    for (const server of named(...this.ids.slice(founders.length))) {
      await this.world.complete(this.raft('a').addVoter(server));
    }
    await this.pass(2000);
    return this;
  }

  /** The leader, and then the other servers. */
  roles(): [string, string, string, string, string] {
    const leader = this.leader();
    if (leader === undefined) throw new Error('the group has no leader');
    const roles = [leader, ...this.ids.filter((id) => id !== leader)];
    return roles as ReturnType<EmptiedGroup['roles']>;
  }

  /** Destroys the disks of these servers, and leaves them down. */
  loseDisks(...ids: string[]): void {
    for (const id of ids) {
      this.world.loseDisk(id);
      this.#saved.delete(id);
      this.#lossCounts.set(id, (this.#lossCounts.get(id) ?? 0) + 1);
    }
  }

  /** Starts these servers again with empty disks. */
  empty(...ids: string[]): void {
    this.loseDisks(...ids);
    for (const id of ids) this.world.restart(id);
  }

  /** Lets no entry after `lastIndex` reach a server, as on a thin link. @returns the end of that. */
  holdFilling(id: string, lastIndex: number): () => void {
    this.#heldAt.set(id, lastIndex);
    return () => void this.#heldAt.delete(id);
  }

  wasEmptied(id: string): boolean {
    return this.#lossCounts.has(id);
  }

  /** Whether the present disk of the server `id` names a log of `peer`. */
  hasMet(id: string, peer: string): boolean {
    return this.#saved.get(id)?.[peer] !== undefined;
  }

  /** Whether a server has its first disk, or has caught up on another. */
  hasOwnDisk(id: string): boolean {
    return !this.wasEmptied(id) || this.hasMet(id, id);
  }

  /** Proposes a command with a new key. */
  propose(at: string): void {
    this.#keyCount += 1;
    const key = `k${this.#keyCount}`;
    const proposal = this.raft(at).propose(command(key, at));
    proposal.then(
      () => this.acknowledged.push(key),
      () => undefined,
    );
  }

  /** Whether a new command is acknowledged in time. */
  async write(withinMs = 60_000): Promise<boolean> {
    const { length } = this.acknowledged;
    for (let waitedMs = 0; waitedMs < withinMs; waitedMs += 250) {
      for (const id of this.running())
        if (this.raft(id).status().role === 'leader') this.propose(id);
      if (await this.world.runUntilAsync(() => this.acknowledged.length > length, 250)) return true;
    }
    return false;
  }

  /** The servers whose present process has started its Raft node. */
  running(): string[] {
    return this.ids.filter((id) => this.raft(id) !== undefined && this.world.isRunning(id));
  }

  /** The acknowledged commands that a server has not applied. */
  missingAt(id: string): string[] {
    return this.acknowledged.filter((key) => !this.server(id).machine.values.has(key));
  }

  #libraryOf(id: string): Library {
    if (this.older.has(id)) return OLDER;
    const name = `${id}${this.#lossCounts.get(id) ?? 0}`;
    return {
      ...present,
      createRaft: (options) => {
        const raft = present.createRaft(options);
        raft.on('role-changed', ({ role, term }) => {
          if (role === 'leader') this.leaders.set(term, new Set(this.leaders.get(term)).add(name));
        });
        return raft;
      },
      createStreamRaftTransport: (options) => {
        const transport = present.createStreamRaftTransport(options);
        return {
          ...transport,
          start: (handlers) =>
            transport.start({
              ...handlers,
              message: (message) => handlers.message(cutAfter(this.#heldAt.get(id), message)),
            }),
        };
      },
      createWalLogStore: (options) => {
        const store = present.createWalLogStore(options);
        const open = store.open.bind(store);
        // A save can reach the disk although its process crashes before the call returns.
        store.open = async () => {
          const log = await open();
          this.#saved.set(id, log.knownLogs ?? {});
          return log;
        };
        const save = store.saveKnownLogs?.bind(store);
        store.saveKnownLogs = async (logs) => {
          if (this.failsToSave.has(id)) throw new Error('ENOSPC');
          await save?.(logs);
          this.#saved.set(id, logs);
        };
        return store;
      },
    };
  }
}

function cutAfter(lastIndex: number | undefined, message: RaftMessage): RaftMessage {
  if (lastIndex === undefined || message.type !== 'append-request') return message;
  return { ...message, entries: message.entries.filter(({ index }) => index <= lastIndex) };
}
