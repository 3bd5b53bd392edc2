import { kindOf } from '../../wire/typed-json.js';
import type { Values } from '../api/values.js';

const LENGTH_MAX = 1_024;
/** No number or date counts with more than this. */
const NUMBER_LENGTH_MAX = 12;

/**
 * The text of a result that is small, and holds no class of the program. A worker sends it unasked, since
 * a caller may have begun a wait of which the worker does not know yet.
 */
export function smallResultOf(value: unknown, outputs: Values): string | undefined {
  try {
    return roomAfter(value, LENGTH_MAX) >= 0 ? outputs.encode(value) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Subtracts at most the length of the value's JSON, without encoding it. It stops as soon as the result is
 * negative, so a large or circular value costs little.
 */
function roomAfter(value: unknown, room: number): number {
  switch (kindOf(value)) {
    case 'other':
      return -1;
    case 'Object':
      return roomAfterFields(value as Readonly<Record<string, unknown>>, room);
    case 'Array':
    case 'Map':
    case 'Set':
      return roomAfterItems(value as Iterable<unknown>, room);
    case 'Buffer':
    case 'Uint8Array':
      return room - (value as Uint8Array).length;
    case 'Date':
      return room - NUMBER_LENGTH_MAX;
    case 'undefined':
      return room - 'null'.length;
    case 'BigInt':
      return room - String(value).length;
    default:
      if (typeof value === 'string') return room - value.length - '""'.length;
      return room - Math.min(String(value).length, NUMBER_LENGTH_MAX);
  }
}

function roomAfterItems(items: Iterable<unknown>, room: number): number {
  let left = room - '['.length;
  for (const item of items) {
    if (left < 0) break;
    left = roomAfter(item, left - ','.length);
  }
  return left;
}

function roomAfterFields(fields: Readonly<Record<string, unknown>>, room: number): number {
  let left = room - '{'.length;
  for (const key of Object.keys(fields)) {
    if (left < 0) break;
    left = roomAfter(fields[key], left - key.length - '"":,'.length);
  }
  return left;
}
