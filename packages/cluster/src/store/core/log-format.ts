import { invariant } from '@konsul/runtime/core/internal';
import type { Answer, Command, Operation } from './commands.js';
import type { EndDetails, RunEnd } from './jobs/operations.js';
import type { Commit } from './map-operations.js';
import type { Outcome, OutcomeFields, Refusal } from './outcome.js';

// In the log a command is a list: its version, its bound, and its operations. An operation is a list
// too: its type and its fields, without the absent ones at the end. A fence wraps it in a further
// list. An answer is the first revision, and then a number or a refusal for each operation.
// Members hash the answers, so their form is as fixed as that of the commands.

type Type = Operation['type'];
type Named<Name extends Type> = Operation & { readonly type: Name };
type List = readonly unknown[];

export type EncodedOutcome = number | Refusal;
export type EncodedAnswer = readonly [revision: number, ...outcomes: EncodedOutcome[]];

const FENCED = 'fenced';
const SINCE = 'since';

/** The fields of each operation in their order. A later version may append some. */
const FIELDS: { readonly [Name in Type]: readonly (keyof Named<Name>)[] } = {
  set: ['ticket', 'key', 'value', 'ttlMs', 'mustExist', 'mapBytesMax'],
  delete: ['ticket', 'key'],
  increment: ['ticket', 'key', 'by', 'ttlMs', 'mapBytesMax'],
  commit: ['ticket', 'commit'],
  open: ['lease', 'ttlMs'],
  renew: ['lease', 'ttlMs'],
  close: ['lease'],
  expire: ['lease', 'index'],
  lock: ['lease', 'lock', 'ifFree'],
  unlock: ['lease', 'lock', 'token'],
  add: ['queue', 'id', 'data', 'delayMs', 'jobCountMax', 'details'],
  work: ['queue', 'lease', 'ends', 'count', 'details'],
  retry: ['queue', 'id'],
  remove: ['queue', 'id'],
  progress: ['heldKey', 'progress'],
  cancel: ['queue', 'id'],
  forget: ['queue', 'id'],
  pause: ['queue', 'isPaused'],
  clear: ['queue', 'state'],
  advance: ['queue'],
  tick: ['schedule', 'tick'],
  sweep: [],
  clock: ['wallOffsetMs', 'majorityWallMs'],
};

/** The field of each outcome that is not `isDone`. */
const OUTCOME_FIELDS = {
  increment: 'sum',
  lock: 'token',
  work: 'claimedCount',
  clear: 'removedCount',
  sweep: 'hasWallClock',
} as const;

/** The outcome of one type of operation. */
export type OutcomeOf<Name extends Type> = Outcome<
  Name extends keyof typeof OUTCOME_FIELDS ? (typeof OUTCOME_FIELDS)[Name] : 'isDone'
>;

interface FieldCodec {
  encode(value: never): unknown;
  decode(value: never): unknown;
}

interface EncodedCommit extends Omit<Commit, 'writes' | 'keys' | 'ranges'> {
  readonly writes: readonly (readonly [string, string | null, number, number?])[];
  readonly keys: readonly (readonly [string, number])[];
  readonly ranges: readonly (readonly [string, number, number])[];
}

type EncodedEnd = readonly [string, (number | string | null)?, EndDetails?];

/** The fields that hold further lists. */
const CODECS: Readonly<Record<string, FieldCodec | undefined>> = {
  commit: {
    encode: ({ writes, dropped, reserveMs, keys, ranges, untilMs, jobs }: Commit) => ({
      writes: writes.map((one) => trimmed([one.key, one.value, one.ttlMs, one.mapBytesMax])),
      dropped,
      reserveMs,
      keys: keys.map(({ key, revision }) => [key, revision]),
      ranges: ranges.map(({ prefix, newest, count }) => [prefix, newest, count]),
      untilMs,
      jobs,
    }),
    decode: ({
      writes,
      dropped,
      reserveMs,
      keys,
      ranges,
      untilMs,
      jobs,
    }: EncodedCommit): Commit => ({
      writes: writes.map(([key, value, ttlMs, mapBytesMax]) => ({
        key,
        value,
        ttlMs,
        mapBytesMax,
      })),
      dropped,
      reserveMs,
      keys: keys.map(([key, revision]) => ({ key, revision })),
      ranges: ranges.map(([prefix, newest, count]) => ({ prefix, newest, count })),
      untilMs,
      jobs,
    }),
  },
  ends: {
    encode: (ends: readonly RunEnd[]) =>
      ends.map(({ heldKey, pauseMs, error, details }) =>
        trimmed([heldKey, pauseMs ?? error, details]),
      ),
    decode: (ends: readonly EncodedEnd[]): RunEnd[] =>
      ends.map(([heldKey, result, details]) =>
        typeof result === 'string'
          ? { heldKey, error: result, details }
          : { heldKey, pauseMs: result ?? undefined, details },
      ),
  },
};

/** The text of an operation, for `encodeCommand`. */
export function encodeOperation(operation: Operation, fence?: string): string {
  const list: unknown[] = [operation.type];
  for (const name of FIELDS[operation.type]) {
    const value = operation[name as keyof Operation];
    list.push(CODECS[name]?.encode(value as never) ?? value);
  }
  return JSON.stringify(fence === undefined ? trimmed(list) : [FENCED, fence, trimmed(list)]);
}

/** From version 2 on, the first text of a command whose id was first sent after the entry `index`. */
export function encodeSince(index: number): string {
  return JSON.stringify([SINCE, index]);
}

export function encodeCommand(version: number, bytesMax: number, texts: readonly string[]): string {
  return `[${version},${bytesMax},${texts.join(',')}]`;
}

/** @param parsed - the parsed text of `encodeCommand`. */
export function decodeCommand(parsed: unknown): Command {
  const [version, bytesMax, ...lists] = parsed as readonly [number, number, ...List[]];
  const sinceIndex = lists[0]?.[0] === SINCE ? (lists.shift()?.[1] as number) : undefined;
  const operations = lists.map((list) => {
    const operation = decodeOperation(list);
    invariant(operation !== undefined, 'the command has an operation that its version lacks');
    return operation;
  });
  return { version, bytesMax, sinceIndex, operations };
}

export function encodeAnswer({ operations }: Command, answer: Answer): EncodedAnswer {
  const encoded: [number, ...EncodedOutcome[]] = [answer.revision];
  for (const [at, outcome] of answer.outcomes.entries()) {
    const field = outcomeField((operations[at] as Operation).type);
    encoded.push(outcome.refusal === undefined ? Number(outcome[field as never]) : outcome);
  }
  return encoded;
}

export function decodeOutcome<Name extends Type>(
  type: Name,
  encoded: EncodedOutcome,
): OutcomeOf<Name> {
  if (typeof encoded !== 'number') return encoded;
  const field = outcomeField(type);
  const isFlag = field === 'isDone' || field === 'hasWallClock';
  return { [field]: isFlag ? encoded === 1 : encoded } as OutcomeOf<Name>;
}

/** Undefined for a type that this release does not know. */
export function decodeOperation(parsed: unknown): Operation | undefined {
  const list = parsed as List;
  if (list[0] === FENCED) {
    const fenced = decodeOperation(list[2]);
    return fenced && { fence: list[1] as string, ...fenced };
  }
  if (!Object.hasOwn(FIELDS, list[0] as string)) return undefined;
  const operation: Record<string, unknown> = { type: list[0] };
  let at = 1;
  for (const name of FIELDS[list[0] as Type]) {
    const value = list[at++] ?? undefined;
    operation[name] = CODECS[name]?.decode(value as never) ?? value;
  }
  return operation as Operation;
}

function outcomeField(type: Type): keyof OutcomeFields {
  return (OUTCOME_FIELDS as Partial<Record<Type, keyof OutcomeFields>>)[type] ?? 'isDone';
}

function trimmed(list: unknown[]): List {
  while (list.at(-1) === undefined) list.pop();
  return list;
}
