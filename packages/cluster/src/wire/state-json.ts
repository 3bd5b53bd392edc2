import { types } from 'node:util';
import { describeKind, hasToJson, kindOf, Marker, revive } from './typed-json.js';

/** The deepest nesting of a state. A cycle usually overflows the stack before. */
const DEPTH_MAX = 4_500;

/** A state as typed JSON. */
export interface EncodedState {
  readonly text: string;
  /** Undefined if the state is plain JSON, which is faster to read. */
  readonly mark: string | undefined;
}

/**
 * Encodes a state as JSON for a snapshot. An instance of a class becomes the result of its
 * `toJSON`, or a plain object.
 *
 * @param mark - a random text, so that no key of the state equals it.
 * @param onLoss - gets the kind of each value whose content is lost that way, such as a RegExp.
 */
export function encodeState(
  state: unknown,
  mark: string,
  onLoss?: (kind: string) => void,
): EncodedState {
  const convert = (given: unknown, key: string): unknown => plainDataOf(given, key, onLoss);
  const marker = new Marker({ mark, depthMax: DEPTH_MAX, convert });
  const text = JSON.stringify(marker.encode([state]));
  return { text, mark: marker.isMarked ? mark : undefined };
}

export function decodeState({ text, mark }: EncodedState): unknown {
  const [state] = JSON.parse(text) as unknown[];
  return mark === undefined ? state : revive(state, mark);
}

/** The stand-in that JSON would write for a value that typed JSON lacks. */
export function plainDataOf(given: unknown, key: string, onLoss?: (kind: string) => void): unknown {
  // As in JSON, the result's own `toJSON` is not called.
  const value = hasToJson(given) ? given.toJSON(key) : given;
  if (kindOf(value) !== 'other') return value;
  if (typeof value !== 'object') return undefined;
  if (Array.isArray(value)) return [...value];
  if (types.isBoxedPrimitive(value)) return (value as object).valueOf();
  if (Object.prototype.toString.call(value) !== '[object Object]') onLoss?.(describeKind(value));
  return Object.fromEntries(Object.entries(value as object).filter(([name]) => name !== 'toJSON'));
}
