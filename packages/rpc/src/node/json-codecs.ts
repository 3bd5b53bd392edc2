import {
  type EmptiedKind,
  findEmptied,
  parseMarked,
  stringifyMarked,
} from '../core/emptied-values.js';
import { RpcError } from '../errors.js';
import type { BodyCodec } from './body.js';

/** The caller encodes a request and decodes an answer, and the handler does the opposite. */
export interface MethodCodecs {
  readonly caller: BodyCodec<unknown>;
  readonly handler: BodyCodec<unknown>;
}

const utf8 = new TextDecoder();
const PLAIN: BodyCodec<unknown> = {
  encode: (value) => Buffer.from(JSON.stringify(value) ?? ''),
  decode: (bytes) => parse(bytes, JSON.parse),
};
const MARKING: BodyCodec<unknown> = {
  encode: (value) => Buffer.from(stringifyMarked(value)),
  decode: PLAIN.decode,
};

export const PLAIN_JSON: MethodCodecs = { caller: PLAIN, handler: PLAIN };

/**
 * JSON in which no `Map`, `Set` or promise passes for an empty object.
 *
 * @param subject - names the answer in a message.
 */
export function checkedJson(subject: string): MethodCodecs {
  const errorOf = (kind: EmptiedKind): RpcError =>
    new RpcError('INVALID_BODY', `${subject} held ${problemOf(kind)}`, { mayHaveRun: true });
  const decode = (bytes: Uint8Array): unknown => parse(bytes, (text) => parseMarked(text, errorOf));
  return { caller: { encode: encodeRequest, decode }, handler: MARKING };
}

function encodeRequest(value: unknown): Uint8Array {
  const text = JSON.stringify(value) ?? '';
  const kind = findEmptied(value, text);
  if (kind !== undefined) throw new Error(`it holds ${problemOf(kind)}`);
  return Buffer.from(text);
}

function problemOf(kind: EmptiedKind): string {
  const fix = kind === 'Promise' ? 'await it' : 'convert it to an array';
  return `a ${kind}, which JSON empties; ${fix}, or give defineMethod codec: 'json' if {} is intended`;
}

function parse(bytes: Uint8Array, parseText: (text: string) => unknown): unknown {
  try {
    return bytes.length === 0 ? undefined : parseText(utf8.decode(bytes));
  } catch {
    // The parser's error quotes the body, which may be secret.
    throw new Error('it is not JSON');
  }
}
