import { type Endpoint, parseEndpoint } from '@konsul/runtime/core/internal';

/** Lamport times; 0 if unknown. */
export interface PoolTimes {
  readonly memberTime: number;
  readonly eventTime: number;
  readonly queryTime: number;
}

export const NO_TIMES: PoolTimes = { memberTime: 0, eventTime: 0, queryTime: 0 };

/** For each Lamport clock, the keyword that begins its line in the snapshot. */
export const TIME_WORDS: Readonly<Record<keyof PoolTimes, string>> = {
  memberTime: 'clock',
  eventTime: 'event-clock',
  queryTime: 'query-clock',
};

/** Begins the line of a member that has failed. It is a comment, so that other readers skip it. */
export const FAILED_START = '# failed: ';

/** A pool, as one of its members remembers it. */
export interface RecoveredPool extends PoolTimes {
  /** The members that had neither left nor been reaped, by name. */
  readonly alive: ReadonlyMap<string, Endpoint>;
}

/** The content of a snapshot. */
export interface RecoveredState extends RecoveredPool {
  /** The pool that the member left. The member rejoins it only with `isRejoinAfterLeave`. */
  readonly parted: RecoveredPool | undefined;
  /** The names in `alive` of the members that had failed. */
  readonly failed?: ReadonlySet<string>;
  /** Number of valid lines, without comments. */
  readonly knownLineCount: number;
  /** Number of invalid lines. */
  readonly unknownLineCount: number;
}

/** Maximum number of members that are read, so that a damaged file cannot fill our memory. */
const ALIVE_COUNT_MAX = 65_536;

const LINE_STARTS: readonly string[] = [
  'alive: ',
  'not-alive: ',
  ...Object.values(TIME_WORDS).map((word) => `${word}: `),
  'coordinate: ',
  'leave',
];

/**
 * Characters that never occur in a snapshot: control characters except line ends, and the
 * replacement for invalid UTF-8.
 */
const NO_TEXT = /[^\n\P{Cc}]|\ufffd/u;

interface ReplayState {
  readonly alive: Map<string, Endpoint>;
  failed?: Set<string>;
  parted: RecoveredPool | undefined;
  memberTime: number;
  eventTime: number;
  queryTime: number;
  knownLineCount: number;
  unknownLineCount: number;
}

/**
 * Reads a snapshot. Each line is a change, in the order of writing. A last line without a line end was cut
 * off by a crash and is ignored.
 *
 * @param isRejoinAfterLeave - ignore `leave` lines, so that the member returns to the pool that it left.
 */
export function replaySnapshot(
  text: string,
  { isRejoinAfterLeave }: { readonly isRejoinAfterLeave: boolean },
): RecoveredState {
  const state: ReplayState = emptyState();
  const lines = text.split('\n').slice(0, -1);
  for (const line of lines) {
    if (line.startsWith(FAILED_START)) replayFailed(state, line.slice(FAILED_START.length));
    if (line === '' || line.startsWith('#')) continue;
    if (replayLine(state, line, isRejoinAfterLeave)) state.knownLineCount += 1;
    else state.unknownLineCount += 1;
  }
  return state;
}

/**
 * Whether a text without any valid line may be a snapshot that a crash has damaged. That is the
 * case if it has an incomplete first line, or none, and then at most zeros (blocks that were never
 * written) with pieces of text between them.
 */
export function isRemnant(text: string): boolean {
  // A piece may be cut in the middle of a UTF-8 character at either end, so strip replacement
  // characters there.
  const [first = '', ...pieces] = text
    .split(/\0+/)
    .map((piece) => piece.replace(/^\ufffd{1,3}|\ufffd{1,3}$/g, ''));
  if (first.includes('\n') || pieces.some((piece) => NO_TEXT.test(piece))) return false;
  if (first === '') return text.startsWith('\0');
  return LINE_STARTS.some((start) => first.startsWith(start) || start.startsWith(first));
}

function emptyState(): ReplayState {
  const counts = { knownLineCount: 0, unknownLineCount: 0 };
  return { alive: new Map(), parted: undefined, ...NO_TIMES, ...counts };
}

/**
 * Handles a `leave` line: the current members become `parted`, the pool that the member left. If
 * the member was alone, it left no pool, so an earlier `parted` pool is kept.
 */
function part(state: ReplayState): void {
  const before = state.alive.size > 1 ? undefined : state.parted;
  state.parted = {
    alive: before?.alive ?? new Map(state.alive),
    memberTime: Math.max(state.memberTime, before?.memberTime ?? 0),
    eventTime: Math.max(state.eventTime, before?.eventTime ?? 0),
    queryTime: Math.max(state.queryTime, before?.queryTime ?? 0),
  };
  state.alive.clear();
  state.failed?.clear();
  Object.assign(state, NO_TIMES);
}

/** @returns false for an unknown or malformed line, or for a member beyond the limit. */
function replayLine(state: ReplayState, line: string, isRejoinAfterLeave: boolean): boolean {
  if (line.startsWith('coordinate: ')) return true;
  if (line === 'leave') {
    if (!isRejoinAfterLeave) part(state);
    return true;
  }
  const [, key, value] = /^([a-z-]+): (.*)$/.exec(line) ?? [];
  switch (key) {
    case 'alive':
      return replayAlive(state, value ?? '');
    case 'not-alive':
      state.alive.delete(value ?? '');
      state.failed?.delete(value ?? '');
      return true;
    case TIME_WORDS.memberTime:
      return replayTime(state, 'memberTime', value);
    case TIME_WORDS.eventTime:
      return replayTime(state, 'eventTime', value);
    case TIME_WORDS.queryTime:
      return replayTime(state, 'queryTime', value);
    default:
      return false;
  }
}

/**
 * Reads the `NAME ADDRESS` of an `alive` line, and returns whether the member was added. The
 * address is the last word, since a name may contain spaces.
 */
function replayAlive(state: ReplayState, value: string): boolean {
  const space = value.lastIndexOf(' ');
  const endpoint = parseEndpoint(value.slice(space + 1), 0);
  if (space < 1 || endpoint === undefined || endpoint.port === 0) return false;
  if (state.alive.size >= ALIVE_COUNT_MAX) return false;
  const name = value.slice(0, space);
  state.alive.set(name, { ...endpoint, name });
  state.failed?.delete(name);
  return true;
}

function replayFailed(state: ReplayState, name: string): void {
  if (state.alive.has(name)) state.failed = (state.failed ?? new Set<string>()).add(name);
}

/**
 * Reads the line of a clock and keeps the largest time so far. With `isRejoinAfterLeave`, later
 * lines may have smaller times, because the clocks were reset after the leave.
 */
function replayTime(state: ReplayState, key: keyof PoolTimes, text: string | undefined): boolean {
  const time = /^\d{1,16}$/.test(text ?? '') ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(time)) return false;
  state[key] = Math.max(state[key], time);
  return true;
}
