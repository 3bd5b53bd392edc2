import type { StateMachineSnapshot } from '@konsul/raft';
import { checkOptions, disposable, type OptionRules, option } from '@konsul/runtime/internal';
import { ClusterError, reasonOf, refuseOption } from '../errors.js';
import type { AuditPart, CommandContext, DiskMachine, MachineRecords } from '../group.js';
import { isAsync, refusePromise } from '../options.js';
import { isOutOfIds } from './disk-room.js';
import {
  isClosedError,
  isSqliteFault,
  isSqliteFull,
  rollBack,
  type SqliteDatabase,
} from './driver.js';
import { guardLibsql } from './libsql-guard.js';
import { StateDatabase } from './state-database.js';
import { StateFiles } from './state-files.js';

/** The options of {@link sqliteMachine}. */
export interface SqliteMachineOptions<Database, Command, Answer> {
  /** Opens a new connection to the file. It is called several times, also after a restore. */
  open(path: string): Database;
  /**
   * Statements that may run any number of times, such as `CREATE TABLE IF NOT EXISTS`. They run at
   * each start and after each restore, so they must change no rows.
   */
  readonly schema?: string | undefined;
  /**
   * Changes the database, and returns the command's answer. It runs on every
   * member, so it must use neither `random()` nor the current time, and must not be `async`. If it
   * throws, its changes are undone and the error is the answer.
   */
  apply(database: Database, command: Command, context: CommandContext): Answer;
}

/** A replicated state in SQLite. */
export interface SqliteMachine<Database, Command, Answer>
  extends DiskMachine<Command, Answer>,
    AsyncDisposable {
  /**
   * A connection that can only read, for `group.read`. Inside `apply` it is the one that `apply`
   * gets. A restore replaces it, so do not keep it.
   *
   * @throws ClusterError CLOSED before `replicate` has resolved, and after `close`
   */
  readonly database: Database;
  snapshot(): StateMachineSnapshot;
}

const RULES: OptionRules<SqliteMachineOptions<unknown, unknown, unknown>> = {
  required: { open: option.callback, apply: option.callback },
  optional: { schema: option.text },
};

/**
 * Makes the `machine` of `replicate` for a state in SQLite, with a synchronous driver of your choice.
 * The database lies in the member's `directory`, on the real file system.
 *
 * @throws ClusterError INVALID_CONFIG
 */
export function sqliteMachine<Database extends SqliteDatabase, Command, Answer>(
  options: SqliteMachineOptions<Database, Command, Answer>,
): SqliteMachine<Database, Command, Answer> {
  checkOptions<SqliteMachineOptions<unknown, unknown, unknown>>(options, RULES, refuseOption);
  if (isAsync(options.apply))
    refuseOption('apply must not be async: it runs on every member, between two commands');
  if (/\bINITIALLY\s+DEFERRED\b/i.test(options.schema ?? ''))
    refuseOption(
      'schema must have no foreign key that is INITIALLY DEFERRED: commands share a transaction, so one violation would fail all of them',
    );
  return disposable(new Machine(options));
}

class Machine<Database extends SqliteDatabase, Command, Answer>
  implements Omit<SqliteMachine<Database, Command, Answer>, keyof AsyncDisposable>
{
  readonly records: MachineRecords = {
    entries: () => this.#opened().state.records.entries(),
    set: (key, value) => this.#change(() => this.#opened().state.records.set(key, value)),
    delete: (key) => this.#change(() => this.#opened().state.records.delete(key)),
  };
  readonly #options: SqliteMachineOptions<Database, Command, Answer>;
  #parts: { readonly files: StateFiles; state: StateDatabase<Database> } | undefined;
  /** The changes of the open transaction, to repeat them if a statement rolls all of it back. */
  #changes: (() => unknown)[] = [];
  #isInTransaction = false;
  /** From then on, a statement that `apply` has kept fails on this member alone. */
  #hasClosedConnection = false;
  #changedCount = 0;

  constructor(options: SqliteMachineOptions<Database, Command, Answer>) {
    this.#options = options;
  }

  get database(): Database {
    const { writer, reader } = this.#opened().state;
    // The reader lacks the earlier commands of a transaction, whose bounds differ between members.
    return this.#isInTransaction ? writer : reader;
  }

  get changedCount(): number {
    return this.#changedCount;
  }

  async open(directory: string): Promise<void> {
    if (this.#parts !== undefined) refuseOption('machine is in use; each member needs its own');
    const files = await StateFiles.open(directory);
    this.#parts = { files, state: this.#connect(files.path) };
    await files.removeOthers();
  }

  apply(command: Command, context: CommandContext): Answer {
    const { writer, counter } = this.#opened().state;
    orFault(() => {
      writer.exec('SAVEPOINT konsul_command');
      counter.begin();
    });
    let answer: Answer;
    try {
      const run = (): Answer => refusePromise(this.#options.apply(writer, command, context));
      answer = this.#change(run);
    } catch (error) {
      if (isSqliteFull(error)) throw orFault(() => this.#explainFull(error));
      if (!this.isFault(error)) orFault(() => this.#undoCommand(writer));
      throw error;
    }
    orFault(() => {
      this.#changedCount = counter.end();
      writer.exec('RELEASE konsul_command');
    });
    return answer;
  }

  isFault(error: unknown): boolean {
    if (this.#hasClosedConnection && isClosedError(error)) return true;
    return error instanceof TransactionFault || isSqliteFault(error);
  }

  nextPart(previous: unknown): AuditPart {
    return this.#opened().state.digests.nextPart(previous);
  }

  digest(part: unknown): number {
    return this.#opened().state.digests.digest(part);
  }

  transaction(work: () => void): void {
    const { writer } = this.#opened().state;
    writer.exec('BEGIN IMMEDIATE');
    this.#isInTransaction = true;
    try {
      work();
      writer.exec('COMMIT');
    } catch (error) {
      rollBack(writer);
      throw error;
    } finally {
      this.#changes = [];
      this.#isInTransaction = false;
    }
  }

  snapshot(): StateMachineSnapshot {
    return this.#opened().state.snapshot();
  }

  async restore(data: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#opened().files.receive(data);
    const parts = this.#opened();
    const old = parts.state;
    try {
      parts.state = this.#connect(parts.files.path);
    } catch (error) {
      await parts.files.discard();
      throw error;
    }
    this.#hasClosedConnection = true;
    old.close();
    await parts.files.removeOthers();
  }

  close(): void {
    const state = this.#parts?.state;
    this.#parts = undefined;
    this.#hasClosedConnection = true;
    state?.close();
  }

  #connect(path: string): StateDatabase<Database> {
    const open = (file: string): Database => {
      const database = this.#options.open(file);
      const rule = option.methods<SqliteDatabase>('exec', 'prepare', 'close');
      const problem = rule(database, 'the result of open');
      if (problem !== undefined) refuseOption(problem);
      guardLibsql(database);
      return database;
    };
    return new StateDatabase(path, open, this.#options.schema ?? '');
  }

  #opened(): { readonly files: StateFiles; state: StateDatabase<Database> } {
    if (this.#parts !== undefined) return this.#parts;
    throw new ClusterError(
      'CLOSED',
      'the database is open only between replicate and close; await replicate before you use it',
    );
  }

  #change<Result>(change: () => Result): Result {
    const result = change();
    this.#changes.push(change);
    return result;
  }

  /** Undoes the command. Gives a refusal if it has run out of ids, and otherwise the fault itself. */
  #explainFull(error: unknown): unknown {
    const { state, files } = this.#opened();
    this.#undoCommand(state.writer);
    if (!isOutOfIds(state.writer, files.path)) return error;
    return new RangeError(
      'SQLITE_FULL although the disk has room: an AUTOINCREMENT table has probably used its last id, 9223372036854775807',
    );
  }

  #undoCommand(writer: Database): void {
    try {
      writer.exec('ROLLBACK TO konsul_command; RELEASE konsul_command');
    } catch (error) {
      if (!reasonOf(error).includes('no such savepoint')) throw error;
      // `ON CONFLICT ROLLBACK` and `RAISE(ROLLBACK)` undo the commands before this one, too.
      writer.exec('BEGIN IMMEDIATE');
      for (const change of this.#changes) change();
    }
  }
}

class TransactionFault extends Error {}

/** The failure of a step around a command leaves the state unknown, so it must not be an answer. */
function orFault<Result>(step: () => Result): Result {
  try {
    return step();
  } catch (cause) {
    const message = `the transaction around a command has failed, or apply has ended it: ${reasonOf(cause)}`;
    throw new TransactionFault(message, { cause });
  }
}
