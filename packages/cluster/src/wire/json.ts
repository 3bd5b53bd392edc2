import { type EmptiedKind, findEmptied, isEmptied, parseMarked } from '@konsul/rpc/core/internal';
import { ClusterError } from '../errors.js';
import { describeKind, hasToJson, kindOf, Marker, revive, VALUE_MARK } from './typed-json.js';

/** The largest message, command or answer, in bytes of JSON. */
export const VALUE_BYTES_MAX: number = 1024 * 1024;
/** Schemas, snapshots and audits walk a value by recursion, on every member. */
export const DEPTH_MAX = 1_000;
/** No JSON begins with it. */
export const TYPED_PREFIX = '!';

/** A value as text. */
export interface Json {
  /** Empty for undefined. */
  readonly text: string;
  /** If true, the text must be read as typed JSON. */
  readonly hasMarks: boolean;
}

const LEFT_OUT = Symbol('left out');
const MARKER_OPTIONS = {
  mark: VALUE_MARK,
  depthMax: DEPTH_MAX,
  convert(value: unknown): undefined {
    if (Object.hasOwn(Object(value), LEFT_OUT)) return undefined;
    throw new TypeError(`it holds ${describeKind(value)}; convert that to plain data`);
  },
};

/** Marks a function that the encoding of a value leaves out. Any other function is refused. */
export function leftOut<Method extends object>(method: Method): Method {
  Reflect.set(method, LEFT_OUT, true);
  return method;
}

export function textOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}

export function encodePlain(value: unknown): Json {
  return { text: JSON.stringify(value) ?? '', hasMarks: false };
}

/** As `encodeTyped`, but an object with `toJSON` stands for that method's result, and is reported. */
export function encodeWithToJson(value: unknown, report: (kind: string) => void): Json {
  const convert = (part: unknown, key: string): unknown => {
    if (!hasToJson(part)) return MARKER_OPTIONS.convert(part);
    report(describeKind(part));
    return part.toJSON(key);
  };
  const marker = new Marker({ mark: VALUE_MARK, depthMax: DEPTH_MAX, convert });
  const data = value === undefined ? value : marker.encode(value);
  return { text: JSON.stringify(data) ?? '', hasMarks: marker.isMarked };
}

/**
 * Encodes a value with its types. One that needs no mark stays plain JSON.
 *
 * @returns also the first part that plain JSON would change.
 * @throws for an instance of another class, a function, and a value that is too deep.
 */
export function encodeTyped(value: unknown): Json & { readonly damage?: string | undefined } {
  const marker = new Marker(MARKER_OPTIONS);
  const data = value === undefined ? value : marker.encode(value);
  if (!marker.isMarked) return encodePlain(value);
  return { text: JSON.stringify(data), hasMarks: true, damage: marker.firstDamage };
}

export function decodeValue({ text, hasMarks }: Json): unknown {
  const parsed: unknown = text === '' ? undefined : JSON.parse(text);
  return hasMarks ? revive(parsed, VALUE_MARK) : parsed;
}

/** Calls `report` with each part of a value that plain JSON changes. */
export function findDamage(value: unknown, report: (part: unknown) => void, depth = 0): void {
  const kind = kindOf(value);
  if (kind === 'json' || depth > DEPTH_MAX) return;
  if (kind === 'Array') {
    for (const item of value as unknown[]) findDamage(item, report, depth + 1);
    return;
  }
  if (kind !== 'Object') report(value);
  // It may be the emptied part of another answer, which must not be read.
  else if (isEmptied(value)) return;
  const hasFields = kind === 'Object' || (kind === 'other' && !hasToJson(value));
  if (!hasFields || ArrayBuffer.isView(value)) return;
  for (const item of Object.values(value as object))
    if (item !== undefined) findDamage(item, report, depth + 1);
}

/** JSON writes some values as `{}`. A promise is usually a forgotten `await`. */
export function refuseEmptied(value: unknown, { text }: Json, subject: string): void {
  const kind = findEmptied(value, text);
  if (kind === undefined) return;
  const detail = `${subject} holds a ${kind}, which JSON would empty${adviceFor(kind)}`;
  throw new ClusterError('INVALID_VALUE', detail);
}

/** Parses an answer. A part that JSON has emptied throws when the program uses it. */
export function parseAnswer(text: string, subject: string): unknown {
  return parseMarked(text, (kind) => {
    const detail = `${subject} held a ${kind}, which JSON has emptied${adviceFor(kind)}`;
    return new ClusterError('INVALID_VALUE', detail, { mayHaveRun: true });
  });
}

function adviceFor(kind: EmptiedKind): string {
  return kind === 'Promise' ? '' : "; give startCluster codec: 'typed'";
}

/**
 * The bytes of a message, a command or its answer.
 *
 * @throws ClusterError TOO_LARGE
 */
export function checkedSize({ text }: Json, subject: string): number {
  const bytes = Buffer.byteLength(text);
  if (bytes <= VALUE_BYTES_MAX) return bytes;
  const limit = `the limit is ${VALUE_BYTES_MAX}. Store large data elsewhere, and send its key`;
  throw new ClusterError('TOO_LARGE', `${subject} has ${bytes} bytes of JSON; ${limit}`);
}
