import type { RaftNodeStatus, StateMachineSnapshot } from '@konsul/raft';
import type { ReceivedBody } from '@konsul/rpc';
import type { WaitOptions } from './wait-options.js';

/** The facts about a command that are the same on every member. */
export interface CommandContext {
  /** The command's place in the log: unique, and higher for each later command. */
  readonly index: number;
  /** The leader's time, in milliseconds since 1970. It may step back when the leader changes. */
  readonly nowMs: number;
}

/** A state in memory. */
export interface MemoryMachine<Command, Answer, Saved> {
  /**
   * Changes the state, and returns the command's answer, which travels by the cluster's `codec`. It runs on every
   * member, so it must depend on nothing but the state and its arguments, and must not be `async`.
   * An error that it throws becomes the answer; changes before the throw stay.
   */
  apply(command: Command, context: CommandContext): Answer;
  /**
   * The whole state: JSON, and also Map, Set, Date, BigInt and Uint8Array. An instance of another
   * class returns as a plain object, and an object that is held twice as two. Members compare their
   * copies by it, so it should hold only what `apply` has stored.
   */
  snapshot(): Saved;
  /** Replaces the whole state. */
  restore(saved: Saved): void;
}

/** The cluster's own records: the answers of recent commands, and the place in the log. */
export interface MachineRecords {
  /** Is read over several turns of the event loop, during which no transaction runs. */
  entries(): Iterable<readonly [key: string, value: string]>;
  set(key: string, value: string): void;
  delete(key: string): void;
}

/** A state in a database with transactions. `sqliteMachine` makes one. */
export interface DiskMachine<Command, Answer> {
  /** Called first, once `directory` exists and is locked. Keep the database inside it. */
  open(directory: string): void | Promise<void>;
  /** As that of a {@link MemoryMachine}. It is called inside `transaction`. */
  apply(command: Command, context: CommandContext): Answer;
  /**
   * Whether an error of `apply` comes from this machine, as a full disk does, and not from the
   * command. This member's copy then stops, since it would differ from the others.
   */
  isFault(error: unknown): boolean;
  /**
   * Runs `work`. After a crash or an error all its changes of the state and of `records` must be there, or
   * none. The newest transactions may be lost, since the log repeats them.
   */
  transaction(work: () => void): void;
  /** Stored in the same database as the state. */
  readonly records: MachineRecords;
  /** An image of the state and the records as they are now. It is read while commands go on, and may be read after a `restore`. */
  snapshot(): StateMachineSnapshot | Promise<StateMachineSnapshot>;
  /** Replaces the state and the records by an image, wholly or not at all. */
  restore(data: AsyncIterable<Uint8Array>): Promise<void>;
  close(): void | Promise<void>;
  /** The number of rows that the last `apply` has changed. The members compare it. */
  readonly changedCount?: number;
  /**
   * On the leader: names the part of the state that the members compare after `previous`, or the first
   * one. Hashing a part should take some milliseconds.
   */
  nextPart?(previous: unknown): AuditPart;
  /**
   * A 32-bit hash of a part, without the records. It is called inside `transaction`. Without this
   * method, members compare only outcomes.
   */
  digest?(part: unknown): number;
}

/** A part of a state on disk, which all members hash at one entry of the log. */
export interface AuditPart {
  /** Names the part, as JSON. */
  readonly part: unknown;
  readonly isLast: boolean;
}

/** Tells the compiler which kind of machine it sees, so that it infers the parameter of `restore`. */
type InMemory = { readonly transaction?: undefined };

/** The options of {@link Cluster.replicate}. */
export interface ReplicateOptions<Schema, Answer, Saved, Command = ReceivedBody<Schema>>
  extends GivenReplicateOptions<Schema, Answer, Saved, Command> {
  /** Holds the log and the server's id, and belongs to this process alone. */
  readonly directory: string;
}

/** As {@link ReplicateOptions}, with a `directory` that may come from the environment. */
export interface GivenReplicateOptions<Schema, Answer, Saved, Command = ReceivedBody<Schema>> {
  /**
   * Holds the log and the server's id. It belongs to this process alone: a copy is refused. A lock
   * on it is waited for, up to a minute. Undefined, as of an unset variable, is refused.
   */
  readonly directory: string | undefined;
  /**
   * The number of machines that vote, 1 to 9. Three survive the loss of one. Others keep a copy. On
   * loopback each process counts as a machine.
   */
  readonly expect: number | string;
  /**
   * The schema of commands. Every member applies it, so it must have no random defaults. Default:
   * commands are not checked, and have the type that `apply` takes.
   */
  readonly commands?: Schema;
  /** The state, in memory or on disk. */
  readonly machine:
    | (MemoryMachine<Command, Answer, Saved> & InMemory)
    | DiskMachine<Command, Answer>;
  /**
   * The room for the log of commands in `directory`, besides the snapshots. A state of over twice this
   * size, and a member that is catching up, need more. A small disk lowers it. Default 128 MiB; 1 MiB
   * to 1 TiB.
   */
  readonly logBytesMax?: number | string | undefined;
  /**
   * Makes this server the only voter of a group that has lost its majority, and gives up the commands
   * that it lacks. `status().problem` names the value. Other members ignore it. It counts once, and
   * has no effect if this server finds a leader, a majority or a newer log. Another printed value
   * skips a command at which all members stop. A third accepts the outcomes of old commands that a changed
   * `apply` has run again, as `'accept-always'` does each time. Join several values with commas.
   */
  readonly recover?: string | undefined;
  /**
   * The path of a file of {@link Group.backup}, from which a new group is founded. One member needs the
   * file, and no empty group is founded while a member has this option. If there is a group already,
   * the option has no effect. An empty text counts as left out.
   */
  readonly restoreFrom?: string | undefined;
}

/** The options of {@link Group.submit}. */
export interface SubmitOptions extends WaitOptions {
  /**
   * Names the command, in at most 256 characters. If one of the last 100,000 ids is the same, from
   * whichever member, the command does not run, and gets the answer of that one.
   */
  readonly id?: string | undefined;
}

/** The state of this member's server. */
export interface GroupStatus {
  /** The server's id, which lives and dies with its directory. */
  readonly id: string;
  /** Undefined until the server has entered a group. */
  readonly groupId: string | undefined;
  /** Says why the group takes no commands, and what to do. */
  readonly problem: string | undefined;
  /** The name of the leading member. */
  readonly leader: string | undefined;
  /** False once this member has heard no quorum for a second, even before another one is elected. */
  readonly isLeader: boolean;
  /** The names of the voting members; the id for a voter whose address is not known. */
  readonly voters: readonly string[];
  /** The voters that the group cannot count on: they are silent, close, or store no commands. */
  readonly missingVoters: readonly string[];
  /**
   * The largest loss that the group would survive at this moment, whichever member, zone or region it hits.
   * The leader computes it from the voters that answer, their places and their links. Undefined while this
   * member hears no leader, or the leader lacks the reports of two voters.
   */
  readonly survives: 'nothing' | 'member' | 'zone' | 'region' | undefined;
  /** The leader's findings, such as a zone with a majority, or a name in `home` that no member has. */
  readonly placementWarnings: readonly string[];
  readonly raft: RaftNodeStatus | undefined;
}

/** The facts about a file of {@link Group.backup}. */
export interface BackupInfo {
  /** The name of the cluster. */
  readonly cluster: string;
  /** By the clock of the member that took it, in milliseconds since 1970. */
  readonly takenAtMs: number;
  /** The data in the file: `'state'` is that of `replicate`. The next three fields describe the first. */
  readonly sections: readonly ('state' | 'store')[];
  readonly machine: 'memory' | 'disk';
  /** The file holds all commands up to this place in the log. */
  readonly index: number;
  /** No leader before the backup had a higher token. */
  readonly fencingToken: number;
  /** The size of the file. */
  readonly bytes: number;
  /** The SHA-256 with which the file ends, in hex. It tells backups apart. */
  readonly checksum: string;
}

/** A task of {@link Group.whileLeader}. */
export type LeaderTask = (signal: AbortSignal, fencingToken: number) => unknown;

/** A replicated state. Every member takes commands and answers reads. */
export interface Group<Command, Answer> {
  /**
   * Runs a command of at most 1 MiB of JSON exactly once, and gives the answer of `apply`. It waits
   * while there is no leader. After an error with `mayHaveRun`, submit it again only with an `id`.
   *
   * @throws ClusterError REMOTE (`apply` threw), TIMEOUT, INVALID_VALUE, TOO_LARGE, OVERLOADED,
   * ABORTED, ANSWER_LOST, STOPPED, CLOSED
   */
  submit(command: Command, options?: SubmitOptions): Promise<Answer>;
  /**
   * Calls `query`, which reads this member's state, once that holds every command that was answered
   * anywhere before. Its result is not copied, so never change a part of the state that it returns.
   * Errors of `query` pass through.
   *
   * @throws ClusterError TIMEOUT, ABORTED, STOPPED, CLOSED
   */
  read<Result>(query: () => Result, options?: WaitOptions): Promise<Awaited<Result>>;
  /**
   * Calls `listener` after this member has applied commands or restored its copy, once for all of those
   * in a turn of the event loop. A second after the first listener, a follower applies a command within milliseconds of its
   * commit. Without one it may take 100 ms, unless `read` needs the command. Errors of the listener are logged.
   *
   * @returns a function that ends the watch.
   */
  watch(listener: () => unknown): () => void;
  /**
   * Runs a task each time this member becomes the leader, and aborts its signal when that ends. A
   * task that throws is run again after a second. A frozen leader learns of its end late, so pass the
   * token, which is higher for each leader, to whatever must refuse a former one.
   *
   * The signal is also aborted when the leader hears no quorum for a little over a second. If it then
   * stays the leader, the task runs again with the same token once its aborted run has ended, even if
   * it had returned before.
   *
   * @returns a function that ends the task for good.
   */
  whileLeader(task: LeaderTask): () => void;
  /**
   * Writes a file with every command that was answered anywhere before, while commands go on. The file
   * also holds the store, if one is founded. It gets the mode 0600, and replaces an older one only when it is complete. Without `timeoutMs`, the
   * call waits 15 s for a leader, and then as long as the writing takes.
   *
   * @throws ClusterError BACKUP_FAILED, TIMEOUT, ABORTED, STOPPED, CLOSED
   */
  backup(file: string, options?: WaitOptions): Promise<BackupInfo>;
  /**
   * Whether a restore has filled this member's directory, and `finishRestore` has not been called here
   * since. It outlasts restarts, with or without `restoreFrom`. A program that gets newer data from
   * elsewhere, as `createGroupReplicator` does, hides its state meanwhile. Ask after a `read`.
   */
  isRestorePending(): boolean;
  /**
   * Records in this member's directory that its state has caught up after a restore.
   *
   * @throws ClusterError STOPPED, CLOSED
   */
  finishRestore(): Promise<void>;
  status(): GroupStatus;
}
