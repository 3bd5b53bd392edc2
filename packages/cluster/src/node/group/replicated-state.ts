import type { CommandEntry, StateMachine } from '@konsul/raft';
import { createOccasionalLog, type OccasionalLog } from '@konsul/runtime';
import { AnswerTable } from '../../core/answer-table.js';
import { failureOf, reasonOf, refuseOption } from '../../errors.js';
import type { CommandContext, DiskMachine, MemoryMachine } from '../../group.js';
import { isOnDisk, refusePromise } from '../../options.js';
import { decodeEntry, encodeFailure } from '../../wire/command-codec.js';
import { encodeValue, type Schema, textOfBytes, validated } from '../../wire/json.js';
import { decodeState, encodeState } from '../../wire/state-json.js';
import { type Host, randomId } from '../host.js';

const SNAPSHOT_FORMAT = 1;
const CHUNK_BYTES = 1024 * 1024;
/** A snapshot that blocks the process for longer may cost a leader its leadership. */
const SLOW_SNAPSHOT_MS = 400;
/** The record with the index of the last entry that a state on disk holds. */
const APPLIED = 'applied';

const FORGOTTEN = encodeFailure({
  code: 'ANSWER_LOST',
  message: 'the command was sent again after its answer had been dropped for lack of room',
});

export type Machine = MemoryMachine<unknown, unknown, unknown> | DiskMachine<unknown, unknown>;

/** A program's machine as Raft needs it. Results are outcomes in JSON. */
export interface ReplicatedState {
  readonly stateMachine: StateMachine<string>;
  /** Whether the state holds a command, or a snapshot. */
  hasCommands(): boolean;
  /** Whether a machine on disk is being replaced, which can take minutes. */
  isRestoring(): boolean;
  close(): Promise<void>;
}

interface Rules {
  readonly commands: Schema;
  readonly occasionalLog: OccasionalLog;
}

export async function openState(
  machine: Machine,
  parts: { readonly commands: Schema; readonly directory: string; readonly host: Host },
): Promise<ReplicatedState> {
  const rules = { commands: parts.commands, occasionalLog: createOccasionalLog(parts.host) };
  if (!isOnDisk(machine)) return inMemory(machine, rules, parts.host);
  await machine.open(parts.directory);
  try {
    return onDisk(machine, rules);
  } catch (error) {
    await machine.close();
    throw error;
  }
}

function inMemory(
  machine: MemoryMachine<unknown, unknown, unknown>,
  rules: Rules,
  { clock, rng, logger }: Host,
): ReplicatedState {
  // The first snapshot comes after thousands of commands, which is late to find a mistake, so the
  // empty state goes through one.
  const initial = machine.snapshot();
  if (initial === undefined) refuseOption('machine.snapshot must return the state');
  try {
    machine.restore(decodeState(encodeState(initial, `$${randomId(rng)}`)));
  } catch (error) {
    refuseOption(`machine.restore must take the result of machine.snapshot: ${reasonOf(error)}`);
  }
  let table = new AnswerTable();
  let appliedIndex = 0;
  const stateMachine: StateMachine<string> = {
    // A recovery starts a second Raft node on this state.
    lastApplied: () => appliedIndex,
    apply(entries) {
      appliedIndex = entries.at(-1)?.index ?? appliedIndex;
      return entries.map((entry) => applyOnce(entry, { table, rules, machine }));
    },
    snapshot() {
      const startMs = clock.nowMs();
      const { text, mark } = encodeState(machine.snapshot(), `$${randomId(rng)}`);
      const head = JSON.stringify({ format: SNAPSHOT_FORMAT, mark, records: [...table.records()] });
      const durationMs = Math.round(clock.nowMs() - startMs);
      if (durationMs > SLOW_SNAPSHOT_MS)
        logger.warn('a snapshot has blocked the process; keep so large a state on disk', {
          durationMs,
        });
      return { data: chunksOf([`${head}\n`, text]) };
    },
    async restore({ index }, data) {
      const chunks: Uint8Array[] = [];
      for await (const chunk of data) chunks.push(chunk);
      const bytes = Buffer.concat(chunks);
      const lineEnd = bytes.indexOf('\n');
      type Head = { format: number; mark?: string; records: [string, string][] };
      const { format, mark, records } = JSON.parse(bytes.toString('utf8', 0, lineEnd)) as Head;
      if (format !== SNAPSHOT_FORMAT) throw new Error('a newer release wrote the snapshot');
      machine.restore(decodeState({ text: bytes.toString('utf8', lineEnd + 1), mark }));
      table = new AnswerTable(records);
      appliedIndex = index;
    },
  };
  return {
    stateMachine,
    hasCommands: () => appliedIndex > 0,
    isRestoring: () => false,
    close: () => Promise.resolve(),
  };
}

function onDisk(machine: DiskMachine<unknown, unknown>, rules: Rules): ReplicatedState {
  const changes = new Map<string, string | undefined>();
  let appliedIndex = 0;
  const load = (): AnswerTable => {
    const records = new Map(machine.records.entries());
    appliedIndex = Number(records.get(APPLIED) ?? 0);
    records.delete(APPLIED);
    return new AnswerTable(records, (key, value) => changes.set(key, value));
  };
  const store = (index: number): void => {
    appliedIndex = index;
    changes.set(APPLIED, String(index));
    for (const [key, value] of changes) {
      if (value === undefined) machine.records.delete(key);
      else machine.records.set(key, value);
    }
    changes.clear();
  };
  let table = load();
  let isRestoring = false;
  const stateMachine: StateMachine<string> = {
    lastApplied: () => appliedIndex,
    apply(entries) {
      let outcomes: string[] = [];
      machine.transaction(() => {
        outcomes = entries.map((entry) => applyOnce(entry, { table, rules, machine }));
        store(entries.at(-1)?.index ?? appliedIndex);
      });
      return outcomes;
    },
    snapshot: () => machine.snapshot(),
    async restore({ index }, data) {
      isRestoring = true;
      try {
        await machine.restore(data);
      } finally {
        isRestoring = false;
      }
      table = load();
      machine.transaction(() => store(index));
    },
  };
  return {
    stateMachine,
    hasCommands: () => appliedIndex > 0,
    isRestoring: () => isRestoring,
    close: async () => machine.close(),
  };
}

/** Throws if this server cannot do what the others do; to skip the entry would fork the state. */
function applyOnce(
  { index, data }: CommandEntry,
  parts: { readonly table: AnswerTable; readonly rules: Rules; readonly machine: Machine },
): string {
  const entry = decodeEntry(textOfBytes(data));
  const run = (): string => {
    const subject = `the command at index ${index}, perhaps of a newer program,`;
    const command = validated(parts.rules.commands, entry.command, subject);
    return outcomeOf(
      parts.machine,
      command,
      { index, nowMs: entry.nowMs },
      parts.rules.occasionalLog,
    );
  };
  return parts.table.once(entry, index, run) ?? FORGOTTEN;
}

function outcomeOf(
  machine: Machine,
  command: unknown,
  context: CommandContext,
  occasionalLog: OccasionalLog,
): string {
  let answer: unknown;
  try {
    answer = refusePromise(machine.apply(command, context));
  } catch (error) {
    if (isOnDisk(machine) && machine.isFault(error)) throw error;
    // The caller gets no stack, and these two errors are mistakes of the program, not refusals.
    if (error instanceof TypeError || error instanceof ReferenceError)
      occasionalLog.warn('apply', 'apply threw', { index: context.index, error });
    const { code, message } = failureOf(error);
    const remote = { code, message: message.slice(0, 4096) };
    return encodeFailure({ code: 'REMOTE', message: `apply threw: ${remote.message}`, remote });
  }
  try {
    return encodeValue(answer, 'its answer').text;
  } catch (error) {
    return encodeFailure({
      code: 'ANSWER_LOST',
      message: `the command has run, but ${reasonOf(error)}`,
    });
  }
}

function* chunksOf(texts: readonly string[]): Generator<Uint8Array> {
  for (const text of texts) {
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
      yield bytes.subarray(at, at + CHUNK_BYTES);
  }
}
